# SPDX-License-Identifier: GPL-3.0-or-later
"""A vault that cannot be opened names the file of its password."""

import pathlib

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from corrente import vault_password


@pytest.fixture(name="script")
def script_of_a_new_project(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.delenv(vault_password.VARIABLE, raising=False)
    script = tmp_path / "vault-password"
    script.write_text(pathlib.Path(ROLES, "init/files/vault-password.j2").read_text().replace("<< password_folder >>", "shop"))
    script.chmod(0o755)
    return str(script)


def test_a_missing_password_has_its_path(tmp_path, script):
    expected = f"is missing. It is expected in {tmp_path}/.config/novacorrente/shop/vault-password."
    assert expected in vault_password.failure("vault.yml", script).message


def test_a_wrong_password_has_the_file_that_the_variable_names(tmp_path, monkeypatch, script):
    (tmp_path / "other").write_text("hunter1")
    monkeypatch.setenv(vault_password.VARIABLE, str(tmp_path / "other"))
    message = vault_password.failure("vault.yml", script).message
    assert f"is wrong. It was read from {tmp_path}/other." in message and "hunter1" not in message


@pytest.mark.parametrize(
    ("environment", "configured", "source"),
    [
        ("prod", [None, "platform@tools/vault-password"], "/shop/tools/vault-password"),
        ("prod", [None, "qa@tools/vault-password-qa", "platform@tools/vault-password"], "/shop/tools/vault-password"),
        ("qa", [None, "qa@tools/vault-password-qa", "platform@tools/vault-password"], "/shop/tools/vault-password-qa"),
        ("prod", ["/keys/shop"], "/keys/shop"),
        ("prod", [None], ""),
    ],
)
def test_the_source_of_an_environment(environment, configured, source):
    assert vault_password.source_of(pathlib.Path("/shop"), environment, configured) == source


def test_the_script_of_a_clone_leads_to_the_file_of_its_lab(monkeypatch):
    monkeypatch.delenv(vault_password.VARIABLE, raising=False)
    root = pathlib.Path(ROLES).parent
    assert vault_password.file_of(f"{root}/tools/vault-password") == f"{root}/.lab/vault-password"


def test_another_source_is_named_as_it_is(script):
    pathlib.Path(script).write_text("#!/bin/sh\npass show shop\n")
    assert f"Check what {script} prints." in vault_password.failure("vault.yml", script).message
    assert "expected in /no/such/file." in vault_password.failure("vault.yml", "/no/such/file").message
    assert "vault_password_file" in vault_password.failure("vault.yml", "").message
