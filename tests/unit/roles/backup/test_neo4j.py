# SPDX-License-Identifier: GPL-3.0-or-later
"""The graph that follows from the outbox, and the backups of Neo4j Enterprise with a stand-in for neo4j-admin."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from backup_program import NOW, code, into_place, part, settings_in


def changes(*words: str) -> list[dict[str, t.Any]]:
    """Records of the outbox: `+a` and `-a` for an insight, `+ab` and `-ab` for a link from a to b."""
    found = []
    for number, word in enumerate(words, 1):
        verb, ends = "put" if word[0] == "+" else "remove", word[1:]
        data = {"id": ends} if len(ends) == 1 else {"source": ends[0], "target": ends[1], "kind": "cites"}
        found.append({"_id": number, "op": f"{'insight' if len(ends) == 1 else 'link'}.{verb}", "data": data})
    return found


@pytest.mark.parametrize(
    ("words", "insights", "links"),
    [
        ([], 0, []),
        (["+a", "+b", "+a", "+ab", "+ab", "+ba"], 2, ["ab", "ba"]),
        (["+a", "+b", "+ab", "-ab"], 2, []),
        (["+a", "+ab", "+b"], 2, []),  # a link to what is not there yet is none
        (["+a", "+b", "+ab", "-b"], 1, []),
        (["+a", "+b", "+ab", "-b", "+b"], 2, []),  # made again, without its links
        (["+a", "+b", "+ab", "-b", "+b", "+ab"], 2, ["ab"]),
        (["+a", "+b", "+ab", "+a"], 2, ["ab"]),  # a new version of an insight keeps them
    ],
)
def test_graph_that_follows_from_the_outbox(words: list[str], insights: int, links: list[str]) -> None:
    assert part("neo4j.backup").content(changes(*words)) == (insights, [(*link, "cites") for link in links])


@pytest.mark.parametrize("missing", [0, 1])
def test_a_missing_record_of_the_outbox_is_named(missing: int) -> None:
    records = changes("+a", "+b", "+ab")
    del records[missing]
    assert code(lambda: part("neo4j.backup").content(records)) == "GAP"


def test_an_enterprise_graph_is_named_as_not_proven(tmp_path: pathlib.Path) -> None:
    restore = part("backup.restore")
    found = {"moment": NOW, "phases": {"load": 2.5}, "seconds": 2.5, "bytes": 1, "wrong": [], "lost": []}
    tiers = {"neo4j": {"edition": "enterprise", "image": ""}, "api": {"image": ""}}
    settings = settings_in(tmp_path, tiers=tiers)
    assert part("backup.drill").build_graph(settings, {"mongodb": restore.Restored(tmp_path, None, found)}, None) == part("neo4j.backup").Graph()
    assert found["wrong"] == []
    assert "the graph is not verified" in part("backup.report").markdown({"time": NOW, "seconds": 3.0, "systems": {"mongodb": found}, "wrong": []})


class Vendor:
    """neo4j-admin as its manual describes it: an artifact a database and run, and a table of all that there are."""

    def __init__(self) -> None:
        self.rows: dict[str, str] = {}
        self.kinds: list[str] = []
        self.asked: list[str] = []

    def __call__(self, _config: object, home: pathlib.Path, *arguments: str) -> str:
        given = dict(argument.partition("=")[::2] for argument in arguments)
        if arguments[:2] == ("database", "backup"):
            self.kinds.append(given["--type"])
            self.asked.append(given["--from"])
            run = len(self.kinds)
            for database in ("neo4j", "system"):
                whole = given["--type"] == "FULL" or not list(home.glob(f"{database}-*"))
                # In every second run nothing is new.
                last = run if run % 2 else 0
                name = f"{database}-2026-12-17T14-30-{run:02}.backup"
                (home / name).write_text("x" * run)
                self.rows[name] = f"| file:///set/{name} | {database} | 7dcb | 2026-12-17T14:30:{run:02} | {str(whole).lower():>5} | true | {last} | {last} |"
        head = "|   FILE | DATABASE | DATABASE ID | TIME (UTC) | FULL | COMPRESSED | LOWEST TX | HIGHEST TX |"
        return "\n".join(["Some warning", head, *(self.rows[path.name] for path in sorted(home.glob("*"), reverse=True))])


@pytest.fixture
def vendor(monkeypatch: pytest.MonkeyPatch) -> Vendor:
    found = Vendor()
    monkeypatch.setattr(part("neo4j.enterprise"), "admin", found)
    monkeypatch.setattr(part("neo4j.enterprise"), "listens", lambda *place: place[:2] != ("gone", 6362))
    return found


def collected(home: pathlib.Path, previous: dict[str, t.Any] | None, now: float) -> dict[str, t.Any]:
    """A run as jobs.back_up() makes it."""
    system, config = part("neo4j.enterprise"), {"members": ["gone:6362", "data1:6362"], "base_hours": 24}
    system.tidy(home, previous)
    found = dict(system.collect(config, "", home, previous, now))
    system.tidy(home, found)
    assert code(lambda: system.check(home, found)) == ""
    return found


def test_a_set_of_neo4j_enterprise_is_one_chain_a_database(tmp_path: pathlib.Path, vendor: Vendor) -> None:
    found = None
    for hours in (0, 1, 2, 3, 25):
        (tmp_path / "neo4j-left-by-a-killed-run.backup").touch()
        before, found = found, collected(tmp_path, found, NOW + hours * 3600)
    assert vendor.kinds == ["FULL", "AUTO", "AUTO", "AUTO", "FULL"]
    # One that does not answer would make the command fail.
    assert set(vendor.asked) == {"data1:6362"}
    assert before is not None and found is not None
    assert [len(chain["files"]) for chain in before["databases"].values()] == [4, 4]
    # The fourth run found nothing new, and a restore begins at an artifact with transactions.
    assert before["databases"]["neo4j"]["last"] == "neo4j-2026-12-17T14-30-03.backup"
    assert sorted(path.name for path in tmp_path.iterdir()) == ["neo4j-2026-12-17T14-30-05.backup", "system-2026-12-17T14-30-05.backup"]


def test_a_damaged_set_of_neo4j_enterprise_begins_anew(tmp_path: pathlib.Path, vendor: Vendor) -> None:
    system, found = part("neo4j.enterprise"), collected(tmp_path, None, NOW)
    (tmp_path / found["databases"]["system"]["last"]).write_text("")
    assert code(lambda: system.check(tmp_path, found)) == "TRUNCATED"
    collected(tmp_path, found, NOW + 900)
    assert vendor.kinds == ["FULL", "FULL"]


def test_databases_that_were_not_backed_up_are_named(tmp_path: pathlib.Path, vendor: Vendor) -> None:
    system = part("neo4j.enterprise")
    collected(tmp_path, None, NOW)
    rows = system.artifacts(vendor({}, tmp_path, "backup", "inspect"))
    names = {path.name for path in tmp_path.iterdir()}
    assert code(lambda: system.chains(rows, names)) == ""
    assert code(lambda: system.chains(rows, {name for name in names if name.startswith("neo4j")})) == "NOT_THERE"
    assert code(lambda: system.chains([{**row, "FULL": "false"} for row in rows], names)) == "CHAIN_BROKEN"


@pytest.mark.parametrize(("edition", "expected"), [("community", ["mongodb"]), ("enterprise", ["mongodb", "neo4j"])])
def test_only_enterprise_has_a_backup_and_the_graph_no_ledger(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, edition: str, expected: list[str]
) -> None:
    jobs, entered = part("backup.jobs"), []
    settings = settings_in(tmp_path, tiers={"neo4j": {"edition": edition}, "mongodb": {}, "api": {}})
    monkeypatch.setattr(jobs.mongodb, "enter", lambda *_arguments: entered.append("mongodb"))
    assert (jobs.backed_up(settings), jobs.enter(settings), entered) == (expected, {}, ["mongodb"])
    assert code(lambda: into_place(settings, ["mongodb", "neo4j"])) == "FOLLOWS"


def test_report_says_how_far_the_graph_reaches(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore, graph = part("backup.restore"), part("neo4j.backup").Graph(newest=7)
    found = {"moment": NOW, "phases": {}, "seconds": 2.5, "bytes": 1, "wrong": [], "lost": []}
    settings = part("backup_base.settings").Settings(
        "p", tmp_path, tmp_path, "", (), "", "", "", {}, {}, {"neo4j": {"edition": "community"}, "api": {"image": ""}}
    )
    monkeypatch.setattr(part("neo4j.backup"), "revive", lambda *_arguments: graph)
    assert (
        part("backup.drill").build_graph(settings, {"mongodb": restore.Restored(tmp_path, part("backup_base.containers").Revived("", [], []), found)}, None)
        is graph
    )
    report = part("backup.report").markdown({"time": NOW, "seconds": 3.0, "systems": {"mongodb": found}, "wrong": []})
    assert "| as written down; the graph reaches as far, with all 7 changes |" in report


@pytest.mark.parametrize(("runs", "expected"), [(1, "01"), (2, "01"), (3, "full"), (4, "full")])
def test_the_checker_gets_one_full_artifact_of_each_database(tmp_path, vendor, monkeypatch, runs, expected) -> None:
    """It refuses differential ones. Every second one holds no transaction."""
    system, manifest, checked, started = part("neo4j.enterprise"), None, {}, []
    for run in range(runs):
        manifest = collected(tmp_path, manifest, NOW + run)

    def admin(_config, home, _database, verb, source, *rest):
        if verb == "check":
            checked[rest[-1]] = [path.stem.rpartition("-")[2] for path in home.glob(f"{rest[-1]}-*")]
            return
        assert verb == "aggregate-backup" and source.endswith("-03.backup")
        database = source.removeprefix("--from-path=/set/").partition("-")[0]
        for path in home.glob(f"{database}-*"):
            path.unlink()
        (home / f"{database}-full.backup").touch()

    monkeypatch.setattr(system, "admin", admin)
    monkeypatch.setattr(system, "wait", lambda *_given: None)
    monkeypatch.setattr(system.backup, "start", lambda _scratch, _image, _home, restore, _options: started.append(restore))
    system.revive(None, {"image": "", "license": "yes"}, tmp_path, manifest, None)
    assert checked == {"neo4j": [expected], "system": [expected]}
    assert "--from-path=/set/seed/neo4j.backup" in started[0]
    assert sorted(path.name.partition("-")[0] for path in tmp_path.rglob("*.backup")) == ["neo4j.backup", "system"]


@pytest.mark.parametrize("edition", ["community", "enterprise"])
def test_a_direct_graph_is_backed_up_and_recovered_by_itself(tmp_path, edition) -> None:
    jobs, restore = part("backup.jobs"), part("backup.restore")
    settings = settings_in(tmp_path, tiers={"neo4j": {"edition": edition, "direct": True}, "mongodb": {}})
    assert (jobs.backed_up(settings), jobs.system_of(settings, "neo4j")) == (["mongodb", "neo4j"], part(f"neo4j.{edition}"))
    for recovery, waits in (('{"mongodb": null, "neo4j": 1}', False), ('{"mongodb": 1, "neo4j": null}', True)):
        (tmp_path / "recovery.json").write_text(recovery)
        assert bool(jobs.deferred(settings, "neo4j")) == waits
    documents = restore.Restored(tmp_path, None, {})
    assert (part("backup.drill").build_graph(settings, {"mongodb": documents}, None), documents.report) == (part("neo4j.backup").Graph(), {})
    assert code(lambda: into_place(settings, ["neo4j"], only="Person")) == "WHOLE"


def test_a_copy_of_a_graph_that_lacks_a_part_is_named(tmp_path) -> None:
    (tmp_path / "data").mkdir()
    (tmp_path / "data/store").write_text("abc")
    manifests = [{"files": {"store": 3}}, {"files": {"store": 4}}, {"files": {"store": 3, "log": 1}}, {"sizes": {}}]
    assert [code(lambda one=one: part("neo4j.community").check(tmp_path, one)) for one in manifests] == ["", "TRUNCATED", "TRUNCATED", "OTHER_EDITION"]
