# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of the GitHub workflows, on two platforms of one host. Each has its own registry, which gets the same digest."""

from __future__ import annotations

import base64
import pathlib
import shutil

import pytest
import yaml
from plays import write_files

from harness import app_images, user_project

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> None:
    """The lab's own hosts are left alone."""


def push(project: user_project.Project, environment: str, registry: str, image: str) -> str:
    """What the build job does. Returns name@digest."""
    home = project.machine.home
    vault = yaml.safe_load(project.machine.succeed("ansible-vault", "view", f"inventories/{environment}/group_vars/all/vault.yml"))
    login = base64.b64encode(f"platform:{vault['platform_registry_password']}".encode()).decode()
    write_files(home, {"auth.json": {"auths": {registry: {"auth": login}}}})
    trusted = home / ".config/containers/certs.d" / registry
    trusted.mkdir(parents=True, exist_ok=True)
    shutil.copy(project.ca_file(environment), trusted)
    project.run("skopeo", "copy", f"--digestfile={home}/digest", f"oci:{app_images.layout(image)}:image", f"docker://{registry}/shop:candidate")
    return f"{registry}/shop@{(home / 'digest').read_text()}"


def test_deploy_promote_and_roll_back() -> None:
    with user_project.project("install-workflows", 2) as project:
        machine, hosts = project.machine, dict(zip(("staging", "prod"), project.addresses, strict=True))
        machine.environment.update(REGISTRY_AUTH_FILE=f"{machine.home}/auth.json", no_proxy="*", NO_PROXY="*")
        job = {"CI": "true", "SSH_KEY": pathlib.Path(machine.environment["ANSIBLE_PRIVATE_KEY_FILE"]).read_text(), "ANSIBLE_PRIVATE_KEY_FILE": "/nowhere"}

        def version(environment: str) -> str:
            status, body = project.ask(hosts[environment], "/env", environment=environment)
            assert status == 200, body
            return body

        digests = set()
        for environment, address in hosts.items():
            project.init([address], "go-httpbin:2.17.1", environment)
            project.play(environment=environment)
            image = push(project, environment, f"{address}:5000", "go-httpbin:2.18.3")
            digests.add(image.partition("@")[2])
            apps = project.inventory(environment) / "group_vars/all/apps.yml"
            apps.write_text(apps.read_text().replace("platform_images['web']", f"'{address}:5000/shop:{environment}'"))
            # A runner starts with a fresh checkout.
            shutil.rmtree(project.inventory(environment) / ".platform")
            project.run("tools/ci", "deploy", environment, IMAGE=image, **job)
            assert "2.18.3" in version(environment)
            # A manual promotion takes this digest.
            assert image in machine.succeed("tools/ci", "current", environment, IMAGE_NAME=f"{address}:5000/shop")
            assert project.play(environment=environment).changed() == {}
        assert len(digests) == 1
        output = machine.home / "output"
        machine.succeed("python3", "tools/ci_decide.py", "plan", TARGET="prod", GITHUB_OUTPUT=str(output))
        assert output.read_text().split() == ["staging=false", "prod=true", "promote=true"]

        crashing = push(project, "prod", f"{hosts['prod']}:5000", "go-httpbin:crashing")
        assert machine.run("tools/ci", "deploy", "prod", IMAGE=crashing, **job)[0] != 0
        assert "Nothing was rolled back" in machine.run("tools/ci", "undo", "prod", **job)[1]
        assert "2.18.3" in version("prod")
        project.run("tools/ci", "rollback", "prod", TIER="web", **job)
        assert "2.17.1" in version("prod")
