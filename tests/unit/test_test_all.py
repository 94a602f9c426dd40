# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/test_all.py, and the parts that it runs."""

import importlib.util
import subprocess
import sys

import pytest
import yaml
from plays import REPOSITORY

SPEC = importlib.util.spec_from_file_location("all_parts", REPOSITORY / "tools/test_all.py")
tool = sys.modules["all_parts"] = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(tool)

RELEASED_TARGETS = """
    apps bench bench-kubernetes bench-monitoring clean converge demo demo-kubernetes e2e help host-image images lab
    lint lock machines molecule molecule-quick pipeline programs push servers setup setup-test show test test-all
    test-vm unit unit-long unit-plugins unit-roles
"""
RELEASED_AREAS = """
    apps backup cli copies demo edge failures hosts install interrupted killed kubernetes manual monitoring operations
    postgresql releases rollout security tiers upgrade
"""


@pytest.fixture
def root(tmp_path):
    (tmp_path / ".gitignore").write_text("*\n!source\n!*.md\n/tests\n")
    (tmp_path / "source").write_text("1")
    author = ("-c", "user.name=Test", "-c", "user.email=test@example.org")
    for words in (["init"], ["add", "source"], [*author, "commit", "--message=First"]):
        tool.git(tmp_path, *words)
    return tmp_path


def run(root, *named, seconds=60, **more):
    """Whether it has passed, and the parts that have run."""
    (root / "ran").write_text("")
    commands = {"a": "true", "b": "test -e fixed", "c": "true", **more}
    parts = {name: f"echo {name} >> ran; {command}" for name, command in commands.items()}
    return tool.run_parts(root, parts, named, seconds), (root / "ran").read_text().split()


def rows(root):
    cells = [line.split("|") for line in (root / tool.TABLE).read_text().splitlines()[2:]]
    return {row[1].strip(): (row[3].strip(), row[5].strip()) for row in cells}


def test_a_second_run_repeats_only_what_has_not_passed_and_counts_the_retries(root):
    assert run(root) == (False, ["a", "b", "c"])
    assert run(root) == (False, ["b"])
    (root / "fixed").touch()
    assert run(root) == (True, ["b"])
    assert rows(root) == {"a": ("passed", "0"), "b": ("passed", "2"), "c": ("passed", "0"), "all": ("3 of 3 passed", "2")}
    assert run(root) == (True, [])


def test_changed_sources_run_again_and_changed_documents_do_not(root):
    run(root, b="true")
    (root / "README.md").write_text("More")
    assert run(root, b="true") == (True, [])
    (root / "source").write_text("2")
    assert run(root, b="true") == (True, ["a", "b", "c"])
    assert "-dirty" in (root / tool.TABLE).read_text()


def test_a_named_part_runs_alone_even_if_it_has_passed(root):
    assert [run(root, "c"), run(root, "c")] == [(True, ["c"])] * 2
    assert rows(root)["a"] == ("not run", "")


def test_a_part_that_takes_too_long_is_stopped(root):
    assert run(root, "b", seconds=0.1, b="sleep 600")[0] is False
    assert rows(root)["b"] == ("too long", "0")


def test_a_part_counts_as_interrupted_until_it_has_ended(root):
    run(root, "b", b=f"cp {tool.TABLE} meanwhile")
    assert "| interrupted |" in (root / "meanwhile").read_text()


def test_every_end_to_end_file_is_in_a_part():
    commands = " ".join(yaml.safe_load((REPOSITORY / "tests/parts.yml").read_text()).values()).split()
    words = " ".join(word for word in commands if word.startswith("tests/e2e/"))
    paths = [REPOSITORY / path for path in subprocess.check_output(["bash", "-c", f"echo {words}"], text=True).split()]
    assert [path for path in paths if not path.exists()] == []
    left = {file for file in REPOSITORY.glob("tests/e2e/*/test_*.py") if not any(map(file.is_relative_to, paths))}
    # `make test` has the journey, and the virtual machine takes hours.
    assert {file.parent.name for file in left} == {"journey", "vm"}


def test_the_released_make_targets_exist():
    printed = ["make", "--print-data-base", "--question", "--no-builtin-rules", "help"]
    rules = subprocess.run(printed, cwd=REPOSITORY, capture_output=True, text=True, check=False).stdout.splitlines()
    targets = {line.partition(":")[0] for line in rules}
    assert {*RELEASED_TARGETS.split(), *(f"test-{area}" for area in RELEASED_AREAS.split())} <= targets
