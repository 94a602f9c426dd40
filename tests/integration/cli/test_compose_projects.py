# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose files are imported into a project from `init`, which then validates. Docker Hub and `docker build` are stand-ins."""

import shutil

import image_registry
import pexpect
import pytest
import yaml
from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import DEFAULT_SOURCES

pytestmark = pytest.mark.servers

CORRENTE = REPOSITORY / "tools/corrente"
STYLES = ("owner", "anchors", "long", "lists")
DOCKER = '#!/bin/sh\n[ "$1" != save ] || exec skopeo copy --quiet "oci:$HOME/built:image" "docker-archive:${2#--output=}"\n'


def test_four_styles_pass_validation(tmp_path):
    write_files(tmp_path, {"bin/docker": DOCKER, "bin/ssh": "#!/bin/sh\nexit 255\n"})
    image_registry.write_layout(tmp_path / "built", "built")
    machine = Machine(tmp_path)
    shutil.copytree(REPOSITORY / "tests/standins/compose_files", machine.project, dirs_exist_ok=True)
    write_files(machine.project, {f"{context}/Dockerfile": "FROM scratch\n" for context in ("owner/backend", "owner/frontend", "anchors")})
    tags = {source.removeprefix("docker.io/"): source for source in DEFAULT_SOURCES.values() if source != "build:"}
    with image_registry.docker_hub(tmp_path, tags):
        network = {"hosts": "192.0.2.5,192.0.2.6,192.0.2.7", "vip": "192.0.2.100", "operations_networks": "192.0.2.99", "domain": "shop.example.org"}
        code, shown = machine.init(**network, app="shop", image="team/shop:1", user="deploy", services="postgresql,mongodb,redis,neo4j,minio")
        assert code == 0, shown
        apps = machine.project / "inventories/prod/group_vars/all/apps.yml"
        before = apps.read_text()
        shown = machine.succeed(CORRENTE, "import", "compose", "lists/compose.yaml", "--dry-run")
        assert "DB_HOST" in shown and apps.read_text() == before
        for style in STYLES:
            shown += machine.succeed(CORRENTE, "import", "compose", f"{style}/compose.yaml")
        imported = apps.read_text()
        assert imported.startswith(before)
        assert "already has web" in machine.run(CORRENTE, "import", "compose", "anchors/compose.yaml")[1]
        machine.succeed(CORRENTE, "import", "compose", "anchors/compose.yaml", "--replace")
        assert apps.read_text() == imported
        machine.succeed(CORRENTE, "playbook", "images")
        shown += machine.succeed(CORRENTE, "playbook", "validate", "-e", "validate_online=false")
    assert "hush" not in shown + "".join(file.read_text() for file in apps.parent.iterdir())


@pytest.mark.rare
def test_init_offers_the_import(tmp_path):
    write_files(tmp_path, {"bin/ssh": "#!/bin/sh\nexit 255\n"})
    machine = Machine(tmp_path)
    shutil.copytree(REPOSITORY / "tests/standins/compose_cases/built-database", machine.project, dirs_exist_ok=True)
    answers = {"hosts": "192.0.2.5", "domain": "shop.example.org", "operations_networks": "192.0.2.99"}
    write_files(tmp_path, {"answers.yml": {**answers, "backup_url": "", "lock_images": False}})
    words, options = ["init", f"--answers={tmp_path}/answers.yml"], {"cwd": machine.project, "env": machine.variables()}
    with pexpect.spawn(str(CORRENTE), words, **options, encoding="utf-8", timeout=300) as child:
        child.expect_exact("Import the services of compose.yaml? [Y/n]")
        child.sendline("")
        shown = child.read()
    assert child.exitstatus == 0 and "The inventory lacks" not in shown, shown
    apps = yaml.safe_load((machine.project / "inventories/prod/group_vars/all/apps.yml").read_text())["platform_apps"]
    assert list(apps) == ["site"] and apps["site"]["routes"] == ["/"] and "postgresql" in apps["site"]["uses"]
