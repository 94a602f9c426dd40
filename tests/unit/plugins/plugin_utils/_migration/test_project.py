# SPDX-License-Identifier: GPL-3.0-or-later
"""Which formats a project accepts, and how the marks are read."""

import pathlib
import subprocess
import types
import typing as t

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import stored_format
from ansible_collections.novacorrente.platform.plugins.module_utils._base.stored_format import FORMAT, NEW, UNMARKED
from ansible_collections.novacorrente.platform.plugins.module_utils._functions import desired_state
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import inventory_checks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.input_limits import Refused
from ansible_collections.novacorrente.platform.plugins.plugin_utils._migration import project
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import copies

NEWER = {"format": FORMAT + 1}


@pytest.mark.parametrize(
    ("there", "wanted"),
    [
        ({}, NEW),
        ({"journal/lock.json": "{}", "registry/data": ""}, NEW),
        ({"web/current": ""}, UNMARKED),
        ({"web/current": "", "journal/format.json": '{"for'}, UNMARKED),
        ({"journal/format.json": {"format": FORMAT}}, FORMAT),
        ({"web/current": "", "journal/format.json": NEWER}, FORMAT + 1),
    ],
)
def test_python_and_the_shell_read_the_same(tmp_path: pathlib.Path, there: dict[str, t.Any], wanted: int) -> None:
    root = tmp_path / "a [b]"
    write_files(root, there)
    printed = subprocess.check_output(["sh", "-c", copies.read_command(str(root))], text=True)
    assert stored_format.of_host(str(root)) == stored_format.printed_in(printed) == wanted
    assert copies.read_in(printed) == ""


@pytest.fixture
def variables(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, t.Any]:
    """Those of an inventory that the only check refuses."""
    monkeypatch.setattr(project, "Inventory", lambda *_given: None)
    monkeypatch.setattr(project, "survey", lambda _inventory: ({}, []))
    monkeypatch.setattr(project.defaults, "refusal", lambda given: f"Check of {given.stated}.")
    hostvars = types.SimpleNamespace(raw_get=lambda _host: {})
    return {"inventory_dir": str(tmp_path), "groups": {"all": ["a"]}, "hostvars": hostvars}


@pytest.mark.parametrize(
    ("formats", "refusal"),
    [
        ([], ""),
        ([NEW, NEW], ""),
        ([FORMAT, UNMARKED], ""),
        ([NEW, UNMARKED], "Check of {'a': {}}."),
        ([UNMARKED, FORMAT + 1], f"b has format {FORMAT + 1}"),
    ],
)
def test_the_project_is_marked_unless_refused(variables: dict[str, t.Any], formats: list[int], refusal: str) -> None:
    home, by_host = pathlib.Path(variables["inventory_dir"], ".platform"), dict(zip("ab", formats, strict=False))
    answer = project.migrate(by_host, variables, None, dry=True)
    assert refusal in answer["msg"] if refusal else answer == {}
    assert not home.exists()
    assert project.migrate(by_host, variables, None, dry=False) == answer
    assert stored_format.read(str(home)) == (None if refusal else FORMAT)


def test_a_project_that_cannot_be_marked_only_warns(variables: dict[str, t.Any]) -> None:
    pathlib.Path(variables["inventory_dir"], ".platform").touch()
    assert list(project.migrate({}, variables, None, dry=False)) == ["warnings"]


@pytest.mark.parametrize("source", ["", "hosts.yml"])
def test_a_newer_project_is_refused(tmp_path: pathlib.Path, source: str) -> None:
    write_files(tmp_path, {"hosts.yml": "", ".platform/format.json": NEWER})
    with pytest.raises(Refused, match=f"has format {FORMAT + 1}.*Upgrade corrente"):
        inventory_checks.check_format([str(tmp_path / source)])


def test_a_newer_host_gets_no_record(tmp_path: pathlib.Path) -> None:
    write_files(tmp_path, {"journal/format.json": NEWER})
    assert desired_state.act(False, str(tmp_path), "a", {"generation": 1}, [])["observed"] == NEWER
    assert [path.name for path in tmp_path.glob("*/*")] == ["format.json"]
