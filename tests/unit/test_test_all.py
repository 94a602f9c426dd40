# SPDX-License-Identifier: GPL-3.0-or-later
"""tools/test_all.py, the parts that it runs, and the page that names a test for each promise."""

import re
import sys

import pytest
import yaml
from plays import REPOSITORY, write_files

sys.path.append(str(REPOSITORY / "tools"))
from test_all import main  # noqa: E402

from suite import checkout, disk, parts, results  # noqa: E402

PARTS = parts.load(REPOSITORY)
SKIPS = "import pytest\ndef test_it():\n    pytest.skip('no program')\n"


@pytest.fixture
def root(tmp_path, monkeypatch):
    monkeypatch.setattr(disk, "docker", lambda *_words: [])
    write_files(tmp_path, {".gitignore": "*\n!source\n!other\n!site.yml\n", "source": "1", "tests/skips.yml": "{}"})
    author = ("-c", "user.name=Test", "-c", "user.email=test@example.org")
    for words in (["init"], ["add", "source"], [*author, "commit", "--message=First"]):
        checkout.git(tmp_path, *words)
    return tmp_path


def run(root, *arguments, **more):
    """Whether it has passed, and the parts that have run. A part is its command, or its keys."""
    described = {}
    for name, keys in {"a": "true", "b": "test -e fixed", "c": "true", **more}.items():
        keys = {"lane": "beside", "minutes": 1, "disk_gib": 0, **({"run": keys} if isinstance(keys, str) else keys)}
        described[name] = {**keys, "run": f"echo {name} >> ran; {keys.get('run', 'true')}"}
    write_files(root, {"ran": "", "tests/parts.yml": yaml.safe_dump(described)})
    return main(root, list(arguments)) == 0, (root / "ran").read_text().split()


def rows(root):
    cells = [line.split("|") for line in (root / results.TABLE).read_text().splitlines()[2:]]
    return {row[1].strip(): (row[3].strip(), row[5].strip()) for row in cells}


def test_nothing_runs_without_room(root, capsys):
    assert run(root, b={"disk_gib": 10**9}) == (False, [])
    assert "need 1000000000 GiB of free disk" in capsys.readouterr().out


def test_only_the_runs_own_unused_volumes_are_removed(root, monkeypatch):
    old, left, used, removed = "a" * 64, "b" * 64, "c" * 64, set()

    def docker(*words):
        removed.update(words[2:] if words[1] == "rm" else ())
        new = [left, "named", *([] if "--filter=dangling=true" in words else [used])]
        return [old, *(new if (root / "ran").read_text() else [])] if words[1] == "ls" else []

    monkeypatch.setattr(disk, "docker", docker)
    assert (run(root), removed) == ((False, ["a", "b", "c"]), {left})


def test_a_second_run_repeats_only_what_has_not_passed_and_counts_the_retries(root):
    assert run(root) == (False, ["a", "b", "c"])
    assert run(root) == (False, ["b"])
    (root / "fixed").touch()
    assert run(root) == (True, ["b"])
    assert (rows(root)["a"], rows(root)["b"]) == (("passed", "0"), ("passed", "2"))
    assert rows(root)["all"] == ("3 of 3 passed", "2")
    assert run(root) == (True, [])


@pytest.mark.parametrize(("file", "again"), [("site.yml", ["a", "b", "c"]), ("source", ["b"]), ("other", [])])
def test_a_change_of_the_product_runs_all_again_and_another_one_only_its_parts(root, file, again):
    run(root, b={"paths": ["source"]})
    (root / file).write_text("2")
    assert run(root, b={"paths": ["source"]}) == (True, again)
    assert ("-dirty" in (root / results.TABLE).read_text()) == (file == "source")


def test_the_minutes_of_the_parts_that_have_passed_are_recorded(root):
    keys = {"a": {"minutes": 7}, "b": {"run": "false", "minutes": 8}}
    run(root, **keys)
    assert run(root, "--record", **keys) == (True, [])
    assert [part.minutes for part in parts.load(root)] == [1, 8, 1]


def test_recorded_minutes_change_nothing_else():
    text = (REPOSITORY / parts.FILE).read_text()
    written = parts.with_minutes(text, {part.name: 777.4 for part in PARTS})
    assert written == re.sub(r"(?m)^  minutes: .*", "  minutes: 777", text)


def test_a_named_part_runs_alone_even_if_it_has_passed(root):
    assert [run(root, "c"), run(root, "c")] == [(True, ["c"])] * 2


def test_a_rare_part_runs_only_on_request(root):
    assert [run(root, *words, b={"rare": True})[1] for words in ([], ["--rare"], ["b"])] == [["a", "c"], ["b"], ["b"]]


def test_two_lanes_run_at_the_same_time_and_the_last_one_after_both(root):
    def meets(own, other):
        return f"touch {own}; until test -e {other}; do sleep 0.05; done; touch {own}-ended"

    alone = {"lane": "alone", "run": "test -e b-ended -a -e c-ended"}
    assert run(root, "--minutes=1", a=alone, b={"lane": "one-host", "run": meets("b", "c")}, c=meets("c", "b"))[0]


def test_a_part_that_takes_too_long_is_stopped(root):
    assert run(root, "b", "--minutes=0.002", b="sleep 600")[0] is False
    assert rows(root)["b"] == ("too long", "0")


def test_a_part_counts_as_interrupted_until_it_has_ended(root):
    run(root, "b", b=f"cp {results.TABLE} meanwhile")
    assert "| interrupted |" in (root / "meanwhile").read_text()


@pytest.mark.parametrize(("listed", "passes"), [("{}", False), ("'test_a.py::test_i*': It is optional.", True)])
def test_a_skip_is_shown_and_fails_its_part_unless_it_is_listed(root, capsys, listed, passes):
    write_files(root, {"test_a.py": SKIPS, "tests/skips.yml": listed})
    command = f"PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 PYTEST_ADDOPTS= {sys.executable} -m pytest test_a.py"
    assert run(root, "b", b=command)[0] == passes
    assert "test_a.py::test_it: no program" in capsys.readouterr().out


def test_a_change_selects_the_parts_that_it_touches(root):
    keys = {"a": {"paths": ["sou*"]}, "b": {"paths": ["other"]}}
    assert run(root, "--changed=HEAD", **keys) == (True, [])
    (root / "other").write_text("not tracked")
    assert run(root, "--changed=HEAD", **keys) == (True, ["b"])
    (root / "source").unlink()
    (root / "other").write_text("changed again")
    assert run(root, "--changed=HEAD", **keys) == (True, ["a", "b"])


@pytest.mark.parametrize(
    ("file", "expected"),
    [
        ("docs/concepts.md", set()),
        ("docs/guides/test-a-release.md", {"applications"}),
        ("tests/e2e/one_host/test_team.py", {"commands"}),
        ("inventories/prod/hosts.yml", {"owner", "integration", "servers-edge", "servers-roles"}),
    ],
)
def test_a_file_has_its_parts(file, expected):
    assert {part.name for part in parts.touched(PARTS, [file]) if not part.rare} == {"lint", "unit", *expected}


def test_every_pattern_names_a_file_and_every_end_to_end_file_is_in_a_part():
    files = checkout.git(REPOSITORY, "ls-files", "--cached", "--others", "--exclude-standard").splitlines()
    patterns = {word for part in PARTS for word in [*part.paths, *re.findall(r"(?<!\S)tests/\S+", part.run)]}
    assert [each for each in patterns if not any(parts.is_below(file, each) for file in files)] == []
    own = [each for each in patterns if each.startswith("tests/e2e/")]
    tests = [file for file in files if re.fullmatch(r"tests/e2e/\w+/test_\w+\.py", file)]
    assert [file for file in tests if not any(parts.is_below(file, each) for each in own)] == []


@pytest.mark.xfail(strict=True, reason="The parts on loopback take longer than their share of the budget.")
@pytest.mark.parametrize("rare", [False, True])
def test_the_stated_minutes_fit_the_budget(rare):
    assert parts.minutes_of([part for part in PARTS if part.rare == rare]) <= 120


def test_each_promise_names_a_test_that_exists():
    page = (REPOSITORY / "docs/reference/testing.md").read_text()
    named = re.findall(r"`((?:unit|integration|e2e|frozen)/[\w/]+\.py)(?:::(\w+))?`", page)
    assert len(named) > 80
    for file, name in named:
        assert re.search(rf"def {name or 'test_'}", (REPOSITORY / "tests" / file).read_text()), (file, name)
