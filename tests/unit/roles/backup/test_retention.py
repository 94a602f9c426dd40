# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshots may be removed."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import time
import typing as t

import pytest
from backup_program import Failure, code, part, settings_in

AGES = {"newest": 0, "doubtful": 1, "older": 2.5, "oldest": 200}


@pytest.mark.parametrize(
    ("late", "expected"),
    # A backup of hours comes late, but not later than the one after it.
    [(0, ""), (3000, ""), (40000, ""), (90000, "FORGED")],
)
def test_a_snapshot_with_another_time_than_its_file_keeps_everything(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, late: float, expected: str
) -> None:
    """Whoever holds the backup host can add some, and retention would remove the true ones of these days."""
    retention, asked, now = part("backup.retention"), [], time.time()
    folder = tmp_path / "repositories/backup/redis/snapshots"
    folder.mkdir(parents=True)
    found = [part("backup_base.order").Snapshot(name, now - 86400 * age, 0, 0) for name, age in AGES.items()]
    for one in found:
        (folder / one.id).touch()
        os.utime(folder / one.id, (one.time + (late if one.id == "doubtful" else 0),) * 2)

    def restic(_repository: object, *arguments: str) -> str:
        asked.append(arguments)
        return ""

    monkeypatch.setattr(retention.Repository, "restic", restic)
    monkeypatch.setattr(retention.Repository, "snapshots", lambda _repository: found)
    try:
        retention.prune(settings_in(tmp_path), "redis")
        said = ""
    except Failure as exc:
        said = str(exc)
    assert said.partition(":")[0] == expected
    assert expected in part("backup.jobs").state_of(settings_in(tmp_path), "redis")["prune_problem"]
    # By its name: rules would be applied again to whatever somebody has added by then.
    assert ("doubtful" in said, ("forget", "--prune", "oldest") in asked) == (bool(expected), not expected)


def test_damage_is_told_of_until_all_was_read_and_is_whole(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Each night reads another part, which is mostly whole."""
    retention, damaged, read = part("backup.retention"), [True, True, False, False], []
    (tmp_path / "repositories/backup/redis/snapshots").mkdir(parents=True)

    def restic(_repository: object, verb: str, *options: str) -> str:
        if verb == "check":
            read.append(options[0])
            if damaged[len(read) - 1]:
                raise Failure("DAMAGED", "")
        return ""

    monkeypatch.setattr(retention.Repository, "restic", restic)
    monkeypatch.setattr(retention.Repository, "snapshots", lambda _repository: [])
    told = []
    for _night in damaged:
        code(lambda: retention.prune(settings_in(tmp_path), "redis"))
        told.append('backup_repository_damaged{tier="redis"} 1' in (tmp_path / "backup.prom").read_text())
    assert (told, read) == (damaged, ["--read-data-subset=5%", "--read-data", "--read-data", "--read-data-subset=5%"])


def test_a_lost_pack_that_ends_the_removal_is_damage(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    retention = part("backup.retention")
    (tmp_path / "repositories/backup/redis/snapshots").mkdir(parents=True)

    def restic(_repository: object, verb: str, *_options: str) -> str:
        if verb == "forget" and "--prune" in _options:
            raise Failure("FAILED", "Fatal: packs from index missing in repo")
        if verb == "check":
            raise Failure("DAMAGED", "")
        return ""

    monkeypatch.setattr(retention.Repository, "restic", restic)
    monkeypatch.setattr(retention.Repository, "snapshots", lambda _repository: [])
    monkeypatch.setattr(retention, "to_remove", lambda *_given: ["old"])
    assert code(lambda: retention.prune(settings_in(tmp_path), "redis")) == "DAMAGED"
    assert 'backup_repository_damaged{tier="redis"} 1' in (tmp_path / "backup.prom").read_text()


def test_no_restore_waits_while_the_removal_of_old_snapshots_waits_for_a_backup(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    retention, held, seen = part("backup.retention"), [], []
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

    monkeypatch.setattr(retention, "locked", locked)
    monkeypatch.setattr(retention.Repository, "restic", restic)
    assert code(lambda: retention.prune(settings_in(tmp_path), "redis")) == "GONE"
    # A backup that takes hours has ended by the second time.
    assert [restores_wait for name, restores_wait in seen if name == "redis.lock"] == [False, True]


@pytest.mark.parametrize("forged", [False, True])
def test_snapshots_without_what_was_lost_are_no_forged_ones(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, forged: bool) -> None:
    """restic writes them anew with their old times. One that had a false time before does not become a true one by that."""
    retention, now, folder = part("backup.retention"), time.time(), tmp_path / "repositories/backup/redis/snapshots"
    folder.mkdir(parents=True)
    found = {name: part("backup_base.order").Snapshot(name, now - 86400 * age, 0, 0) for age, name in enumerate(["newest", "broken", "oldest"], 1)}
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

    monkeypatch.setattr(retention.Repository, "restic", restic)
    monkeypatch.setattr(retention.Repository, "snapshots", lambda _repository: list(found.values()))
    assert code(lambda: retention.prune(settings_in(tmp_path), "redis", repair=True)) == "FORGED"
    assert ("repaired" in found) != forged
    if not forged:
        del found["added"]
        assert code(lambda: retention.prune(settings_in(tmp_path), "redis")) == ""


def test_a_key_that_cannot_delete_is_reported_for_each_bucket(tmp_path, monkeypatch):
    retention, old = part("backup.retention"), part("backup_base.order").Snapshot("old", 0, 0, 0)
    monkeypatch.setattr(retention.Repository, "restic", lambda *_given: "")
    monkeypatch.setattr(retention.Repository, "snapshots", lambda _repository: [old])
    monkeypatch.setattr(retention, "to_remove", lambda *_given: ["old"])
    settings = settings_in(tmp_path, repositories=("rest:own", "s3:first", "s3:second"))
    assert [failure.code for failure in retention.prune_s3(settings, "redis", False)] == ["NOT_REMOVED"] * 2
