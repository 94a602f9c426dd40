# SPDX-License-Identifier: GPL-3.0-or-later
"""Where `init` stores the password of a vault."""

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import existing, files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import password_places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password_places import SCRIPT, Place

VAULT = {"inventories/prod/group_vars/all/vault.yml": ""}
OLD = Place(SCRIPT, "platform")
STAGING = "staging@tools/vault-password-staging"


def chosen(root, environment="prod", **options):
    """Returns the place that `init` chooses, and writes its script."""
    place = password_places.for_init(str(root), "platform", environment, **options)
    write_files(root, {place.script: files.password_script(place)[0].content.decode()})
    return place


def test_each_project_and_environment_has_its_own_file_and_finds_it_again(tmp_path):
    asked = [(tmp_path / project, name) for project in "ab" for name in ("prod", "staging", "pre-prod")]
    places = [chosen(*each) for each in asked]
    assert len({place.file for place in places}) == len(asked)
    assert [place.identity for place in places[:2]] == ["platform@tools/vault-password", STAGING]
    assert [chosen(*each) for each in asked] == places
    assert [password_places.existing(str(root), name) for root, name in asked] == places


@pytest.mark.parametrize("has_script", [True, False])
def test_an_existing_vault_keeps_its_password(tmp_path, has_script):
    write_files(tmp_path, {**VAULT, **({SCRIPT: files.password_script(OLD)[0].content.decode()} if has_script else {})})
    assert chosen(tmp_path) == OLD
    assert chosen(tmp_path, "staging").identity == STAGING
    assert password_places.existing(str(tmp_path), "prod") == OLD


def test_sops_and_a_named_file_need_no_further_script(tmp_path, monkeypatch):
    first = chosen(tmp_path)
    assert chosen(tmp_path, "staging", has_vault=False) == first
    monkeypatch.setenv("PLATFORM_VAULT_PASSWORD_FILE", "/own")
    assert (chosen(tmp_path, "staging"), first.file) == (first, "/own")


@pytest.mark.parametrize(
    ("line", "after"),
    [
        ("vault_identity_list = a@b ; mine\r\n", f"vault_identity_list = {STAGING}, a@b ; mine\r\n"),
        (f"vault_identity_list={STAGING}2\n", f"vault_identity_list={STAGING}, {STAGING}2\n"),
        (f"vault_identity_list = a@b,\n  {STAGING}\n", None),
        ("# vault_identity_list = a@b\nforks = 5\n", None),
    ],
)
def test_ansible_learns_of_a_further_script_once(line, after):
    assert existing.with_identity(f"[defaults]\n{line}".encode(), STAGING).decode() == f"[defaults]\n{after or line}"
