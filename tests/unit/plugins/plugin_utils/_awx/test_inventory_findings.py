# SPDX-License-Identifier: GPL-3.0-or-later
"""What awx.yml says about inventories/prod, as it is shipped and with one change each."""

import re
import shutil
import subprocess

import pytest
from plays import REPOSITORY, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.findings import findings_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.files import vault_of

PROD = {"name": "prod", "inventory": None, "kubernetes_url": None, "credentials": None}
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDdkq0wLTFDSF1fEZ4mHcaNh0ZcVlXzpGz1oXwzhKmSx"
OWN = "group_vars/all/own.yml"


@pytest.fixture
def prod(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    folder = shutil.copytree(REPOSITORY / "inventories/prod", tmp_path / "inventories/prod")
    (folder / "group_vars/all/vault.yml").write_bytes(vault_of({"api_secret_key": "Zq7"}, b"password", singly=True))
    (folder / ".known_hosts").write_text(f"change-me {KEY}\n")
    return folder


def test_prod_needs_nothing_but_its_converted_vault_and_the_host_keys(prod):
    assert vars(findings_of([PROD])) == {"errors": [], "warnings": []}


@pytest.mark.parametrize(
    ("name", "content", "says"),
    [
        ("vault.yml", vault_of({"a": "Zq7"}, b"password"), "-i inventories/prod -e secrets_singly=true$"),
        ("more.yml", vault_of({"a": "Zq7"}, b"password"), "-e secrets_file=/.*/more.yml$"),
        ("secrets.sops.yml", b"a: ENC[Zq7]", "SOPS"),
    ],
)
def test_secrets_that_awx_cannot_import_are_an_error(prod, name, content, says):
    (prod / "group_vars/all" / name).write_bytes(content)
    (error,) = findings_of([PROD]).errors
    assert re.search(says, error)


@pytest.mark.parametrize(
    ("files", "says"),
    [
        ({OWN: {"platform_state_hosts": []}}, "platform_state_hosts"),
        ({OWN: {"ansible_host_key_checking": "no"}}, "ansible_host_key_checking: true"),
        ({OWN: {"platform_ssh_tunnel": False}}, "platform_operations_networks"),
        ({"host_vars/node2.yml": {"ansible_user": "ana"}}, "sets ansible_user"),
        ({"group_vars/redis.yml": {"ansible_ssh_private_key_file": "~/key"}}, "ssh_key of awx_environments"),
        ({OWN: {"platform_kubernetes": {"main": {}}}}, "kubernetes_url"),
        ({"host_vars/node2.yml": {"ansible_port": 2222}}, "-F '[change-me]:2222' >> inventories/prod/.known_hosts"),
        ({OWN: "a: [Zq7\n"}, "ansible-inventory -i inventories/prod/hosts.yml"),
    ],
)
def test_each_need_is_a_warning_with_its_fix(prod, files, says):
    write_files(prod, files)
    found = findings_of([PROD])
    (warning,) = found.warnings
    assert says in warning and "Zq7" not in warning and found.errors == []


def test_files_that_are_not_committed_are_named(prod):
    git = ["git", "-c", "user.name=Ana", "-c", "user.email=ana@example.org"]
    for words in (["init"], ["add", "--all"], ["commit", "--message=All"]):
        subprocess.run([*git, *words], check=True, capture_output=True)
    assert findings_of([PROD]).warnings == []
    write_files(prod, {OWN: {}, ".known_hosts": f"change-me {KEY}\nother {KEY}\n"})
    assert f"will not see: .known_hosts, {OWN}." in findings_of([PROD]).warnings[0]


def test_an_inventory_that_is_elsewhere_is_not_passed_in_silence(prod):
    assert "was not checked" in findings_of([{**PROD, "name": "staging"}]).warnings[0]
