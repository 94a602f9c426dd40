# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup program's decisions, by tables: what can be restored, which chain is whole, whom to read from, what may be removed."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import email.message
import importlib
import io
import json
import os
import pathlib
import subprocess
import sys
import time
import types
import typing as t
import urllib.error

import bson
import pytest
from bson.raw_bson import RawBSONDocument
from bson.timestamp import Timestamp

PROGRAM = pathlib.Path(__file__).resolve().parents[3] / "roles/backup/templates/files/usr/local/lib/platform"
NOW = 1797500000.0


def part(name: str) -> t.Any:
    """A module of the program, which is a package on the backup host."""
    if str(PROGRAM) not in sys.path:
        sys.path.append(str(PROGRAM))
    return importlib.import_module(f"platform_backup.{name}")


Failure = part("settings").Failure


def code(work: t.Callable[[], object]) -> str:
    """The word for what went wrong; nothing where all is well."""
    try:
        work()
    except Failure as exc:
        return str(exc.code)
    return ""


def snapshots(*spans: tuple[float, float]) -> list[t.Any]:
    return [part("repository").Snapshot(f"{begin}-{end}", NOW, begin, end) for begin, end in spans]


@pytest.mark.parametrize(
    ("spans", "moment", "expected"),
    [
        ([(10, 20), (10, 30), (40, 50)], None, "40-50"),
        ([(10, 20), (10, 30), (40, 50)], 15, "10-20"),  # the least to replay
        ([(10, 20), (10, 30), (40, 50)], 25, "10-30"),
        ([(10, 20), (10, 30), (40, 50)], 35, "OUT_OF_REACH"),  # between two bases
        ([(10, 20), (10, 30), (40, 50)], 51, "OUT_OF_REACH"),
        ([(10, 10), (20, 20)], 15, "OUT_OF_REACH"),
        ([], None, "NO_SNAPSHOT"),
    ],
)
def test_snapshot_for_a_moment(spans: list[tuple[float, float]], moment: float | None, expected: str) -> None:
    try:
        found = part("repository").choose(snapshots(*spans), moment).id
    except Failure as exc:
        found = exc.code
    assert found == expected


@pytest.mark.parametrize(
    ("exit_code", "said", "expected"),
    [
        (12, "Fatal: wrong password or no key found", "WRONG_KEY"),
        (10, "Fatal: repository does not exist", "NO_REPOSITORY"),
        (11, "unable to create lock in backend: repository is already locked", "LOCKED"),
        (1, "Save(<data/1234>) returned error: server response unexpected: 507 Insufficient Storage", "FULL"),
        (1, "write /srv/x: no space left on device", "FULL"),
        (1, "ciphertext verification failed", "DAMAGED"),
        (1, "Load(<data/1234>, 0, 0) returned error, retrying after 1s: read /srv/x: input/output error", "DAMAGED"),
        (1, "dial tcp 192.0.2.1:8440: connect: connection refused", "GONE"),
        (1, "dial tcp 192.0.2.1:8440: connect: connection refused\nIs there a repository at the following location?\nrest:https://x", "GONE"),
        (1, "The specified bucket does not exist\nIs there a repository at the following location?\ns3:https://x", "NO_REPOSITORY"),
        (1, "something new", "FAILED"),
    ],
)
def test_name_of_a_failure(exit_code: int, said: str, expected: str) -> None:
    assert part("repository").name_of(exit_code, said, "the repository").code == expected


@pytest.mark.parametrize(("own", "lives"), [(False, False), (False, True), (True, False)])
def test_the_lock_of_a_killed_process_keeps_nobody_out(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, own: bool, lives: bool) -> None:
    """restic would wait for it as for any other. The server's user, as whom old snapshots are removed, takes those of root for dead."""
    program, log, lock = tmp_path / "restic", tmp_path / "log", tmp_path / "lock"
    program.write_text(f'#!/bin/sh\necho "$*" >>{log}\ncase "$*" in unlock) {"true" if lives else f"rm {lock}"} ;; *) test ! -e {lock} || exit 11 ;; esac\n')
    program.chmod(0o755)
    lock.touch()
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    if own:
        (tmp_path / "redis").mkdir()
    repository = part("repository").Repository(settings_in(tmp_path), "redis", str(tmp_path) if own else "rest:https://192.0.2.7:8440/backup")
    assert code(lambda: repository.restic("snapshots")) == ("LOCKED" if own or lives else "")
    waits = "--retry-lock=10m snapshots"
    assert log.read_text().splitlines() == ([f"{waits} --no-cache"] if own else ["snapshots", "unlock", waits])


def test_snapshot_for_a_moment_where_nothing_is_replayed() -> None:
    """The last one before."""
    choose = part("repository").choose
    assert choose(snapshots((10, 10), (20, 20), (30, 30)), 25, replays=False).id == "20-20"
    assert code(lambda: choose(snapshots((10, 10)), 5, replays=False)) == "OUT_OF_REACH"


def test_of_equal_snapshots_the_first_is_taken() -> None:
    """It is this host's own."""
    first, second = snapshots((10, 20), (10, 20))
    for moment, replays in ((None, True), (15, True), (25, False)):
        assert part("repository").choose([first, second], moment, replays) is first


def test_a_damaged_copy_is_told_of_and_the_next_one_taken(tmp_path: pathlib.Path) -> None:
    class Copy:
        def __init__(self, word: str) -> None:
            self.word = word

        def restore(self, _snapshot: object, target: pathlib.Path) -> None:
            (target / self.word).touch()
            if self.word != "whole":
                raise Failure(self.word, "")

    restore, (one,) = part("restore"), snapshots((10, 20))
    found, problems = restore.fetch([(Copy("DAMAGED"), one), (Copy("whole"), one), (Copy("GONE"), one)], tmp_path / "set")
    assert (found, [path.name for path in (tmp_path / "set").iterdir()]) == (one, ["whole"])
    assert len(problems) == 1 and "DAMAGED" in problems[0]
    assert code(lambda: restore.fetch([(Copy("DAMAGED"), one), (Copy("GONE"), one)], tmp_path / "set")) == "GONE"


def test_each_repository_has_its_month() -> None:
    first = {part("restore").in_turn(["own", "second", "s3"], datetime.date(2026, month, 1))[0] for month in (11, 12)}
    assert len(first) == 2
    assert part("restore").in_turn(["own", "second"], datetime.date(2026, 12, 1)) == ["own", "second"]
    assert part("restore").in_turn(["own"], datetime.date(2027, 1, 1)) == ["own"]


def test_a_snapshot_that_leads_elsewhere_is_refused(tmp_path: pathlib.Path) -> None:
    """Root reads and writes what it holds: a link would have him write to any file of the backup host."""

    class Forged:
        def restore(self, _snapshot: object, target: pathlib.Path) -> None:
            (target / "dump").mkdir()
            (target / "dump/replay.bson").symlink_to(tmp_path / "authorized_keys")

    assert code(lambda: part("restore").fetch([(Forged(), snapshots((10, 20))[0])], tmp_path / "set")) == "FORGED"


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
    assert code(lambda: part("mongodb").check(*chain)) == ""


@pytest.mark.parametrize("gone", [0, 1])
def test_a_missing_slice_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]], gone: int) -> None:
    home, manifest = chain
    (home / manifest["slices"][gone]["file"]).unlink()
    assert code(lambda: part("mongodb").check(home, manifest)) == "SLICE_MISSING"


def test_a_hole_in_the_manifest_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]]) -> None:
    home, manifest = chain
    del manifest["slices"][0]
    assert code(lambda: part("mongodb").check(home, manifest)) == "SLICE_MISSING"


@pytest.mark.parametrize("name", ["base-1/a/b.bson", "slices/20.bson"])
@pytest.mark.parametrize("cut", [1, 30])
def test_a_truncated_file_is_named(chain: tuple[pathlib.Path, dict[str, t.Any]], name: str, cut: int) -> None:
    home, manifest = chain
    (home / name).write_bytes((home / name).read_bytes()[:-cut])
    assert code(lambda: part("mongodb").check(home, manifest)) == "TRUNCATED"


def test_a_slice_that_changed_on_the_disk_is_named(tmp_path: pathlib.Path) -> None:
    """restic would take it for what it has to keep, as soon as the set was copied to another disk."""
    oplog = types.SimpleNamespace(find=lambda *_given, **_options: (RawBSONDocument(entry(second)) for second in (10, 11, 12)))
    member = {"local": types.SimpleNamespace(get_collection=lambda *_given, **_options: oplog)}
    manifest = {"bases": [{"to": [10, 1], "counts": {}}], "slices": part("mongodb").new_slice(member, tmp_path, (10, 1), (12, 1))}
    assert code(lambda: part("mongodb").check(tmp_path, manifest)) == ""
    path = tmp_path / manifest["slices"][0]["file"]
    path.write_bytes(path.read_bytes().replace(b"a.b", b"a.c", 1))
    assert code(lambda: part("mongodb").check(tmp_path, manifest)) == "TRUNCATED"


def test_a_slice_with_another_feature_compatibility_version_asks_for_a_new_base(tmp_path: pathlib.Path) -> None:
    raised = bson.encode({"ts": Timestamp(12, 1), "op": "u", "ns": "admin.system.version", "o": {"$v": 2}, "o2": {"_id": "featureCompatibilityVersion"}})
    oplog = types.SimpleNamespace(find=lambda *_given, **_options: (RawBSONDocument(each) for each in (entry(10), entry(11), raised)))
    member = {"local": types.SimpleNamespace(get_collection=lambda *_given, **_options: oplog)}
    slices = part("mongodb").new_slice(member, tmp_path, (10, 1), (12, 1))
    assert part("mongodb").is_due([{"to": [10, 1]}], slices, 24, 13)


@pytest.mark.parametrize(("moment", "base", "slices"), [(None, "second", 1), (25, "second", 1), (20, "first", 3), (15, "first", 3)])
def test_what_is_restored_for_a_moment(moment: float | None, base: str, slices: int) -> None:
    """The newest base before it, and what came after that base."""
    pieces = [{"after": [after, 1], "to": [after + 5, 1]} for after in (10, 15, 20)]
    manifest = {"bases": [{"name": "first", "to": [10, 1]}, {"name": "second", "to": [20, 1]}], "slices": pieces}
    found = part("mongodb").parts(manifest, moment)
    assert (found[0]["name"], len(found[1])) == (base, slices)


@pytest.mark.parametrize(
    ("age", "breaking", "version", "expected"),
    [(100, "", "8.0.1", False), (90000, "", "8.0.1", True), (100, "renameCollection", "8.0.1", True), (100, "", "8.0.2", True)],
)
def test_when_a_new_base_is_due(age: int, breaking: str, version: str, expected: bool) -> None:
    bases, slices = [{"to": [int(NOW) - age, 1], "version": "8.0.1"}], [{"to": [int(NOW) - 5, 1], "breaking": breaking}]
    assert part("mongodb").is_due(bases, slices, 24, NOW, version) is expected


def test_the_newest_backup_is_known_only_where_all_repositories_answer(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore = part("restore")

    class Repository:
        def __init__(self, _settings: object, _tier: str, path: str) -> None:
            self.path = path

        def snapshots(self) -> list[t.Any]:
            if self.path in ("GONE", "NO_REPOSITORY"):
                raise Failure(self.path, "It says nothing.")
            return snapshots((10, 20))

    monkeypatch.setattr(restore, "Repository", Repository)
    for other, strict, expected in (("GONE", True, "UNSURE"), ("GONE", False, ""), ("NO_REPOSITORY", True, "")):
        settings = settings_in(tmp_path, repositories=("here", other))
        assert code(lambda settings=settings, strict=strict: restore.find(settings, "mongodb", None, strict)) == expected


@pytest.mark.parametrize(("other", "expected"), [((2, 4), ["own3", "other4"]), ((2, 4, 6), ["other6"])])
def test_of_backups_that_end_at_the_same_second_the_last_is_taken(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, other: tuple[int, ...], expected: list[str]
) -> None:
    """So they do after MongoDB's clock was ahead. This host's own repository may lack the last one."""
    restore, made = part("restore"), {"own": (1, 3), "other": other}

    class Repository:
        def __init__(self, _settings: object, _tier: str, path: str) -> None:
            self.path = path

        def snapshots(self) -> list[t.Any]:
            return [part("repository").Snapshot(f"{self.path}{when}", NOW + when, 10, 20) for when in made[self.path]]

    monkeypatch.setattr(restore, "Repository", Repository)
    for moment in (None, 15):
        found = restore.find(settings_in(tmp_path, repositories=tuple(made)), "mongodb", moment)
        assert [snapshot.id for _repository, snapshot in found] == expected


def test_a_restore_that_was_interrupted_is_repeated_from_the_same_backup(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The newest one may by then be a copy of what was half replaced."""
    restore, asked, brought = part("restore"), [], []

    def find(_settings: object, _tier: str, moment: float | None, all_answer: bool) -> t.Any:
        asked.append((moment, all_answer))
        return [(None, snapshots((10, 20 if moment is None else moment))[0])]

    def bring(*_given: object) -> None:
        brought.append(None)
        if len(brought) == 1:
            raise KeyboardInterrupt

    monkeypatch.setattr(restore, "find", find)
    monkeypatch.setitem(restore.SYSTEMS, "minio", types.SimpleNamespace(bring=bring))
    bring_back = restore.bring_back
    monkeypatch.setattr(restore, "bring_back", lambda *given: bring_back(*given)._replace(report={"moment": NOW, "wrong": [], "phases": {}}))
    settings = settings_in(tmp_path, tiers={"minio": {}})

    def again() -> None:
        restore.into_place(settings, ["minio"], None, {"minio": {}}, "", False)

    with pytest.raises(KeyboardInterrupt):
        again()
    again()
    again()
    assert asked == [(None, True), (20, False), (None, True)]


@pytest.fixture
def placed(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> t.Callable[..., list[str]]:
    """What a restore into place does with MinIO and Redis, in order; whose snapshots all end at 20."""
    restore, done = part("restore"), []

    def find(_settings: object, tier: str, moment: float | None, all_answer: bool) -> t.Any:
        done.append(f"find {tier} {moment or 'newest'}")
        return [(None, snapshots((10, 20))[0])]

    def back_up(_settings: object, tier: str) -> t.Any:
        done.append(f"back up {tier}")
        return {"kept": 1}

    monkeypatch.setattr(restore, "find", find)
    monkeypatch.setattr(restore, "back_up", back_up)
    monkeypatch.setattr(restore, "bring_back", lambda *_given: restore.Restored(tmp_path, None, {"moment": NOW, "wrong": [], "phases": {}}))
    for tier in ("minio", "redis"):
        monkeypatch.setitem(restore.SYSTEMS, tier, types.SimpleNamespace(bring=lambda *_given, tier=tier: done.append(f"bring {tier}")))

    def place(tiers: list[str], moment: float | None = None, only: str = "", safety: bool = False, recovers: bool = False) -> list[str]:
        done.clear()
        restore.into_place(settings_in(tmp_path, tiers={"minio": {}, "redis": {}}), tiers, moment, {"minio": {}, "redis": {}}, only, safety, recovers)
        return list(done)

    return place


def test_a_recovery_that_is_repeated_leaves_alone_what_is_back(tmp_path: pathlib.Path, placed: t.Callable[..., list[str]]) -> None:
    """People have written since, which is backed up again. What is still empty is not."""
    file, settings = tmp_path / "recovery.json", settings_in(tmp_path, tiers={"minio": {}, "redis": {}})
    (tmp_path / "sets").mkdir()
    file.write_text('{"minio": null, "redis": null}')
    assert placed(["minio"], recovers=True) == ["find minio newest", "bring minio"]
    assert "disaster_recovery.yml" in part("jobs").back_up(settings, "redis", defers=True)["deferred"]
    assert part("jobs").deferred(settings, "minio") == ""
    assert placed(["minio", "redis"], recovers=True) == ["find redis newest", "bring redis"]
    assert placed(["minio", "redis"], 15, recovers=True) == []
    assert None not in json.loads(file.read_text()).values()
    # Whoever wants it by hand has it all the same.
    assert placed(["redis"]) == ["find redis newest", "bring redis"]


def test_what_a_recovery_has_brought_back_is_restored_from_its_newest_backup(
    tmp_path: pathlib.Path, placed: t.Callable[..., list[str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Also within a day, and while another system still waits: there are backups of it again."""

    def fail(*_given: object) -> None:
        raise Failure("FAILED", "It does not answer.")

    with monkeypatch.context() as patched:
        patched.setitem(part("restore").SYSTEMS, "redis", types.SimpleNamespace(bring=fail))
        assert code(lambda: placed(["minio", "redis"], recovers=True)) == "FAILED"
    assert placed(["minio"]) == ["find minio newest", "bring minio"]
    assert placed(["redis"]) == ["find redis 20", "bring redis"]


def test_a_recovery_whose_end_failed_is_forgotten_once_backups_go_on(tmp_path: pathlib.Path) -> None:
    """It would take the platform for restored after the next loss."""
    file, old = tmp_path / "recovery.json", time.time() - 90000
    for back, stays in (({"minio": old, "redis": None}, True), ({"minio": old, "redis": time.time()}, True), ({"minio": old, "redis": old}, False)):
        file.write_text(json.dumps(back))
        part("restore").tidy(settings_in(tmp_path))
        assert file.exists() == stays


def test_the_graph_is_backed_up_once_the_documents_are_back(tmp_path: pathlib.Path) -> None:
    (tmp_path / "recovery.json").write_text('{"mongodb": null, "redis": 1}')
    put_off = {tier: bool(part("jobs").deferred(settings_in(tmp_path), tier)) for tier in ("mongodb", "neo4j", "redis", "minio")}
    assert put_off == {"mongodb": True, "neo4j": True, "redis": False, "minio": False}


def test_a_copy_of_what_is_replaced_may_reach_to_the_moment_that_was_named(placed: t.Callable[..., list[str]]) -> None:
    assert placed(["redis"], 15, safety=True) == ["back up redis", "find redis 15", "bring redis"]


def test_an_abandoned_restore_of_something_else_leads_no_other_one(tmp_path: pathlib.Path, placed: t.Callable[..., list[str]]) -> None:
    for only, named in (("a:*", False), ("", True)):
        (tmp_path / "restoring.json").write_text(json.dumps({"redis": {"moment": 20, "time": time.time(), "only": only, "named": named}}))
        assert code(lambda: placed(["redis"])) == "UNSURE"
        assert placed(["redis"], 15) == ["find redis 15", "bring redis"]


def test_a_bucket_that_is_younger_than_the_backup_is_left_as_it_is(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    system, synced = part("minio"), []
    for name in ("old", "ledger"):
        (tmp_path / name).mkdir()
    monkeypatch.setattr(system, "reach", lambda config, _ca_file: (config, NOW))
    monkeypatch.setattr(system, "rclone", lambda _config, _ca_file, _verb, _source, target, *_options: synced.append(target))

    def bring(only: str) -> None:
        system.bring({"buckets": ["old", "young"], "ledger": "ledger"}, "", tmp_path, None, {}, only)

    bring("")
    # In a new MinIO a drill would miss the ledger's entries.
    assert synced == ["p:old", "p:ledger"]
    assert code(lambda: bring("young")) == "NOT_THERE"


def test_a_file_of_a_dump_has_the_name_of_its_collection(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a").mkdir()
    (tmp_path / "a" / "lo%24hash.metadata.json").write_text('{"collectionName": "long"}')
    assert [part("mongodb").namespace(tmp_path, path) for path in ("a/c+d", "a/system.buckets.b", "a/lo%24hash")] == ["a.c d", "a.b", "a.long"]


def test_documents_that_mongorestore_did_not_see_are_named() -> None:
    said = "finished restoring a.b (3 documents, 0 failures)\n2026 finished restoring a.c d (1 document, 1 failure)\n"
    assert part("mongodb").uncounted({"a.b": 3, "a.c d": 2, "admin.system.users": 9}, said) == []
    assert part("mongodb").uncounted({"a.b": 4, "a.e": 1}, said) == ["a.b: 3 of 4 documents were restored", "a.e: 0 of 1 documents were restored"]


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
        found = part("mongodb").rank(status(*members), hidden, 60)
    except Failure as exc:
        found = exc.code
    assert found == expected


@pytest.mark.parametrize(
    ("replicas", "expected"),
    [
        ({"b": ("up", 100), "c": ("up", 120)}, "c"),  # the master had 110 when it was asked
        ({"b": ("down", 0), "c": ("up", 110)}, "c"),
        ({"b": ("down", 0)}, "BEHIND"),  # the master has to give it all its data
        ({}, "a"),
        ({"b": ("up", 100), "c": ("down", 120)}, "BEHIND"),
    ],
)
def test_whom_the_queue_is_read_from(monkeypatch: pytest.MonkeyPatch, replicas: dict[str, tuple[str, int]], expected: str) -> None:
    class Member:
        def __init__(self, name: str) -> None:
            self.name = name

        def info(self, _section: str) -> dict[str, t.Any]:
            if self.name == "a":
                return {"master_repl_offset": 110}
            return {"master_link_status": replicas[self.name][0], "slave_repl_offset": replicas[self.name][1]}

    redis = part("redis")
    monkeypatch.setattr(redis, "PATIENCE", 0)
    monkeypatch.setattr(redis, "members", lambda *_arguments: (("a", 1), [(name, 1) for name in replicas]))
    monkeypatch.setattr(redis, "connect", lambda _config, _ca_file, address: Member(address[0]))
    try:
        found = redis.source({}, "")[0]
    except Failure as exc:
        found = exc.code
    assert found == expected


@pytest.mark.parametrize(("able", "expected"), [({"a", "b"}, ""), ({"b"}, ""), (set(), "GONE")])
def test_buckets_are_read_where_all_drives_can_be_read(monkeypatch: pytest.MonkeyPatch, able: set[str], expected: str) -> None:
    """What a listing lacks would be taken for deleted."""

    class Answer(io.BytesIO):
        headers: t.ClassVar = {"Date": "Thu, 17 Dec 2026 14:30:00 GMT"}

    def ask(url: str, **_options: object) -> Answer:
        host, _, path = url.removeprefix("https://").partition("/")
        if path == "minio/health/cluster/read" and host not in able:
            raise urllib.error.HTTPError(url, 503, "Service Unavailable", email.message.Message(), None)
        return Answer()

    minio, found = part("minio"), []
    monkeypatch.setattr(minio.urllib.request, "urlopen", ask)
    monkeypatch.setattr(minio.ssl, "create_default_context", lambda **_options: None)
    assert code(lambda: found.append(minio.reach({"members": ["a", "b"]}, "")[0]["endpoint"])) == expected
    assert {endpoint.removeprefix("https://") for endpoint in found} <= able


@pytest.mark.parametrize(
    ("times", "removed", "expected"),
    [
        ([NOW - 60 * n for n in range(100)], 40, ""),
        ([NOW - 60 * n for n in range(100)], 61, "TOO_MANY"),
        ([NOW, NOW + 3600], 0, "FUTURE"),
        ([NOW, NOW - 5], 2, ""),
    ],
)
def test_what_may_be_removed(times: list[float], removed: int, expected: str) -> None:
    assert code(lambda: part("jobs").may_remove(times, removed, NOW)) == expected


@pytest.mark.parametrize(
    ("late", "expected"),
    # A backup of hours comes late, but not later than the one after it.
    [(0, ""), (3000, ""), (-4000, "FORGED"), (40000, ""), (90000, "FORGED")],
)
def test_a_snapshot_with_another_time_than_its_file_keeps_everything(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, late: float, expected: str
) -> None:
    """Whoever holds the backup host can add some, and retention would remove the true ones of these days."""
    jobs, asked, now = part("jobs"), [], time.time()
    folder = tmp_path / "repositories/backup/redis/snapshots"
    folder.mkdir(parents=True)
    found = [part("repository").Snapshot(name, now - 86400 * age, 0, 0) for age, name in enumerate(["newest", "doubtful", "oldest"])]
    for one in found:
        (folder / one.id).touch()
        os.utime(folder / one.id, (one.time + (late if one.id == "doubtful" else 0),) * 2)

    def restic(_repository: object, *arguments: str) -> str:
        asked.append(arguments)
        return json.dumps([{"keep": [], "remove": [{"id": "oldest"}]}]) if "--dry-run" in arguments else ""

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    monkeypatch.setattr(jobs.Repository, "snapshots", lambda _repository: found)
    try:
        jobs.prune(settings_in(tmp_path), "redis")
        said = ""
    except Failure as exc:
        said = str(exc)
    assert said.partition(":")[0] == expected
    # By its name: rules would be applied again to whatever somebody has added by then.
    assert ("doubtful" in said, ("forget", "--prune", "oldest") in asked) == (bool(expected), not expected)


def test_damage_is_told_of_until_all_was_read_and_is_whole(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each night reads another part, which is mostly whole."""
    jobs, damaged, read = part("jobs"), [True, True, False, False], []
    (tmp_path / "repositories/backup/redis/snapshots").mkdir(parents=True)

    def restic(_repository: object, verb: str, *options: str) -> str:
        if verb == "check":
            read.append(options[0])
            if damaged[len(read) - 1]:
                raise Failure("DAMAGED", "")
        return ""

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    monkeypatch.setattr(jobs.Repository, "snapshots", lambda _repository: [])
    told = []
    for _night in damaged:
        code(lambda: jobs.prune(settings_in(tmp_path), "redis"))
        told.append('backup_repository_damaged{tier="redis"} 1' in (tmp_path / "backup.prom").read_text())
    assert (told, read) == (damaged, ["--read-data-subset=5%", "--read-data", "--read-data", "--read-data-subset=5%"])


def test_a_lost_pack_that_ends_the_removal_is_damage(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    jobs = part("jobs")
    (tmp_path / "repositories/backup/redis/snapshots").mkdir(parents=True)

    def restic(_repository: object, verb: str, *_options: str) -> str:
        if verb == "forget":
            raise Failure("FAILED", "Fatal: packs from index missing in repo")
        if verb == "check":
            raise Failure("DAMAGED", "")
        return ""

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    monkeypatch.setattr(jobs.Repository, "snapshots", lambda _repository: [])
    monkeypatch.setattr(jobs.Repository, "outdated", lambda *_given: ["old"])
    assert code(lambda: jobs.prune(settings_in(tmp_path), "redis")) == "DAMAGED"
    assert 'backup_repository_damaged{tier="redis"} 1' in (tmp_path / "backup.prom").read_text()


def test_no_restore_waits_while_the_removal_of_old_snapshots_waits_for_a_backup(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    jobs, held, seen = part("jobs"), [], []
    (tmp_path / "repositories/backup/redis").mkdir(parents=True)

    @contextlib.contextmanager
    def locked(path: pathlib.Path) -> t.Iterator[None]:
        seen.append((path.name, "restore.lock" in held))
        held.append(path.name)
        yield
        held.remove(path.name)

    def restic(_repository: object, *_arguments: str) -> str:
        assert {"redis-base.lock", "restore.lock", "redis.lock"} <= set(held)
        raise Failure("GONE", "")

    monkeypatch.setattr(jobs, "locked", locked)
    monkeypatch.setattr(jobs.Repository, "restic", restic)
    assert code(lambda: jobs.prune(settings_in(tmp_path), "redis")) == "GONE"
    # A backup that takes hours has ended by the second time.
    assert [restores_wait for name, restores_wait in seen if name == "redis.lock"] == [False, True]


@pytest.mark.parametrize("forged", [False, True])
def test_snapshots_without_what_was_lost_are_no_forged_ones(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, forged: bool) -> None:
    """restic writes them anew with their old times. One that had a false time before does not become a true one by that."""
    jobs, now, folder = part("jobs"), time.time(), tmp_path / "repositories/backup/redis/snapshots"
    folder.mkdir(parents=True)
    found = {name: part("repository").Snapshot(name, now - 86400 * age, 0, 0) for age, name in enumerate(["newest", "broken", "oldest"], 1)}
    for one in found.values():
        (folder / one.id).touch()
        os.utime(folder / one.id, (now if forged and one.id == "broken" else one.time,) * 2)

    def restic(_repository: object, verb: str, *_options: str) -> str:
        if verb != "repair":
            return ""
        found["repaired"] = dataclasses.replace(found.pop("broken"), id="repaired")
        found["added"] = dataclasses.replace(found["oldest"], id="added")  # by somebody else, meanwhile
        (folder / "repaired").touch()
        (folder / "added").touch()
        return "snapshot broken of [/x]\nsaved new snapshot repair\nremoved old snapshot broken\n"

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    monkeypatch.setattr(jobs.Repository, "snapshots", lambda _repository: list(found.values()))
    monkeypatch.setattr(jobs.Repository, "outdated", lambda *_given: [])
    assert code(lambda: jobs.prune(settings_in(tmp_path), "redis", repair=True)) == "FORGED"
    assert ("repaired" in found) != forged
    if not forged:
        del found["added"]
        assert code(lambda: jobs.prune(settings_in(tmp_path), "redis")) == ""


def settings_in(home: pathlib.Path, **changes: t.Any) -> t.Any:
    values = {
        "platform": "p", "directory": home, "metrics": home, "ca_file": "/ca.crt", "repositories": (), "username": "backup", "password": "password",
        "key": "key", "keep": {"all_hours": 48, "hourly_days": 7, "daily_days": 30, "weekly_days": 90}, "tiers": {"redis": {}},
        "s3": {"AWS_ACCESS_KEY_ID": "who", "AWS_SECRET_ACCESS_KEY": "s3-secret"},
    }  # fmt: skip
    return part("settings").Settings(**{**values, **changes})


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
        (out / "oplog.bson").write_bytes(entry(self.now))

    def back_up(self, seconds: int = 60) -> t.Any:
        """Another backup, so many seconds later: what it says, and the set, in which nothing is missing."""
        self.now += seconds
        state, manifest = part("jobs").back_up(self.settings, "mongodb", defers=True), json.loads((self.home / "manifest.json").read_text())
        assert code(lambda: part("mongodb").check(self.home, manifest)) == ""
        assert (manifest["to"], len(list(self.home.glob("base-*")))) == (self.now, len(manifest["bases"]))
        return state["problem"], manifest


@pytest.fixture
def cluster(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """One that has a base, and where the next one is due."""
    found, system = Cluster(tmp_path), part("mongodb")
    monkeypatch.setattr(part("jobs"), "CLOCK", float("inf"))
    monkeypatch.setattr(system, "connect", lambda *_given: found)
    monkeypatch.setattr(system, "source", lambda *_given: "data1")
    monkeypatch.setattr(system, "committed", lambda _member: (found.now, 1))
    monkeypatch.setattr(system, "clock", lambda *_given: found.now)
    monkeypatch.setattr(system, "mark", lambda *_given: None)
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
    assert part("jobs").renew(cluster.settings)["problem"] == ""
    assert [(problem, len(manifest["bases"])) for problem, manifest in seen] == [("", 1)]
    ended = cluster.now
    assert "deferred" in part("jobs").renew(cluster.settings)  # nobody has taken it yet
    manifest = cluster.back_up(5)[1]
    assert f'backup_oplog_seconds{{tier="mongodb"}} {cluster.now - int(NOW)}\n' in (cluster.settings.metrics / "backup.prom").read_text()
    assert (cluster.dumps, manifest["due"], [base["to"][0] for base in manifest["bases"]]) == (2, False, [int(NOW) + 60, ended])
    for moment, expected in ((None, range(ended, cluster.now + 1)), (ended, range(int(NOW) + 60, cluster.now + 1))):
        part("mongodb").write_replay(cluster.home, *part("mongodb").parts(manifest, moment))
        assert [one["ts"].time for one in bson.decode_all((cluster.home / "replay.bson").read_bytes())] == list(expected)
    assert "deferred" in part("jobs").renew(cluster.settings)
    # The older base goes with the slices that only it needs.
    cluster.back_up()
    part("jobs").renew(cluster.settings)
    manifest = cluster.back_up()[1]
    assert (manifest["from"], manifest["slices"][0]["after"][0]) == (ended + 1, ended - 7)


def test_a_new_base_is_at_the_repositories_before_a_backup_holds_it(cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """Brought by a snapshot that is no backup: nobody restores it, and it keeps no true one from being kept."""
    jobs, found, judged, folder = part("jobs"), [], [], part("mongodb").coming(cluster.home)

    def restic(repository: t.Any, *arguments: str, directory: pathlib.Path | None = None) -> str:
        if arguments[0] == "backup":
            assert directory is not None and not part("mongodb").is_ready(folder)
            if "gone" in repository.where:
                raise Failure("GONE", "")
            found.append({"id": "ahead", "time": "2026-12-17T14:30:00Z", "hostname": arguments[-1], "holds": os.listdir(directory)})
        elif arguments[0] == "forget":
            judged.append({option.partition("=")[2] for option in arguments if option.startswith("--host=")})
            return ""
        return json.dumps(found)

    monkeypatch.setattr(jobs.Repository, "restic", restic)
    settings = dataclasses.replace(cluster.settings, repositories=("gone", "own"))
    name, own = jobs.renew(settings)["base"], jobs.Repository(settings, "mongodb", "own")
    assert ([one["holds"] for one in found], own.snapshots()) == ([[name]], [])
    found.append({"id": "true", "time": "2026-12-17T14:30:00Z", "hostname": "p", "tags": ["from=1", "to=2"]})
    assert [one.id for one in own.snapshots()] == ["true"]
    own.outdated("--keep-within=48h")
    assert judged == [{"ahead"}, {"p"}]


def test_a_base_of_the_release_before_is_renewed_after_an_upgrade_of_mongodb(cluster: Cluster) -> None:
    cluster.settings.tiers["mongodb"]["base_hours"] = 24
    manifest = cluster.back_up(5)[1]
    before = {**manifest, "version": "7.0.1", "bases": [{key: value for key, value in base.items() if key != "version"} for base in manifest["bases"]]}
    (cluster.home / "manifest.json").write_text(json.dumps(before))
    assert (manifest["due"], cluster.back_up(5)[1]["due"]) == (False, True)


def test_a_dump_that_fails_is_told_until_there_is_a_new_base(cluster: Cluster) -> None:
    jobs = part("jobs")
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
    assert "begins anew" in part("jobs").renew(cluster.settings)["deferred"]
    assert "deferred" in part("jobs").renew(cluster.settings) and cluster.dumps == 2
    mark.unlink()
    assert cluster.back_up(5)[0] == ""


@pytest.mark.parametrize("taken", [False, True])
def test_a_new_base_that_is_lost_to_a_kill_is_dumped_again(cluster: Cluster, taken: bool) -> None:
    """In the dump, and in the backup that takes it into the set, before the manifest names it."""
    folder = part("mongodb").coming(cluster.home)
    if taken:
        name = part("jobs").renew(cluster.settings)["base"]
        (folder / name).rename(cluster.home / name)
    else:
        cluster.meanwhile = lambda: (_ for _ in ()).throw(KeyboardInterrupt)
        with pytest.raises(KeyboardInterrupt):
            part("jobs").renew(cluster.settings)
        cluster.meanwhile = bool
    assert len(cluster.back_up(5)[1]["bases"]) == 1
    part("jobs").renew(cluster.settings)
    assert len(cluster.back_up(5)[1]["bases"]) == 2
    part("jobs").renew(cluster.settings)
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
    assert all(words in said for words in ("synchronised", "rolled back", "too small", part("repository").iso(reached)))
    assert (cluster.back_up(5)[1]["notes"], told in metrics.read_text()) == ([], True)


@pytest.mark.parametrize(("whole", "expected"), [(["fresh", "old"], "fresh"), (["old"], "old"), (["primary"], "primary"), ([], "fresh")])
def test_the_oplog_is_read_from_a_member_that_has_all_of_it(monkeypatch: pytest.MonkeyPatch, whole: list[str], expected: str) -> None:
    """The one that is least behind may just have been synchronised anew."""
    system = part("mongodb")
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


@pytest.mark.parametrize(("left", "defers", "made"), [(600, True, False), (-1, True, True), (None, True, True), (600, False, True)])
def test_a_backup_defers_to_a_rollout(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, left: int | None, defers: bool, made: bool) -> None:
    """As long as its mark holds, and not where a restore wants a copy of what it replaces."""
    asked: list[str] = []
    system = types.SimpleNamespace(tidy=lambda *_given: asked.append("redis"), clock=lambda *_given: 1 / 0)
    monkeypatch.setitem(part("jobs").SYSTEMS, "redis", system)
    (tmp_path / "sets").mkdir()
    if left is not None:
        mark = tmp_path / "sets" / "redis.rollout"
        mark.touch()
        os.utime(mark, (time.time() + left,) * 2)
    state = part("jobs").back_up(settings_in(tmp_path), "redis", defers)
    assert (bool(asked), "deferred" in state, bool(state["problem"])) == (made, not made, made)


def test_a_drill_waits_for_a_rollout(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore = part("restore")
    monkeypatch.setattr(restore, "rolled_until", lambda _settings, tier: NOW if tier == "redis" else 0)
    monkeypatch.setattr(restore, "time", types.SimpleNamespace(sleep=lambda _seconds: 1 / 0))
    with pytest.raises(ZeroDivisionError):
        restore.drill(settings_in(tmp_path), ["mongodb", "redis"], None)


def test_the_escrow_goes_to_every_repository_that_answers(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    jobs, taken = part("jobs"), []

    class Copy:
        def __init__(self, _settings: object, tier: str, path: str, key: str) -> None:
            self.where = f"{path}/{tier}:{key}"

        def add(self, home: pathlib.Path, _begin: float, _end: float) -> None:
            if "gone" in self.where:
                raise Failure("GONE", "")
            taken.append((self.where, home.name))

    monkeypatch.setattr(jobs, "Repository", Copy)
    settings = settings_in(tmp_path, repositories=("rest:own", "gone", "s3:other"))
    assert jobs.spread_escrow(settings) == [] and taken == []  # where nothing is in escrow
    (tmp_path / "escrow").mkdir()
    assert ["GONE" in problem for problem in jobs.spread_escrow(settings)] == [True]
    assert taken == [("rest:own/escrow:escrow", "escrow"), ("s3:other/escrow:escrow", "escrow")]


def test_each_place_learns_its_own_secrets_only(tmp_path: pathlib.Path) -> None:
    settings = settings_in(tmp_path)
    places = {"rest:https://192.0.2.7:8440/backup": ("password", "s3-secret"), "s3:https://s3.example.org/bucket": ("s3-secret", "password")}
    for path, (known, unknown) in places.items():
        repository = part("repository").Repository(settings, "redis", path)
        assert repository.where == f"{path}/redis"
        assert known in repository.environment.values() and unknown not in repository.environment.values()
    # Otherwise restic would believe the private CA alone.
    assert "RESTIC_CACERT" not in repository.environment


def test_ledger_tells_what_is_missing() -> None:
    ledger = part("ledger")
    signed = [ledger.sign("secret", number) for number in (7, 8, 10)]
    found = ledger.numbers("secret", [*signed, "9:0123", "nonsense", ledger.sign("other", 11)])
    assert found == [7, 8, 10]
    acknowledged = [[7, 420.0], [8, 480.0], [9, 540.0], [10, 600.0], [11, 660.0]]
    assert ledger.missing(acknowledged, found, 0, 660.0) == [9]
    assert ledger.missing(acknowledged, found, 0, 661.0) == [9, 11]
    assert "1 entries of the ledger are missing" in ledger.findings(acknowledged, found, 660.0)[0]


@pytest.mark.parametrize(("found", "silent"), [([], True), ([84], True), ([85], False)])
def test_a_ledger_that_nobody_writes_proves_nothing(found: list[int], silent: bool) -> None:
    assert bool(part("ledger").findings([], found, 6000.0)) is silent


@pytest.mark.parametrize(("stores", "minute"), [([[7, 8, 9], [7, 8, 10]], 480), ([[7], []], None), ([], None)])
def test_the_common_point_is_an_entry_that_all_stores_have(stores: list[list[int]], minute: int | None) -> None:
    ledger = part("ledger")
    assert ledger.shared("secret", [[ledger.sign("secret", number) for number in store] for store in stores]) == minute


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
    assert part("neo4j").content(changes(*words)) == (insights, [(*link, "cites") for link in links])


@pytest.mark.parametrize("missing", [0, 1])
def test_a_missing_record_of_the_outbox_is_named(missing: int) -> None:
    records = changes("+a", "+b", "+ab")
    del records[missing]
    assert code(lambda: part("neo4j").content(records)) == "GAP"


def test_an_enterprise_graph_is_named_as_not_proven(tmp_path: pathlib.Path) -> None:
    restore = part("restore")
    found = {"moment": NOW, "phases": {"load": 2.5}, "seconds": 2.5, "bytes": 1, "wrong": [], "lost": []}
    tiers = {"neo4j": {"edition": "enterprise", "image": ""}, "api": {"image": ""}}
    settings = settings_in(tmp_path, tiers=tiers)
    assert restore.build_graph(settings, {"mongodb": restore.Restored(tmp_path, None, found)}, None) == part("neo4j").Graph()
    assert found["wrong"] == []
    assert "the graph is not proven" in part("report").markdown({"time": NOW, "seconds": 3.0, "systems": {"mongodb": found}, "wrong": []})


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
    monkeypatch.setattr(part("neo4j_enterprise"), "admin", found)
    monkeypatch.setattr(part("neo4j_enterprise"), "listens", lambda address: address != "gone:6362")
    return found


def collected(home: pathlib.Path, previous: dict[str, t.Any] | None, now: float) -> dict[str, t.Any]:
    """A run as jobs.back_up() makes it."""
    system, config = part("neo4j_enterprise"), {"members": ["gone:6362", "data1:6362"], "base_hours": 24}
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
    system, found = part("neo4j_enterprise"), collected(tmp_path, None, NOW)
    (tmp_path / found["databases"]["system"]["last"]).write_text("")
    assert code(lambda: system.check(tmp_path, found)) == "TRUNCATED"
    collected(tmp_path, found, NOW + 900)
    assert vendor.kinds == ["FULL", "FULL"]


def test_databases_that_were_not_backed_up_are_named(tmp_path: pathlib.Path, vendor: Vendor) -> None:
    system = part("neo4j_enterprise")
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
    jobs, entered = part("jobs"), []
    settings = settings_in(tmp_path, tiers={"neo4j": {"edition": edition}, "mongodb": {}, "api": {}})
    monkeypatch.setattr(jobs.mongodb, "enter", lambda *_arguments: entered.append("mongodb"))
    assert (jobs.backed_up(settings), jobs.enter(settings), entered) == (expected, {}, ["mongodb"])
    assert code(lambda: part("restore").into_place(settings, ["mongodb", "neo4j"], None, {}, "", True)) == "FOLLOWS"


def test_a_drill_restores_a_graph_that_is_no_newer_than_its_outbox(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore, asked = part("restore"), {}
    monkeypatch.setattr(restore, "find", lambda _settings, tier, moment: asked.update({tier: moment}) or [()])
    monkeypatch.setattr(restore, "build_graph", lambda *_arguments: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        restore.drill(platform(tmp_path), ["mongodb", "minio", "neo4j"], None)
    assert asked == {"mongodb": None, "minio": None, "neo4j": NOW}
    assert engine.containers == {}


def test_a_drill_without_a_copy_to_damage_or_an_api_has_failed(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """And says so: the result of the month before would stand."""
    restore = part("restore")

    class Silent:
        def __init__(self, *_given: object, **_options: object) -> None: ...

        def snapshots(self) -> t.Any:
            raise Failure("GONE", "It says nothing.")

    def run(*arguments: str, **_options: object) -> str:
        if "no-such-image" in arguments:
            raise Failure("FAILED", "There is no such image.")
        return engine(*arguments)

    found = {"moment": NOW, "newest": NOW, "phases": {}, "seconds": 1, "wrong": [], "lost": []}
    monkeypatch.setattr(part("containers"), "docker", run)
    monkeypatch.setattr(restore, "Repository", Silent)
    monkeypatch.setattr(restore, "find", lambda *_given: [()])
    monkeypatch.setattr(restore, "bring_back", lambda *_given: restore.Restored(tmp_path, part("containers").Revived("", [], []), dict(found)))
    (tmp_path / "sets").mkdir()
    (tmp_path / "sets/minio.drill.json").write_text('{"drill_result": 1}')
    settings = settings_in(tmp_path, repositories=("own",), tiers={"minio": {}, "api": {"image": "no-such-image"}})
    wrong = " ".join(restore.drill(settings, ["minio"], None)["wrong"])
    assert "GONE" in wrong and "There is no such image" in wrong
    assert 'restore_drill_last_result{tier="minio"} 0' in (tmp_path / "backup.prom").read_text()


def test_report_says_how_far_the_graph_reaches(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore, graph = part("restore"), part("neo4j").Graph(newest=7)
    found = {"moment": NOW, "phases": {}, "seconds": 2.5, "bytes": 1, "wrong": [], "lost": []}
    settings = part("settings").Settings("p", tmp_path, tmp_path, "", (), "", "", "", {}, {}, {"neo4j": {"edition": "community"}, "api": {"image": ""}})
    monkeypatch.setattr(restore.neo4j, "revive", lambda *_arguments: graph)
    assert restore.build_graph(settings, {"mongodb": restore.Restored(tmp_path, part("containers").Revived("", [], []), found)}, None) is graph
    report = part("report").markdown({"time": NOW, "seconds": 3.0, "systems": {"mongodb": found}, "wrong": []})
    assert "| as written down; the graph reaches as far, with all 7 changes |" in report


def test_report_of_a_drill(tmp_path: pathlib.Path) -> None:
    good = {"moment": NOW, "phases": {"fetch": 1.0, "load": 2.5}, "seconds": 3.5, "bytes": 5 << 20, "wrong": [], "lost": []}
    for number, wrong in enumerate([[], ["a.b has 1 documents,\n2 were <dumped>"]]):
        report = {"time": NOW + number, "seconds": 4.0 + number, "systems": {"mongodb": {**good, "wrong": wrong}}, "wrong": wrong}
        part("report").publish(tmp_path, report)
    assert "| a.b has 1 documents, 2 were <dumped> |" in (tmp_path / "latest.md").read_text()
    page = (tmp_path / "index.html").read_text()
    assert "2 were &lt;dumped&gt;" in page and "in 2 drills" in page and "http" not in page


class Engine:
    """The container engine, as far as throw-away servers ask for it: containers by name with their network, and networks."""

    def __init__(self) -> None:
        self.containers: dict[str, str] = {}
        self.networks: set[str] = set()

    def __call__(self, *arguments: str, **_options: object) -> str:
        given = dict(argument.partition("=")[::2] for argument in arguments if argument.startswith("--") and not argument.startswith("--filter"))
        filtered = next((argument.split("=")[-1].strip("^$") for argument in arguments if argument.startswith("--filter")), "")
        match arguments[:2]:
            case ("network", "create"):
                self.networks.add(arguments[-1])
            case ("network", "ls"):
                return "\n".join(self.networks & {filtered})
            case ("network", "rm"):
                assert arguments[-1] not in self.containers.values()
                self.networks.remove(arguments[-1])
            case ("ps", _):
                return "\n".join(name for name, network in self.containers.items() if network == filtered)
            case ("rm", _):
                self.containers = {name: network for name, network in self.containers.items() if name not in arguments}
            case ("run", _):
                self.containers[given["--name"]] = given["--network"]
            case ("inspect", name):
                return json.dumps([{"NetworkSettings": {"Networks": {self.containers[name]: {"IPAddress": "192.0.2.9"}}}}])
        return ""


@pytest.fixture
def engine(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> Engine:
    """An engine, and a restore of one server a system; that of Redis cannot be read."""
    found, restore = Engine(), part("restore")

    def bring_back(_settings: object, tier: str, _copies: object, _moment: object, scratch: t.Any) -> t.Any:
        address = scratch.start(tier, "image")
        if tier == "redis":
            raise Failure("TRUNCATED", "")
        return restore.Restored(tmp_path, part("containers").Revived(address, [], []), {"moment": NOW, "wrong": []})

    monkeypatch.setattr(part("containers"), "docker", found)
    monkeypatch.setattr(restore, "bring_back", bring_back)
    monkeypatch.setattr(restore, "find", lambda *_arguments: [])
    monkeypatch.setattr(restore, "KEY", tmp_path / "key")
    monkeypatch.setattr(restore.subprocess, "run", lambda command, **_options: subprocess.CompletedProcess(command, 0, "", ""))
    return found


def platform(directory: pathlib.Path) -> t.Any:
    return part("settings").Settings("p", directory, directory, "", (), "", "", "", {}, {}, {})


def test_servers_restored_beside_stay_until_they_are_ended_whatever_a_drill_does(engine: Engine, tmp_path: pathlib.Path) -> None:
    restore, scratch = part("restore"), part("containers").Scratch
    answer = restore.beside(platform(tmp_path), ["mongodb", "minio"], None, 8)
    stay = dict(engine.containers)
    assert len(stay) == 2 and "192.0.2.9" in answer["minio"]["reached"]
    assert (tmp_path / "key").read_text() not in json.dumps(answer)
    with scratch(tmp_path / "another") as drill:
        drill.start("mongodb", "image")
        assert len(engine.containers) == 3
    assert engine.containers == stay
    restore.end(platform(tmp_path))
    assert (engine.containers, engine.networks, (tmp_path / "key").exists()) == ({}, set(), False)


@pytest.mark.parametrize(
    ("tier", "asks"), [("mongodb", "--keyFile=/key"), ("minio", "--env=MINIO_ROOT_PASSWORD_FILE=/key"), ("redis", "redis-server image /set/redis.conf")]
)
def test_a_restored_server_asks_for_a_password_from_its_start(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, tier: str, asks: str) -> None:
    """Any account of the backup host reaches it, and can read commands."""
    containers, commands = part("containers"), []

    def run(*arguments: str, **_options: object) -> str:
        commands.append(" ".join(arguments))
        if arguments[0] == "run":
            raise Failure("FAILED", "It is enough to have seen this.")
        return ""

    monkeypatch.setattr(containers, "docker", run)
    monkeypatch.setattr(part("redis"), "examine", lambda *_given: 0)
    key = tmp_path / "key"
    with containers.Scratch(key) as scratch:
        assert code(lambda: part(tier).revive(scratch, {"image": "image"}, tmp_path, {}, None)) == "FAILED"
        assert asks in commands[-1] and f"--volume={key}:/key:ro" in commands[-1]
        assert scratch.password not in " ".join(commands)
        assert (key.read_text(), key.stat().st_mode & 0o077) == (scratch.password, 0)
        if tier == "redis":
            assert (tmp_path / "redis.conf").read_text() == f"requirepass {scratch.password}\n"
    assert not key.exists()


def test_nothing_stays_of_a_restore_beside_that_failed(engine: Engine, tmp_path: pathlib.Path) -> None:
    assert code(lambda: part("restore").beside(platform(tmp_path), ["minio", "redis"], None, 8)) == "TRUNCATED"
    assert (engine.containers, engine.networks) == ({}, set())


def test_nothing_is_restored_beside_that_no_timer_would_end(engine: Engine, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    restore = part("restore")
    monkeypatch.setattr(restore.subprocess, "run", lambda command, **_options: subprocess.CompletedProcess(command, 1, "", "no bus"))
    assert code(lambda: restore.beside(platform(tmp_path), ["minio"], None, 8)) == "FAILED"
    assert engine.containers == {}
