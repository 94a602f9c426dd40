# SPDX-License-Identifier: GPL-3.0-or-later
"""A template that was compiled before still follows its variables and settings, and no text of a project is saved."""

import dataclasses

import pytest
from ansible._internal._templating._jinja_bits import AnsibleEnvironment
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from plays import write_files

from corrente import precompiled


@pytest.fixture
def start(tmp_path, monkeypatch):
    """Stands for a start of the command."""

    def started():
        monkeypatch.setattr(AnsibleEnvironment, "compile", precompiled.jinja2.Environment.compile)
        store = precompiled.Store(tmp_path)
        store.load(tmp_path / "kept")
        precompiled.keep_templates(store)
        return store

    return started


def rendered(file, name, **options):
    text = trust_as_template(DataLoader().get_text_file_contents(str(file)))
    return Templar(variables={"name": name}).template(text, **options)


def test_only_the_code_is_kept(start, tmp_path):
    write_files(tmp_path, {"roles/a.j2": "{% if true %}\n{{ name ~ '\\t' }}{% endif %}"})
    store, file = start(), tmp_path / "roles/a.j2"
    assert (rendered(file, "a"), store.has_changed) == ("a\\t", True)
    store.save(tmp_path / "kept")
    store = start()
    assert (rendered(file, "b"), store.has_changed) == ("b\\t", False)
    assert rendered(file, "a", escape_backslashes=False) == "a\t"
    assert rendered(file, "a", overrides={"trim_blocks": False}) == "\na\\t"
    file.write_text("new {{ name }}")
    assert rendered(file, "a") == "new a"


def test_a_template_of_the_project_and_a_value_are_not_saved(start, tmp_path):
    write_files(tmp_path, {"roles/a.j2": "public {{ name }}", "inventories/vault": "hunter2 {{ name }}"})
    store = start()
    assert rendered(tmp_path / "roles/a.j2", "hunter2") == "public hunter2"
    assert rendered(tmp_path / "roles/../inventories/vault", "a") == "hunter2 a"
    store.save(tmp_path / "kept")
    kept = (tmp_path / "kept").read_bytes()
    assert b"public" in kept and b"hunter2" not in kept


@pytest.mark.parametrize("fault", ["", "cut off", "writable by others", "another version"])
def test_a_file_counts_only_without_a_fault(start, tmp_path, monkeypatch, fault):
    store, file = start(), tmp_path / "kept"
    store.get("source", lambda: "kept")
    store.save(file)
    if fault == "cut off":
        file.write_bytes(file.read_bytes()[:-1])
    elif fault == "writable by others":
        file.chmod(0o666)
    elif fault:
        monkeypatch.setattr(precompiled, "VERSIONS", fault)
    assert start().get("source", lambda: "made") == ("made" if fault else "kept")


def test_a_dataclass_from_kept_code_has_its_own_defaults(tmp_path, monkeypatch):
    monkeypatch.setattr(dataclasses, "exec", exec, raising=False)
    for secret, compiles in (("hunter2", True), ("another", False)):
        store = precompiled.Store(tmp_path)
        store.load(tmp_path / "kept")
        precompiled.keep_dataclasses(store)
        login = dataclasses.make_dataclass("Login", [("password", str, secret)], frozen=True)
        assert (login(), login().password, store.has_changed) == (login(secret), secret, compiles)
        store.save(tmp_path / "kept")
    assert b"hunter2" not in (tmp_path / "kept").read_bytes()
