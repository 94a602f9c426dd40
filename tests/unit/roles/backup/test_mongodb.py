# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB's set: which chain is whole, whom to read from, when a new base is dumped."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import json
import os
import pathlib
import time
import types
import typing as t

import bson
import pytest
from backup_program import NOW, Failure, code, part, settings_in
from bson.raw_bson import RawBSONDocument
from bson.timestamp import Timestamp


def entry(second: int, number: int = 1) -> bytes:
    return bson.encode({"ts": Timestamp(second, number), "op": "i", "ns": "a.b", "o": {"_id": second}})


@pytest.fixture
def chain(tmp_path: pathlib.Path) -> tuple[pathlib.Path, dict[str, t.Any]]:
    """A set with a dump of two documents and two slices."""
    (tmp_path / "base-1" / "a").mkdir(parents=True)
    (tmp_path / "base-1" / "a" / "b.bson").write_bytes(entry(1) + entry(2))
    (tmp_path / "slices").mkdir()
    slices, after = [], [10, 1]
    for second in (20, 30):
        name, data = f"slices/{second}.bson", entry(second - 1) + entry(second)
        (tmp_path / name).write_bytes(data)
        slices.append({"file": name, "after": after, "to": [second, 1], "entries": 2, "bytes": len(data)})
        after = [second, 1]
    return tmp_path, {"bases": [{"name": "base-1", "to": [10, 1], "counts": {"a/b": 2}}], "slices": slices}


def test_a_whole_chain_is_accepted(chain: tuple[pathlib.Path, dict[str, t.Any]]) -> None:
    assert code(lambda: part("mongodb.backup").check(*chain)) == ""


@pytest.mark.parametrize("gone", [0, 1])
def test_a_missing_slice_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]], gone: int) -> None:
    home, manifest = chain
    (home / manifest["slices"][gone]["file"]).unlink()
    assert code(lambda: part("mongodb.backup").check(home, manifest)) == "SLICE_MISSING"


def test_a_hole_in_the_manifest_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]]) -> None:
    home, manifest = chain
    del manifest["slices"][0]
    assert code(lambda: part("mongodb.backup").check(home, manifest)) == "SLICE_MISSING"


@pytest.mark.parametrize("cut", [1, 30])
def test_a_truncated_file_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]], cut: int) -> None:
    home, manifest = chain
    assert part("mongodb.restore").damaged_files(home, manifest["bases"][0]) == {}
    for name in ("base-1/a/b.bson", "slices/20.bson"):
        (home / name).write_bytes((home / name).read_bytes()[:-cut])
    assert list(part("mongodb.restore").damaged_files(home, manifest["bases"][0])) == ["a/b"]
    assert code(lambda: part("mongodb.backup").check(home, manifest)) == "TRUNCATED"


def test_a_slice_that_changed_on_the_disk_is_named(tmp_path: pathlib.Path) -> None:
    """restic would take it for what it has to keep, as soon as the set was copied to another disk."""
    oplog = types.SimpleNamespace(find=lambda *_given, **_options: (RawBSONDocument(entry(second)) for second in (10, 11, 12)))
    member = {"local": types.SimpleNamespace(get_collection=lambda *_given, **_options: oplog)}
    manifest = {"bases": [{"to": [10, 1], "counts": {}}], "slices": part("mongodb.backup").new_slice(member, tmp_path, (10, 1), (12, 1))}
    assert code(lambda: part("mongodb.backup").check(tmp_path, manifest)) == ""
    path = tmp_path / manifest["slices"][0]["file"]
    path.write_bytes(path.read_bytes().replace(b"a.b", b"a.c", 1))
    assert code(lambda: part("mongodb.backup").check(tmp_path, manifest)) == "TRUNCATED"


def test_a_slice_with_another_feature_compatibility_version_asks_for_a_new_base(tmp_path: pathlib.Path) -> None:
    raised = bson.encode({"ts": Timestamp(12, 1), "op": "u", "ns": "admin.system.version", "o": {"$v": 2}, "o2": {"_id": "featureCompatibilityVersion"}})
    oplog = types.SimpleNamespace(find=lambda *_given, **_options: (RawBSONDocument(each) for each in (entry(10), entry(11), raised)))
    member = {"local": types.SimpleNamespace(get_collection=lambda *_given, **_options: oplog)}
    slices = part("mongodb.backup").new_slice(member, tmp_path, (10, 1), (12, 1))
    assert part("mongodb.backup").is_due([{"to": [10, 1]}], slices, 24, 13)


@pytest.mark.parametrize(("moment", "base", "slices"), [(None, "second", 1), (25, "second", 1), (20, "first", 3), (15, "first", 3)])
def test_what_is_restored_for_a_moment(moment: float | None, base: str, slices: int) -> None:
    """The newest base before it, and what came after that base."""
    pieces = [{"after": [after, 1], "to": [after + 5, 1]} for after in (10, 15, 20)]
    manifest = {"bases": [{"name": "first", "to": [10, 1]}, {"name": "second", "to": [20, 1]}], "slices": pieces}
    found = part("mongodb.restore").parts(manifest, moment)
    assert (found[0]["name"], len(found[1])) == (base, slices)


@pytest.mark.parametrize(
    ("age", "breaking", "version", "expected"),
    [(100, "", "8.0.1", False), (90000, "", "8.0.1", True), (100, "renameCollection", "8.0.1", True), (100, "", "8.0.2", True)],
)
def test_when_a_new_base_is_due(age: int, breaking: str, version: str, expected: bool) -> None:
    bases, slices = [{"to": [int(NOW) - age, 1], "version": "8.0.1"}], [{"to": [int(NOW) - 5, 1], "breaking": breaking}]
    assert part("mongodb.backup").is_due(bases, slices, 24, NOW, version) is expected


def status(*members: tuple[str, str, int]) -> dict[str, t.Any]:
    """Members with their state and the seconds that they are behind."""
    now = datetime.datetime(2026, 12, 17)
    found = [{"name": name, "stateStr": state, "health": 1, "optimeDate": now - datetime.timedelta(seconds=lag)} for name, state, lag in members]
    return {"members": found}


@pytest.mark.parametrize(
    ("members", "hidden", "expected"),
    [
        ([("a", "PRIMARY", 0), ("b", "SECONDARY", 3), ("c", "SECONDARY", 1)], [], ["c", "b", "a"]),
        ([("a", "PRIMARY", 0), ("b", "SECONDARY", 3), ("c", "SECONDARY", 1)], ["b"], ["b", "c", "a"]),
        ([("a", "PRIMARY", 0), ("b", "SECONDARY", 300), ("c", "SECONDARY", 1)], ["b"], ["c", "a"]),
        ([("a", "PRIMARY", 0), ("b", "SECONDARY", 300), ("c", "RECOVERING", 0)], [], "NO_SECONDARY"),
        ([("a", "PRIMARY", 0)], [], ["a"]),
    ],
)
def test_whom_a_backup_is_read_from(members: list[tuple[str, str, int]], hidden: list[str], expected: list[str] | str) -> None:
    try:
        found = part("mongodb.backup").rank(status(*members), hidden, 60)
    except Failure as exc:
        found = exc.code
    assert found == expected


class Cluster:
    """A member of MongoDB with an entry in its oplog each second, as far as backups ask it, and the program that dumps it. Stands for its databases, too."""

    def __init__(self, home: pathlib.Path) -> None:
        self.now, self.begin, self.renamed, self.dumps, self.version = int(NOW), int(NOW), 0, 0, "8.0.1"
        self.meanwhile: t.Callable[[], object] = bool  # while a dump runs
        self.settings = settings_in(home, tiers={"mongodb": {"image": "", "username": "", "password": "", "base_hours": 0.01}})
        self.home = self.settings.set_of("mongodb")

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_exception: object) -> None:
        pass

    def __getitem__(self, _name: str) -> Cluster:
        return self

    def get_collection(self, *_given: object, **_options: object) -> Cluster:
        return self

    def server_info(self) -> dict[str, str]:
        return {"version": self.version}

    def find(self, query: t.Any, **_options: object) -> t.Iterator[RawBSONDocument]:
        begin, end = (query["ts"]["$gte"].time, query["ts"]["$lte"].time) if query else (self.begin, self.now)
        for second in range(max(begin, self.begin), end + 1):
            renamed = {"ts": Timestamp(second, 1), "op": "c", "ns": "a.$cmd", "o": {"renameCollection": "a.b", "to": "a.c"}}
            yield RawBSONDocument(bson.encode(renamed) if second == self.renamed else entry(second))

    def find_one(self, query: t.Any, *_given: object, **_options: object) -> object:
        return next(self.find(query), None)

    def dump(self, _name: str, _image: str, command: list[str], folders: dict[str, str]) -> None:
        self.dumps += 1
        out = pathlib.Path(next(iter(folders))) / next(word for word in command if word.startswith("--out=")).rpartition("/")[2]
        (out / "a").mkdir(parents=True)
        (out / "a" / "b.bson").write_bytes(entry(1))
        self.meanwhile()

    def back_up(self, seconds: int = 60) -> t.Any:
        """Another backup, so many seconds later: what it says, and the set, in which nothing is missing."""
        self.now += seconds
        state, manifest = part("backup.jobs").back_up(self.settings, "mongodb", defers=True), json.loads((self.home / "manifest.json").read_text())
        assert code(lambda: part("mongodb.backup").check(self.home, manifest)) == ""
        assert (manifest["to"], len(list(self.home.glob("base-*")))) == (self.now, len(manifest["bases"]))
        return state["problem"], manifest


@pytest.fixture
def cluster(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """One that has a base, and where the next one is due."""
    found, system = Cluster(tmp_path), part("mongodb.backup")
    monkeypatch.setattr(part("backup.jobs"), "CLOCK", float("inf"))
    monkeypatch.setattr(system, "connect", lambda *_given: found)
    monkeypatch.setattr(system, "source", lambda *_given: "data1")
    monkeypatch.setattr(system, "committed", lambda _member: (found.now, 1))
    monkeypatch.setattr(system, "clock", lambda *_given: found.now)
    monkeypatch.setattr(system, "mark", lambda *_given: (found.now, 1))
    monkeypatch.setattr(system, "client", found.dump)
    assert (found.back_up()[1]["due"], found.dumps) == (False, 1)  # a new platform has its first base at once
    assert (found.back_up()[1]["due"], found.dumps) == (True, 1)
    return found


def test_slices_go_on_while_a_new_base_is_dumped(cluster: Cluster) -> None:
    seen = []

    def meanwhile() -> None:
        seen.append(cluster.back_up(5))
        cluster.now += 7  # it ends in the middle of a slice

    cluster.meanwhile = meanwhile
    assert part("backup.jobs").renew(cluster.settings)["problem"] == ""
    assert [(problem, len(manifest["bases"])) for problem, manifest in seen] == [("", 1)]
    ended = cluster.now
    assert "deferred" in part("backup.jobs").renew(cluster.settings)  # nobody has taken it yet
    manifest = cluster.back_up(5)[1]
    assert f'backup_oplog_seconds{{tier="mongodb"}} {cluster.now - int(NOW)}\n' in (cluster.settings.metrics / "backup.prom").read_text()
    assert (cluster.dumps, manifest["due"], [base["to"][0] for base in manifest["bases"]]) == (2, False, [int(NOW) + 60, ended])
    # A replay starts after the entry at which its dump began.
    for moment, expected in ((None, range(ended - 11, cluster.now + 1)), (ended, range(int(NOW) + 61, cluster.now + 1))):
        part("mongodb.restore").write_replay(cluster.home, *part("mongodb.restore").parts(manifest, moment))
        assert [one["ts"].time for one in bson.decode_all((cluster.home / "replay.bson").read_bytes())] == list(expected)
    assert "deferred" in part("backup.jobs").renew(cluster.settings)
    # The older base goes with the slices that only it needs.
    cluster.back_up()
    part("backup.jobs").renew(cluster.settings)
    manifest = cluster.back_up()[1]
    assert (manifest["from"], manifest["slices"][0]["after"][0]) == (ended + 1, ended - 7)


def test_a_new_base_is_at_the_repositories_before_a_backup_holds_it(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """Brought by a snapshot that is no backup: nobody restores it, and it keeps no true one from being kept."""
    jobs, found, selected, folder = part("backup.jobs"), [], [], part("mongodb.backup").coming(cluster.home)

    def restic(repository: t.Any, *arguments: str, directory: pathlib.Path | None = None) -> str:
        if arguments[0] == "backup":
            assert directory is not None and not part("mongodb.backup").is_ready(folder)
            if "gone" in repository.where:
                raise Failure("GONE", "")
            found.append({"id": "ahead", "time": "2026-12-17T14:30:00Z", "hostname": arguments[-1], "holds": os.listdir(directory)})
        elif arguments[0] == "forget":
            selected.append({option.partition("=")[2] for option in arguments if option.startswith("--host=")})
            return ""
        return json.dumps(found)

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    settings = dataclasses.replace(cluster.settings, repositories=("gone", "own"))
    name, own = jobs.renew(settings)["base"], jobs.Repository(settings, "mongodb", "own")
    assert ([one["holds"] for one in found], own.snapshots()) == ([[name]], [])
    found.append({"id": "true", "time": "2026-12-17T14:30:00Z", "hostname": "p", "tags": ["from=1", "to=2"]})
    assert [one.id for one in own.snapshots()] == ["true"]
    own.forget_ahead()
    assert selected == [{"ahead"}]


def test_backups_go_on_with_true_times_while_the_oplog_is_a_year_ahead(cluster, monkeypatch):
    """MongoDB never sets the time of its oplog back."""
    true_time, cluster.settings.tiers["mongodb"]["base_hours"] = cluster.now - 365 * 86400, 24

    def back_up(hours):
        cluster.now += 1
        monkeypatch.setattr(part("mongodb.backup"), "clock", lambda *_given: true_time + hours * 3600)
        assert part("backup.jobs").back_up(cluster.settings, "mongodb")["problem"] == ""
        return json.loads((cluster.home / "manifest.json").read_text())

    manifest = back_up(0)
    assert (manifest["due"], manifest["end_only"], abs(manifest["to"] - true_time) < 60) == (True, True, True)
    part("backup.jobs").renew(cluster.settings)
    assert [back_up(hours)["due"] for hours in (1, 23, 25)] == [False, False, True]


def test_a_base_of_the_release_before_is_renewed_after_an_upgrade_of_mongodb(cluster: Cluster) -> None:
    cluster.settings.tiers["mongodb"]["base_hours"] = 24
    manifest = cluster.back_up(5)[1]
    before = {**manifest, "version": "7.0.1", "bases": [{key: value for key, value in base.items() if key != "version"} for base in manifest["bases"]]}
    (cluster.home / "manifest.json").write_text(json.dumps(before))
    assert (manifest["due"], cluster.back_up(5)[1]["due"]) == (False, True)


def test_a_dump_that_fails_is_told_until_there_is_a_new_base(cluster: Cluster) -> None:
    jobs = part("backup.jobs")
    cluster.meanwhile = lambda: 1 / 0
    assert "ZeroDivisionError" in jobs.renew(cluster.settings)["problem"]
    for _again in range(2):
        assert "ZeroDivisionError" in cluster.back_up(5)[0]
    cluster.meanwhile = bool
    jobs.renew(cluster.settings)
    assert cluster.back_up(5)[0] == ""
    # Nor is it unnoticed where no dump comes to its end, whatever ends it.
    cluster.back_up()
    assert "overdue" in cluster.back_up()[0]


def test_a_dump_that_a_rollout_ends_is_no_failure(cluster: Cluster) -> None:
    mark = cluster.home.with_suffix(".rollout")

    def rolled() -> None:
        mark.touch()
        os.utime(mark, (time.time() + 600,) * 2)
        raise Failure("GONE", "")

    cluster.meanwhile = rolled
    assert "starts again" in part("backup.jobs").renew(cluster.settings)["deferred"]
    assert "deferred" in part("backup.jobs").renew(cluster.settings) and cluster.dumps == 2
    mark.unlink()
    assert cluster.back_up(5)[0] == ""


@pytest.mark.parametrize("taken", [False, True])
def test_a_new_base_that_is_lost_to_a_kill_is_dumped_again(cluster: Cluster, taken: bool) -> None:
    """In the dump, and in the backup that takes it into the set, before the manifest names it."""
    folder = part("mongodb.backup").coming(cluster.home)
    if taken:
        name = part("backup.jobs").renew(cluster.settings)["base"]
        (folder / name).rename(cluster.home / name)
    else:
        cluster.meanwhile = lambda: (_item for _item in ()).throw(KeyboardInterrupt)
        with pytest.raises(KeyboardInterrupt):
            part("backup.jobs").renew(cluster.settings)
        cluster.meanwhile = bool
    assert len(cluster.back_up(5)[1]["bases"]) == 1
    part("backup.jobs").renew(cluster.settings)
    assert len(cluster.back_up(5)[1]["bases"]) == 2
    part("backup.jobs").renew(cluster.settings)
    assert not folder.exists()


def test_a_backup_has_a_new_base_at_once_where_the_last_one_leads_no_further(cluster: Cluster) -> None:
    cluster.renamed = cluster.now + 3
    manifest = cluster.back_up()[1]
    assert (cluster.dumps, len(manifest["bases"]), manifest["due"]) == (2, 2, False)


def test_a_span_of_time_that_no_backup_reaches_is_told(cluster: Cluster) -> None:
    """The next backup succeeds, so that nothing else would tell of it."""
    metrics, reached = cluster.settings.metrics / "backup.prom", cluster.now
    assert "backup_gap" not in metrics.read_text()
    cluster.begin = cluster.now + 1  # on all members
    problem, manifest = cluster.back_up()
    told = f'backup_gap_timestamp_seconds{{tier="mongodb"}} {cluster.now}\n'
    assert (problem, manifest["from"], told in metrics.read_text()) == ("", cluster.now + 1, True)
    said = " ".join(manifest["notes"])
    assert all(words in said for words in ("synchronised", "rolled back", "too small", part("backup_base.order").iso(reached)))
    assert (cluster.back_up(5)[1]["notes"], told in metrics.read_text()) == ([], True)


@pytest.mark.parametrize(("whole", "expected"), [(["fresh", "old"], "fresh"), (["old"], "old"), (["primary"], "primary"), ([], "fresh")])
def test_the_oplog_is_read_from_a_member_that_has_all_of_it(monkeypatch: pytest.MonkeyPatch, whole: list[str], expected: str) -> None:
    """The one that is least behind may just have been synchronised anew."""
    system = part("mongodb.backup")
    answers = {
        "replSetGetStatus": status(("primary", "PRIMARY", 0), ("old", "SECONDARY", 2), ("fresh", "SECONDARY", 1)),
        "replSetGetConfig": {"config": {"members": []}},
    }

    @contextlib.contextmanager
    def connect(_config: object, _ca_file: str, member: str = "") -> t.Iterator[t.Any]:
        if member:
            oplog = types.SimpleNamespace(find_one=lambda _query: {"ts": 1} if member in whole else None)
            yield {"local": {"oplog.rs": oplog}}
        else:
            yield types.SimpleNamespace(admin=types.SimpleNamespace(command=answers.get))

    monkeypatch.setattr(system, "connect", connect)
    assert (system.source({"max_lag": 60}, "", (10, 1)), system.source({"max_lag": 60}, "")) == (expected, "fresh")


def test_a_rename_during_a_dump_makes_it_unusable(cluster: Cluster) -> None:
    def rename() -> None:
        cluster.now = cluster.renamed = cluster.now + 1

    cluster.meanwhile = rename
    assert "renameCollection during the dump" in part("backup.jobs").renew(cluster.settings)["problem"]


def test_what_a_restore_has_added_to_the_set_is_offered_for_a_snapshot(cluster: Cluster) -> None:
    def rest() -> t.Any:
        return part("mongodb.backup").collect_rest({}, "", cluster.home, json.loads((cluster.home / "manifest.json").read_text()))

    assert rest() is None
    cluster.now += 9
    part("mongodb.backup").extend({}, "", cluster.home)
    assert rest()["to"] == cluster.now and code(lambda: part("mongodb.backup").check(cluster.home, rest())) == ""


def test_the_servers_time_does_not_depend_on_the_hosts_time_zone(monkeypatch):
    mongodb = part("mongodb.backup")
    admin = types.SimpleNamespace(command=lambda _name: {"localTime": datetime.datetime(1970, 1, 2)})
    monkeypatch.setattr(mongodb, "connect", lambda *_args: contextlib.nullcontext(types.SimpleNamespace(admin=admin)))
    with monkeypatch.context() as zone:
        zone.setenv("TZ", "BRT3")
        time.tzset()
        found = mongodb.clock({}, "")
    time.tzset()
    assert found == 86400
