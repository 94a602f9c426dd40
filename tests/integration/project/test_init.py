# SPDX-License-Identifier: GPL-3.0-or-later
"""From an installed collection to a project that validates. Docker Hub and `docker build` are stand-ins, and no host is contacted."""

from __future__ import annotations

import json
import pathlib
import re
import shutil
import subprocess
import typing as t

import image_registry
import pytest
from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import DEFAULT_SOURCES
from inventories import found

pytestmark = pytest.mark.servers

ONE = {"hosts": "192.0.2.5", "domain": "shop.example.org", "image": "team/shop:1", "operations_networks": "192.0.2.99", "user": "deploy"}
ALL_SERVICES = {"services": "mongodb,redis,neo4j,minio", "vip": "192.0.2.100"}
VALIDATE = ("ansible-playbook", "playbooks/validate.yml", "-i", "inventories/prod", "-e", "validate_online=false")
IMAGES = ("ansible-playbook", "playbooks/images.yml", "-i", "inventories/prod")
DOCKER = """#!/bin/sh
echo "$*" >> "$HOME/docker.log"
[ "$1" != save ] || exec skopeo copy --quiet "oci:$HOME/built:image" "docker-archive:${2#--output=}"
"""


def reported(shown):
    """The codes of a validation's findings, and of its accepted risks."""
    accepted = "".join(re.findall(r"Accepted risks: (.*)", shown))
    return found(shown) | set(re.findall(r"\w+", accepted))


@pytest.fixture
def tags() -> dict[str, str]:
    return {source.removeprefix("docker.io/"): source for source in DEFAULT_SOURCES.values() if source != "build:"}


@pytest.fixture
def machine(tmp_path: pathlib.Path, tags: dict[str, str]) -> t.Iterator[Machine]:
    write_files(tmp_path, {"bin/docker": DOCKER, "bin/ssh": '#!/bin/sh\necho "$*" >> "$HOME/ssh.log"\nexit 255\n'})
    image_registry.write_layout(tmp_path / "built", "built")
    with image_registry.docker_hub(tmp_path, tags):
        yield Machine(tmp_path)
    assert not (tmp_path / "ssh.log").exists(), "a host was contacted"


def locked(machine: Machine) -> dict[str, str]:
    """Through `hostvars`, which has no defaults of roles."""
    words = ["-i", "inventories/prod", "-m", "debug", "-a", "var=hostvars[inventory_hostname].platform_images"]
    shown = machine.succeed("ansible", "all[0]", *words, ANSIBLE_CALLBACK_RESULT_FORMAT="json")
    return json.loads(shown[shown.index("{") :]).popitem()[1]


def contents(machine: Machine) -> dict[pathlib.Path, bytes]:
    return {path: path.read_bytes() for path in machine.project.rglob("*") if path.is_file()}


@pytest.mark.parametrize("way", ["archive", pytest.param("git", marks=pytest.mark.rare)])
def test_an_installed_collection_writes_a_project_for_one_host(machine: Machine, way: str) -> None:
    machine.install(way)
    code, shown = machine.init(**ONE)
    assert code == 0 and "ansible-playbook site.yml -i inventories/prod" in shown, shown
    assert sorted(locked(machine)) == ["haproxy", "keepalived", "nginx"]
    assert f"{machine.collections}/ansible_collections/novacorrente/platform/images/keepalived" in (machine.home / "docker.log").read_text()
    assert reported(machine.succeed(*VALIDATE)) == {"EDGE_TOO_FEW_HOSTS", "BACKUP_NO_ESCROW", "ALERTS_NO_CHANNEL"}
    machine.succeed("ansible-playbook", "site.yml", "-i", "inventories/prod", "--syntax-check")
    # The CA and its certificates are on the controller now, and are no hosts.
    local = (
        '{"platform_state_hosts": [], "ansible_connection": "local", "ansible_become": false, "ansible_python_interpreter": "{{ ansible_playbook_python }}"}'
    )
    machine.succeed("ansible-playbook", "playbooks/tls.yml", "-i", "inventories/prod", "-e", local, "-e", f"platform_root={machine.home}/host")
    assert (machine.project / "inventories/prod/.platform/pki/hosts/node1/web.pem").exists()
    shown = machine.succeed("ansible-playbook", "site.yml", "-i", "inventories/prod", "--list-hosts")
    assert set(re.findall(r"(?m)^ {6}(\S+)$", shown)) == {"node1"} and "WARNING" not in shown, shown


def test_the_profile_production_validates(machine: Machine) -> None:
    write_files(machine.home, {"built/Dockerfile": "FROM scratch\n"})
    hosts = [f"192.0.2.{number}" for number in range(1, 10)]
    code, shown = machine.init(**{**ONE, **ALL_SERVICES, "image": "build:../built", "hosts": hosts})
    assert code == 0, shown
    assert reported(machine.succeed(*VALIDATE)) == {"NEO4J_SINGLE", "BACKUP_NO_ESCROW", "ALERTS_NO_CHANNEL"}


@pytest.mark.rare
def test_several_hosts_get_a_project_without_the_optional_images(machine: Machine, tags: dict[str, str]) -> None:
    text = tags.pop("openzipkin/zipkin:3.6.1")
    code, shown = machine.init(**{**ONE, "hosts": "192.0.2.1,192.0.2.2"})
    assert code == 0 and "The image tracestore" in shown, shown
    assert sorted(locked(machine)) == ["haproxy", "keepalived", "nginx"]
    tags["openzipkin/zipkin:3.6.1"] = text
    (advised,) = re.findall(r"To add them later, run: ([\w ./=,-]+)", shown)
    machine.succeed(*advised.split())
    assert {"logsearch", "tracestore", "tracereceiver"} < set(locked(machine))


@pytest.mark.rare
def test_a_volume_whose_only_backup_is_on_its_host_is_a_warning(machine: Machine) -> None:
    assert machine.init(**ONE)[0] == 0
    apps = machine.project / "inventories/prod/group_vars/all/apps.yml"
    apps.write_text(apps.read_text().replace("# volumes:", "volumes:"))
    assert "BACKUP_SAME_HOST" in reported(machine.succeed(*VALIDATE))


def test_nothing_is_overwritten(machine: Machine) -> None:
    write_files(machine.project, {"site.yml": "mine\n"})
    code, shown = machine.init(**ONE)
    assert code == 0 and "unchanged: site.yml." in shown and (machine.project / "site.yml").read_text() == "mine\n", shown
    before = contents(machine)
    code, shown = machine.init(**{**ONE, "hosts": "192.0.2.6"})
    assert code == 0 and "changed=0" in shown and contents(machine) == before, shown
    password = machine.password_file
    assert password.stat().st_mode & 0o777 == 0o600 and not any(password.read_bytes().strip() in content for content in before.values())


def test_a_further_environment_gets_a_password_of_its_own(machine: Machine) -> None:
    assert machine.init(**ONE, lock_images=False)[0] == 0
    first = machine.password_file
    code, shown = machine.init(**ONE, lock_images=False, environment="staging")
    (second,) = machine.home.glob(".config/novacorrente/*/staging/vault-password")
    assert code == 0 and "Added staging@tools/vault-password-staging" in shown, shown
    assert first.read_text() != second.read_text()
    machine.succeed("ansible-playbook", "playbooks/secrets.yml", "-i", "inventories/staging", "-e", "secrets_singly=0")
    # A teammate who has got only the password of staging.
    first.unlink()
    machine.succeed(REPOSITORY / "tools/corrente", "-e", "staging", "secrets", "list")
    code, shown = machine.run(REPOSITORY / "tools/corrente", "-e", "prod", "secrets", "list")
    assert code != 0 and f"It is expected in {first}" in shown, shown


@pytest.mark.rare
def test_a_repository_keeps_its_files_and_learns_what_they_lack(machine: Machine) -> None:
    own = {".gitignore": "node_modules/\n", "requirements.txt": "flask==3.0.0\n", "ansible.cfg": "[defaults]\nhost_key_checking = False\n"}
    write_files(machine.project, {**own, ".dockerignore": "node_modules\n"})
    machine.succeed("git", "init")
    code, shown = machine.init(**ONE)
    assert code == 0 and {name: (machine.project / name).read_text() for name in own} == own, shown
    machine.succeed("git", "check-ignore", "inventories/prod/.platform/pki/ca.key")
    assert {"node_modules", "inventories"} <= set((machine.project / ".dockerignore").read_text().split())
    assert "ansible-core" in (machine.project / "tools/requirements.txt").read_text()
    advised = re.findall(r"  (\w+ = [^\"']+)", shown)
    assert "remote_user = deploy" in advised, shown
    write_files(machine.project, {"ansible.cfg": own["ansible.cfg"] + "\n".join(advised)})
    assert reported(machine.succeed(*VALIDATE)) == {"EDGE_TOO_FEW_HOSTS", "BACKUP_NO_ESCROW", "ALERTS_NO_CHANNEL"}


@pytest.mark.rare
def test_validation_of_an_unlocked_project_names_the_playbook_that_helps(machine: Machine) -> None:
    assert machine.init(**ONE, lock_images=False)[0] == 0
    code, shown = machine.run(*VALIDATE)
    assert code != 0 and "or playbooks/images.yml" in shown and "to platform_images" not in shown, shown
    machine.succeed(*IMAGES)
    machine.succeed(*VALIDATE)


@pytest.mark.rare
def test_reports_of_an_audit_and_a_scan_stop_no_playbook(machine: Machine) -> None:
    assert machine.init(**ONE)[0] == 0
    # As release 4380a3c6 left it.
    write_files(machine.project, {"inventories/prod/reports/audit.md": "# Audit\n"})
    for role, variable in (("image_scan", "image_scan_reports"), ("host", "__host_audit_report")):
        tasks = [{"ansible.builtin.debug": {"var": variable}}, {"ansible.builtin.meta": "end_play"}]
        write_files(machine.project, {"show.yml": [{"hosts": "all", "pre_tasks": tasks, "roles": [f"novacorrente.platform.{role}"]}]})
        shown = machine.succeed("ansible-playbook", "show.yml", "-i", "inventories/prod", ANSIBLE_STDOUT_CALLBACK="default")
        assert "inventories/prod/.platform/reports/" in shown, shown
    machine.succeed(*VALIDATE)


def test_a_tag_that_moves_changes_nothing_until_it_is_asked_for(machine: Machine, tags: dict[str, str]) -> None:
    del tags["library/haproxy:3.0"]
    code, shown = machine.init(**ONE)
    assert code != 0 and "The image haproxy" in shown and "playbooks/images.yml" in shown and not (machine.home / "docker.log").exists(), shown
    tags["library/haproxy:3.0"] = "first"
    machine.succeed(*IMAGES)
    before = locked(machine)
    assert before["haproxy"] == f"docker.io/library/haproxy@{image_registry.digest(image_registry.blobs_of('first')[0])}"
    tags["library/haproxy:3.0"] = "second"
    assert "changed=0" in machine.succeed(*IMAGES)
    machine.succeed(*IMAGES, "-e", "images_update=haproxy")
    assert [name for name, reference in locked(machine).items() if reference != before[name]] == ["haproxy"]
    write_files(machine.project, {"inventories/prod/group_vars/all/images.yml": {"platform_images": {"nginx": "example.org/nginx:1"}}})
    code, shown = machine.run(*IMAGES)
    assert code != 0 and "outside the lock file" in shown, shown


def test_bad_answers_write_nothing(machine: Machine) -> None:
    code, shown = machine.init(hosts="192.0.2.5,192.0.2.6", profile="production", user="a b", service="redis")
    assert code != 0 and {"hosts", "user", "domain", "image", "vip", "service"} <= set(re.findall(r"init_(\w+) is", shown)), shown
    assert "Did you mean init_services?" in shown, shown
    assert contents(machine) == {} and not (machine.home / ".config/novacorrente").exists()


@pytest.mark.rare
@pytest.mark.skipif(not shutil.which("sops"), reason="needs the program sops")
def test_secrets_from_sops_and_from_a_lookup(machine: Machine) -> None:
    key = subprocess.run(["age-keygen"], capture_output=True, text=True, check=True).stdout
    machine.environment["SOPS_AGE_KEY"] = key
    code, shown = machine.init(**ONE, secret_store="sops", age_recipient=re.findall("age1\\w+", key)[0])
    assert code == 0 and not list(machine.home.rglob("vault.yml")), shown
    assert reported(machine.succeed(*VALIDATE)) == {"EDGE_TOO_FEW_HOSTS", "BACKUP_NO_ESCROW", "ALERTS_NO_CHANNEL"}
    code, shown = machine.run(*VALIDATE, ANSIBLE_VARS_ENABLED="host_group_vars")
    assert code != 0 and "is still encrypted with SOPS" in shown, shown
    write_files(machine.project, {"inventories/prod/host_vars/node1.yml": {"edge_vrrp_password": "{{ lookup('env', 'VRRP') }}"}})
    code, shown = machine.run(*VALIDATE, VRRP="short")
    assert code != 0 and "The secret edge_vrrp_password is too weak" in shown, shown
