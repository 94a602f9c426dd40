# SPDX-License-Identifier: GPL-3.0-or-later
"""The first site.yml on a copy of inventories/prod.

The stand-in of ssh says only what is deployed, from a directory for each host, and that a host has no Docker.
So each run ends at the first task that would change a host, after validation has read what it has created.
"""

from __future__ import annotations

import json
import pathlib
import re
import shutil
import typing as t

import image_registry
import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from plays import PASSWORD, REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import DEFAULT_SOURCES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.files import vault_of

SSH = """#!/bin/sh
echo "$*" >> "$HOME/ssh.log"
for last; do :; done
case $last in *found:end*) [ -e "$HOME/off" ] || exec sh -c "$last" ;; esac
case $last in *"docker version"*) exit 3 ;; esac
echo "The stand-in of ssh reaches no host." >&2
exit 255
"""
DOCKER = """#!/bin/sh
echo "$*" >> "$HOME/docker.log"
[ "$1" != save ] || exec skopeo copy --quiet "oci:$HOME/built:image" "docker-archive:${2#--output=}"
"""
SHARED = "inventories/prod/group_vars/all"
VAULT, LOCK = f"{SHARED}/vault.yml", f"{SHARED}/images.lock.yml"
STORE = "inventories/prod/.platform/images"
VALID = "Validation: 0 errors"
WRITTEN = ("group_vars", "images")


class Owner(Machine):
    def play(self, *words: str, playbook: str = "site.yml", **environment: str) -> tuple[int, str]:
        given = ("-i", "inventories/prod", "-e", "validate_online=false", *words)
        return self.run("ansible-playbook", REPOSITORY / playbook, *given, **environment)

    def refusal(self, *words: str, **environment: str) -> str:
        before = self.files()
        code, shown = self.play(*words, **environment)
        assert code == 2 and "Nothing was changed" in shown and "Traceback" not in shown, shown
        assert self.files() == before and not self.builds()
        return " ".join(shown.split())

    def files(self) -> dict[pathlib.Path, bytes]:
        paths = self.project.glob("inventories/**/*")
        return {path: path.read_bytes() for path in paths if path.is_file() and {*path.parts} & {*WRITTEN}}

    def builds(self) -> list[str]:
        log = self.home / "docker.log"
        return [line for line in log.read_text().splitlines() if line.startswith("build ")] if log.exists() else []

    def secrets(self) -> dict[str, str]:
        vault = VaultLib([("platform", VaultSecret(PASSWORD.encode()))])
        return dict(yaml.safe_load(vault.decrypt((self.project / VAULT).read_bytes())))

    def images(self) -> dict[str, str]:
        return dict(yaml.safe_load((self.project / LOCK).read_text())["platform_images"])

    def deploy(self, *tiers: str) -> None:
        write_files(self.home / "hosts/node2", {f"{tier}/releases/1/compose.yml": "" for tier in tiers})


def new_owner(home: pathlib.Path) -> Owner:
    owner = Owner(home, environment={"PLATFORM_VAULT_PASSWORD_FILE": f"{home}/password"})
    for name in ("inventories/prod", "examples/pipeline"):
        left_out = shutil.ignore_patterns("node_modules", ".platform", "vault.yml", "images.lock.yml")
        shutil.copytree(REPOSITORY / name, owner.project / name, symlinks=True, ignore=left_out)
    (owner.project / "tools").mkdir()
    for name in ("ansible.cfg", "tools/vault-password"):
        shutil.copy(REPOSITORY / name, owner.project / name)
    write_files(home, {"bin/ssh": SSH, "bin/docker": DOCKER, "password": PASSWORD})
    image_registry.write_layout(home / "built", "built")
    return owner


def answer(owner: Owner) -> Owner:
    hosts = owner.project / "inventories/prod/hosts.yml"
    text = hosts.read_text().replace("vip: change-me", "vip: 192.0.2.10")
    text = text.replace("domain: change-me", "domain: data.example.org")
    for number in (1, 2, 3):
        text = text.replace("ansible_host: change-me", f"ansible_host: 192.0.2.1{number}", 1)
    hosts.write_text(text)
    root = f"{owner.home}/hosts/{{{{ inventory_hostname }}}}"
    settings = {"platform_root": root, "ansible_become": False, "image_scan_gate": False}
    write_files(owner.project, {f"{SHARED}/test.yml": settings})
    return owner


@pytest.fixture(scope="module")
def first(tmp_path_factory: pytest.TempPathFactory) -> tuple[Owner, str]:
    owner = answer(new_owner(tmp_path_factory.mktemp("first")))
    tags = {source.removeprefix("docker.io/"): source for source in DEFAULT_SOURCES.values() if source != "build:"}
    with image_registry.docker_hub(owner.home, tags):
        return owner, owner.play("-v")[1]


@pytest.fixture
def owner(tmp_path: pathlib.Path) -> Owner:
    return answer(new_owner(tmp_path))


@pytest.fixture
def later(owner: Owner, first: tuple[Owner, str]) -> Owner:
    """A checkout with the files of the first run."""
    for name in (VAULT, LOCK):
        shutil.copy(first[0].project / name, owner.project / name)
    shutil.copytree(first[0].project / STORE, owner.project / STORE)
    return owner


def without(owner: Owner, name: str) -> dict[str, str]:
    kept = {key: value for key, value in owner.secrets().items() if key != name}
    (owner.project / VAULT).write_bytes(vault_of(kept, PASSWORD.encode()))
    return kept


def variables(owner: Owner, *names: str) -> t.Any:
    template = "{{ [" + ", ".join(names) + "] | to_json }}"
    task = {"copy": {"content": template, "dest": f"{owner.home}/read"}, "delegate_to": "localhost"}
    write_files(owner.home, {"read.yml": [{"hosts": "node1", "gather_facts": False, "tasks": [task]}]})
    owner.succeed("ansible-playbook", owner.home / "read.yml", "-i", "inventories/prod")
    return json.loads((owner.home / "read").read_text())


def test_the_first_run_goes_on_with_the_secrets_and_images_that_it_has_made(first: tuple[Owner, str]) -> None:
    owner, shown = first
    before, found, after = shown.partition("Building api")
    assert found and VALID in before and VALID in after, shown
    assert {"api", "pipeline", "frontend", "redis", "minio"} <= owner.images().keys()
    assert [sorted(owner.secrets())] == variables(owner, "query('novacorrente.platform._secret_names')")
    assert (owner.project / VAULT).stat().st_mode & 0o777 == 0o600
    everything = shown + (owner.home / "ssh.log").read_text() + (owner.home / "docker.log").read_text()
    assert not [name for name, value in owner.secrets().items() if value in everything]


@pytest.mark.rare
def test_only_the_image_whose_files_have_changed_is_built_again(later: Owner) -> None:
    before = later.images()
    write_files(later.project / "examples/pipeline/source", {"pipeline/pipeline/new.py": "", "frontend/src/new.ts": ""})
    assert "a CI job" in later.refusal(CI="true")
    image_registry.write_layout(later.home / "built", "another")
    tasks = [{"debug": {"msg": "Now {{ platform_images.pipeline }}"}}]
    plays = [
        {"import_playbook": str(REPOSITORY / "playbooks/internal/make_missing.yml")},
        {"hosts": "{{ lookup('novacorrente.platform._hosts', 'managed') }}", "gather_facts": False, "tasks": tasks},
    ]
    write_files(later.home, {"own.yml": plays})
    code, shown = later.play(playbook=f"{later.home}/own.yml")
    after = later.images()
    assert code == 0 and f"Now 192.0.2.13:5000/pipeline:{after['pipeline'].partition('/pipeline:')[2]}" in shown, shown
    assert {name for name in before if before[name] != after[name]} == {"pipeline", "frontend"}


@pytest.mark.rare
def test_a_playbook_that_deploys_for_another_purpose_builds_nothing(later: Owner) -> None:
    write_files(later.project, {"examples/pipeline/source/api/app/new.py": ""})
    imported = {"import_playbook": str(REPOSITORY / "playbooks/internal/deploy.yml")}
    write_files(later.home, {"own.yml": [imported]})
    assert VALID in later.play(playbook=f"{later.home}/own.yml")[1] and not later.builds()


def test_a_run_with_another_tag_validates_and_deploys_nothing(later: Owner) -> None:
    """A deployment would fail at the lock, since no host can be reached."""
    before = later.files()
    code, shown = later.play("--tags", "other")
    assert (code, shown.count(VALID), "changed: [" in shown) == (0, 1, False), shown
    assert later.files() == before and not later.builds() and not list(later.project.rglob("ca.key"))
    code, shown = later.play("--tags", "other", "-e", "platform_time_zone=Mars/Base")
    assert code == 2 and "ERROR " in shown and "platform_time_zone" in shown, shown


def test_a_lost_secret_is_refused_unless_another_file_has_it(later: Owner) -> None:
    value = later.secrets()["redis_admin_password"]
    without(later, "redis_admin_password")
    later.deploy("redis")
    assert "lacks redis_admin_password, which the deployment on node2 depends on" in later.refusal()
    (later.project / SHARED / "other.yml").write_bytes(vault_of({"redis_admin_password": value}, PASSWORD.encode()))
    before = later.files()
    assert VALID in later.play()[1] and later.files() == before


@pytest.mark.rare
def test_no_new_vault_for_a_deployed_host_outside_the_limit_or_for_a_silent_one(owner: Owner) -> None:
    owner.deploy("redis")
    shown = owner.refusal("--limit", "node1")
    assert "already deployed on node2" in shown and "secrets_escrow=FILE" in shown
    (owner.home / "off").touch()
    assert "node3: Failed to connect" in owner.refusal()


@pytest.mark.rare
def test_other_bad_input_is_reported_before_a_build(owner: Owner) -> None:
    owner.environment.clear()
    code, shown = owner.play("--vault-password-file", f"{owner.home}/password", "-e", "platform_time_zone=Mars/Base")
    assert code == 2 and "platform_time_zone" in shown and not owner.builds(), shown
    assert not (owner.project / VAULT).exists()


@pytest.mark.rare
def test_the_new_vault_takes_the_password_file_of_the_command_line(owner: Owner) -> None:
    owner.environment.clear()
    own_images = json.dumps({"platform_images": {"api": "wrong"}})
    code, shown = owner.play("--vault-password-file", f"{owner.home}/password", "-e", own_images)
    assert code == 2 and "IMAGE_FORMAT" in shown and not owner.builds(), shown
    assert "platform_ca_passphrase" in owner.secrets()


@pytest.mark.rare
def test_the_hosts_are_checked_before_a_build(later: Owner) -> None:
    (later.project / LOCK).unlink()
    code, shown = later.play("-e", json.dumps({"validate_online": True, "platform_state_hosts": []}))
    assert code == 2 and set(re.findall(r"ERROR (\w+)", shown)) == {"HOST_UNREACHABLE"} and not later.builds(), shown


@pytest.mark.rare
def test_a_controller_without_docker_prepares_a_host(later: Owner) -> None:
    write_files(later.home, {"bin/docker": "#!/bin/sh\nexit 1\n"})
    write_files(later.project, {"examples/pipeline/source/api/app/new.py": ""})
    shown = later.play("-v")[1]
    assert "build_host.yml for node3" in shown and "ERROR HOST_UNREACHABLE on node3" in shown, shown


def test_a_dry_run_says_what_it_would_create(owner: Owner) -> None:
    before = owner.files()
    code, shown = owner.play("--check")
    assert code == 0 and "would create" in shown and "api_secret_key" in shown and "images api, " in shown, shown
    assert owner.files() == before and not owner.builds()


@pytest.mark.parametrize(
    ("playbook", "settings"),
    [
        ("site.yml", {}),
        ("playbooks/validate.yml", {"platform_state_hosts": []}),
    ],
)
def test_placeholders_are_refused_by_name_before_ssh(tmp_path: pathlib.Path, playbook: str, settings: t.Any) -> None:
    owner = new_owner(tmp_path)
    code, shown = owner.play("-e", json.dumps({**settings, "validate_online": True}), playbook=playbook)
    assert code == 2 and shown.count("ERROR ") == shown.count("ERROR VARIABLE_PLACEHOLDER") == 5, shown
    for expected in ("on node2", "inventories/prod/hosts.yml:", "platform_vip", "platform_domain", "a free IPv4"):
        assert expected in shown
    assert not (tmp_path / "ssh.log").exists() and not (owner.project / VAULT).exists() and not owner.builds()


def test_a_wrong_key_of_an_application_is_reported_by_validation(later):
    entry = {"image": "registry.example.org/shop:1", "hosts": "api", "replicaz": 2}
    write_files(later.project, {f"{SHARED}/wrong.yml": {"platform_apps": {"shop": entry}}})
    code, shown = later.play()
    assert code and "ERROR APP_KEY_UNKNOWN" in shown and "The lookup plugin" not in shown, shown


# A new Debian that has only root, and no sudo.
ONLY_ROOT = """#!/bin/sh
for last; do :; done
case $last in *login:*) USER=root exec sh -c "$last" ;; esac
echo "/bin/sh: 1: sudo: not found" >&2
exit 127
"""


@pytest.mark.parametrize(
    ("playbook", "words"),
    [("site.yml", ("-u", "root")), ("site.yml", ()), ("playbooks/validate.yml", ("-e", "validate_online=true"))],
)
def test_a_server_with_only_root_is_refused_with_the_way_to_a_user(tmp_path, playbook, words):
    owner = answer(new_owner(tmp_path))
    write_files(owner.home, {"bin/ssh": ONLY_ROOT})
    code, shown = owner.play(*words, playbook=playbook)
    assert code == 2 and "The login is root" in shown and 'create_user.sh | ssh "$login" sh -s deploy' in shown, shown
    assert not owner.builds() and not (owner.project / VAULT).exists()


def test_a_server_with_only_root_is_also_named_once_the_secrets_exist(tmp_path):
    owner = answer(new_owner(tmp_path))
    assert owner.play(playbook="playbooks/secrets.yml")[0] == 0
    write_files(owner.home, {"bin/ssh": ONLY_ROOT})
    code, shown = owner.play("-e", "validate_online=true")
    assert code == 2 and "The login is root" in shown and not owner.builds(), shown
