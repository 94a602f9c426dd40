# SPDX-License-Identifier: GPL-3.0-or-later
"""The whole check, as ansible-playbook runs it: bad input in an inventory, and what a person is told. No host is asked."""

from __future__ import annotations

import json
import os
import pathlib
import re
import shutil
import subprocess
import typing as t

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from plays import REPOSITORY, write_files

from inventories import PLAYBOOKS, Inventory, found


@pytest.fixture(scope="module")
def complete(tmp_path_factory: pytest.TempPathFactory) -> Inventory:
    inventory = Inventory(tmp_path_factory.mktemp("inventory"))
    done = inventory.run("secrets")
    assert done.returncode == 0, done.stdout + done.stderr
    return inventory


def test_the_production_example_has_only_the_risk_that_it_accepts(complete: Inventory) -> None:
    code, output = complete.validate()
    assert code == 0, output
    assert "Validation: 0 errors and 1 warning.\nAccepted risks: MINIO_TOO_FEW_NODES\n" in output


def test_an_existing_vault_is_never_overwritten(complete: Inventory) -> None:
    vault = complete.path / "group_vars/all/vault.yml"
    before = vault.read_bytes()
    done = complete.run("secrets")
    assert done.returncode != 0 and "must not exist yet" in done.stdout + done.stderr
    assert vault.read_bytes() == before and before.startswith(b"$ANSIBLE_VAULT")


def test_a_vault_for_awx_has_each_value_encrypted_by_itself(complete: Inventory, tmp_path: pathlib.Path) -> None:
    """AWX stores what ansible-inventory tells without the password."""
    inventory = complete.copy(tmp_path)
    vault, password = inventory.path / "group_vars/all/vault.yml", VaultLib([("platform", VaultSecret(complete.password.read_bytes().strip()))])
    secrets = {**yaml.safe_load(password.decrypt(vault.read_bytes())), "api_users": {"ana": {"password": "Rk3vTq8ZpLw5"}}, "redis_second_passwords": {}}
    vault.write_bytes(password.encrypt(yaml.safe_dump(secrets), vault_id="platform"))
    done = inventory.run("secrets", "-e", "secrets_singly=true")
    assert done.returncode == 0, done.stdout + done.stderr
    command = [str(PLAYBOOKS.with_name("ansible-inventory")), "--list", "--export", "-i", str(inventory.path)]
    environment = {**os.environ, "PLATFORM_VAULT_PASSWORD_FILE": "/dev/null/none"}
    stored = json.loads(subprocess.run(command, cwd=REPOSITORY, env=environment, capture_output=True, check=True).stdout)["all"]["vars"]

    def opened(value: t.Any) -> t.Any:
        if isinstance(value, dict):
            return password.decrypt(value["__ansible_vault"]).decode() if "__ansible_vault" in value else {name: opened(item) for name, item in value.items()}
        return f"{value} in clear text"

    assert {name: opened(stored[name]) for name in secrets} == secrets
    done = inventory.run("secrets", "-e", "secrets_singly=false")
    assert done.returncode == 0, done.stdout + done.stderr
    assert yaml.safe_load(password.decrypt(vault.read_bytes())) == secrets


KEY = "Zk7tQ2mVx9RbLw4HsYc1NfJd8PgUaEo3"
PASSPHRASE = "Xn9PzR4sLd2VhK8tWg6MqJb5Qq"


@pytest.fixture(scope="module")
def mistaken(complete: Inventory, tmp_path_factory: pytest.TempPathFactory) -> str:
    """What is said about an inventory with many mistakes, of which one host, node1, is asked and cannot be reached."""
    inventory = complete.copy(tmp_path_factory.mktemp("mistaken"))

    def hosts(content: t.Any) -> None:
        content["all"]["hosts"]["node2"]["platform_zone"] = "d"
        for host in content["all"]["hosts"].values():
            host.update(ansible_host="127.0.0.1", ansible_port=1, ansible_user="operator")
        for name in ("node2", "node3"):
            content["all"]["hosts"][name]["platform_address"] = "192.0.2.12"
        content["all"]["children"]["minio"]["hosts"] = {"node2": {}, "node3": {}}
        content["all"]["children"]["redis"]["hosts"] = {"node2": {}, "node3": {}}
        content["all"]["children"]["worker"]["hosts"] = {"node2": {}}

    def images(content: t.Any) -> None:
        locked = {name: f"127.0.0.1:1/{image.partition('/')[2]}" for name, image in content["platform_images"].items()}
        content["platform_images"] = {**locked, "redis": "127.0.0.1:1/redis:8"}
        digest = locked["minio"].partition("@")[2]
        content["registry_images"] = [{"name": "minio", "digest": digest, "source": "oci:/nowhere/layout:0.1.0"}]
        del content["platform_images"]["haproxy"]

    def main(content: t.Any) -> None:
        content["platform_registry"] = "127.0.0.1:1"
        content["platform_zones"] = ["a", "b", "c"]
        content["platform_minimum_inodes"] = "many"
        content["rollout_gate_deadline"] = 20
        content["platform_adress"] = "192.0.2.1"
        content["platform_name"] = "{{ nobody_knows }}"
        # If most hosts with a copy of the CA do not answer, the run ends before validation.
        content["platform_state_hosts"] = []
        content["platform_ca_passphrase"] = PASSPHRASE
        content["redis_admin_password"] = "short"
        content["edge_certificate"] = "/etc/ssl/platform.pem"

    inventory.change("hosts.yml", hosts)
    inventory.change("group_vars/all/images.yml", images)
    inventory.change("group_vars/all/main.yml", main)
    (inventory.path / "group_vars/all/zz_keys.yml").write_text(json.dumps({"mongodb_keyfile": [KEY, KEY]}), encoding="utf-8")
    # What hosts a run is limited to does not narrow the check of the inventory.
    code, output = inventory.validate("--limit", "node1", platform_accept_risks=["WORKER_TOO_FEW_HOSTS"], validate_online=True)
    assert code != 0
    return output


def test_all_mistakes_come_at_once(mistaken: str) -> None:
    wanted = {"ZONE_UNKNOWN", "ADDRESS_DUPLICATE", "MINIO_TOO_FEW_NODES", "REDIS_TOO_FEW_NODES", "IMAGE_UNPINNED", "IMAGE_MISSING", "IMAGE_NOT_FOUND"}
    wanted |= {"VARIABLE_TYPE", "VARIABLE_UNKNOWN", "VARIABLE_TEMPLATE", "EDGE_CERTIFICATE"}
    assert wanted <= found(mistaken), mistaken
    assert "Accepted risks: WORKER_TOO_FEW_HOSTS" in mistaken
    assert "refers to nobody_knows" in mistaken and "did you mean platform_address?" in mistaken
    assert "less than rollout_gate_deadline, 20" in mistaken
    assert PASSPHRASE not in mistaken


def test_an_unreachable_host_is_a_finding_and_does_not_hide_the_others(mistaken: str) -> None:
    assert {"HOST_UNREACHABLE", "VARIABLE_TYPE"} <= found(mistaken), mistaken
    assert "node1 cannot be reached as operator at 127.0.0.1, port 1" in mistaken


def test_a_list_of_keys_is_a_secret_like_any_other(mistaken: str) -> None:
    assert "The secret mongodb_keyfile is stored as plain text" in mistaken
    assert KEY not in mistaken


def test_the_example_names_the_secrets_that_the_roles_require() -> None:
    from ansible.plugins.loader import lookup_loader

    names = lookup_loader.get("novacorrente.platform._secret_names").run([], {})
    example = yaml.safe_load((REPOSITORY / "inventories/prod/group_vars/all/vault.yml.example").read_text(encoding="utf-8"))
    assert sorted(example) == names


@pytest.mark.parametrize("inventory", ["prod", "staging"])
def test_the_examples_name_variables_that_there_are(inventory: str) -> None:
    from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import load_roles

    known = {name for role in load_roles(str(REPOSITORY / "roles")).values() for name in role.options}
    # The inventory's own switch, which its main.yml reads.
    known.add("example_application")
    for path in sorted((REPOSITORY / "inventories" / inventory / "group_vars").rglob("*.yml")):
        # What is commented out counts, too: an operator takes it for real.
        names = re.findall(r"^(?:# )?([a-z]+_[a-z0-9_]+):", path.read_text(encoding="utf-8"), re.MULTILINE)
        assert {name for name in names if not name.startswith(("ansible_", "sample_"))} <= known, path


def outside_role(path: pathlib.Path, descriptor: dict[str, t.Any]) -> str:
    options = {"cache_size": {"type": "int", "default": 1}, "cache_password": {"type": "str", "required": True, "no_log": True}}
    files = {"meta/tier.yml": descriptor, "meta/argument_specs.yml": {"argument_specs": {"main": {"options": options}}}}
    write_files(path, {**files, "defaults/main.yml": {"cache_size": 1}, "tasks/main.yml": [], "tasks/gate.yml": []})
    return str(path)


@pytest.mark.rare
def test_a_platform_without_the_example_needs_only_what_its_tiers_need(tmp_path: pathlib.Path) -> None:
    inventory = Inventory(tmp_path)
    shutil.rmtree(inventory.path)
    hosts = {f"h{number}": {"ansible_host": f"192.0.2.{number}"} for number in range(1, 7)}
    groups = {"edge": ["h1", "h2"], "redis": ["h1", "h2", "h3"], "caches": ["h4"], "app": ["h5", "h6"]}
    variables = {
        "platform_vip": "192.0.2.10",
        "platform_operations_networks": ["192.0.2.0/24"],
        "platform_images": {name: f"images.example.org/{name}@sha256:{'ab' * 32}" for name in ("nginx", "haproxy", "keepalived", "redis")},
        "platform_extra_tiers": {"cache": outside_role(tmp_path / "cache", {"group": "caches"})},
        "platform_apps": {"web-shop": {"image": "images.example.org/shop:1", "hosts": "app", "port": 8000, "routes": ["/"], "uses": {"redis": {}}}},
        "app_of_my_own": 1,
    }
    children = {name: {"hosts": dict.fromkeys(members)} for name, members in groups.items()}
    write_files(inventory.path, {"hosts.yml": {"all": {"hosts": hosts, "children": children}}, "group_vars/all/main.yml": variables})
    done = inventory.run("secrets")
    assert done.returncode == 0, done.stdout + done.stderr
    password = VaultLib([("platform", VaultSecret(inventory.password.read_bytes().strip()))])
    made = yaml.safe_load(password.decrypt((inventory.path / "group_vars/all/vault.yml").read_bytes()))
    redis = {f"redis_{user}_password" for user in ("admin", "replication", "sentinel")}
    assert set(made) == {"cache_password", "edge_vrrp_password", "platform_ca_passphrase", *redis}
    code, output = inventory.validate()
    assert code == 0 and found(output) == {"PROTECTION_OFF"}, output
    assert [path.name for path in (inventory.path / ".platform/notices").iterdir()] == ["platform_observability"]

    broken = {"gone": "no_such_role", "typo": outside_role(tmp_path / "typo", {"prots": []})}
    broken["rule"] = outside_role(tmp_path / "rule", {"validation": {"rule": "nothing"}})
    mistakes = {"cache_size": "large", "cache_sise": 2, "cache_password": "", "platform_registry": "images.example.org"}
    code, output = inventory.validate(platform_extra_tiers={**variables["platform_extra_tiers"], **broken}, **mistakes)
    assert code != 0 and found(output) == {"TIER_INVALID", "VARIABLE_TYPE", "VARIABLE_UNKNOWN", "SECRET_MISSING"}, output
    told = [
        "platform_extra_tiers.gone is no role that can be found",
        "prots",
        "validation.rule is 'nothing'",
        "did you mean cache_size?",
        "VARIABLE_TYPE on h4",
    ]
    for text in (*told, "The secret cache_password is not", "The secret platform_registry_password is not"):
        assert text in output
