# SPDX-License-Identifier: GPL-3.0-or-later
"""The check before a restore refuses what the restore would, and leaves it the same backup."""

import contextlib
import time
import types
from unittest import mock

import pytest
from backup_program import Failure, aside_at, code, into_place, part, settings_in, snapshots

TIERS = ("postgresql", "mongodb", "minio", "redis", "neo4j", "volumes")


class Store:
    """One store with its repository. Its backups span 10 to 20, and each new one reaches 10 further."""

    def __init__(self, home, monkeypatch, tier):
        self.tier, self.settings = tier, settings_in(home, tiers={tier: {"direct": True}}, repositories=("own",))
        self.spans, self.faults, self.loaded, self.replaced = [(10, 20)], {}, [], []
        self.replays = part("backup.jobs").SYSTEMS[tier].REPLAYS
        driver = types.SimpleNamespace(REPLAYS=self.replays, staged=self.staged)
        monkeypatch.setitem(part("backup.jobs").SYSTEMS, tier, driver)
        restore = part("backup.restore")
        monkeypatch.setattr(restore.Repository, "snapshots", lambda _repository: self.listed())
        monkeypatch.setattr(restore, "bring_back", self.bring_back)
        monkeypatch.setattr(part("backup.staging"), "back_up", self.back_up)
        # A module that was first imported under the patch would keep it.
        for module in (part("backup.point_return"), part("backup.replacement")):
            monkeypatch.setattr(module, "set_aside", self.set_aside)
        monkeypatch.setattr(restore, "scratch_in", lambda _settings: contextlib.nullcontext())

    def fail(self, step):
        if step in self.faults:
            raise Failure(self.faults[step], "It is refused.")

    def listed(self):
        self.fail("list")
        return snapshots(*self.spans)

    def back_up(self, _settings, _tier):
        if "back up" in self.faults:
            return {"kept": 0, "problem": "The disk is full"}
        self.spans.append((10, self.spans[-1][1] + 10))
        return {"kept": 1}

    def bring_back(self, settings, _tier, found, _moment, _scratch):
        self.fail("load")
        self.loaded.append(found.copies[0][1].end)
        report = {"moment": self.loaded[-1], "wrong": ["rows differ"] * ("compare" in self.faults), "phases": {}}
        return part("backup.restore").Restored(settings.directory, part("backup_base.containers").Revived("", [], []), report)

    def set_aside(self, settings, _data):
        part("backup.staging").back_up_live(settings, self.tier)
        return aside_at({self.tier: self.spans[-1][1]})

    @contextlib.contextmanager
    def staged(self, *_given):
        self.fail("target")
        yield lambda: self.replaced.append(self.loaded[-1])

    def check(self, moment=None, **options):
        asked = part("backup.staging").Request([self.tier], moment, **options)
        part("backup.restore_commands").check(self.settings, asked, {self.tier: {}})

    def restore(self, moment=None):
        into_place(self.settings, [self.tier], moment=moment)


@pytest.fixture(params=TIERS)
def store(request, tmp_path, monkeypatch):
    return Store(tmp_path, monkeypatch, request.param)


@pytest.mark.parametrize(
    ("moment", "step", "expected"),
    [
        (9, "", "OUT_OF_REACH"),
        (None, "list", "WRONG_KEY"),
        (20, "list", "GONE"),
        (None, "load", "FULL"),
        (20, "compare", "WRONG"),
        (None, "target", "NO_ROOM"),
        (None, "back up", "NO_SAFETY"),
        (20, "back up", "NO_SAFETY"),
    ],
)
def test_the_check_refuses_what_the_restore_refuses(store, moment, step, expected):
    store.faults[step] = expected
    assert code(lambda: store.check(moment)) == expected
    assert not {"restoring.json", "checked.json"} & {path.name for path in store.settings.directory.iterdir()}
    assert code(lambda: store.restore(moment)) == expected
    assert not store.replaced


def test_the_options_that_let_a_restore_pass_let_its_check_pass(store):
    store.faults = {"compare": "", "back up": ""}
    store.check(safety=False, accept_damage=True)
    assert store.loaded == [20] and not store.replaced


def test_a_time_that_only_the_safety_copy_reaches_is_accepted(store):
    store.check(25)
    assert store.loaded == [30 if store.replays else 20]


def test_the_restore_takes_the_checked_backup_and_the_next_one_the_newest(store):
    store.check()
    store.check()
    store.restore()
    newest = store.spans[-1][1]
    store.restore()
    assert store.replaced == [20, newest] and newest > 20


def test_a_restore_that_is_killed_while_it_stages_takes_the_same_backup_again(store, monkeypatch):
    with monkeypatch.context() as killed, pytest.raises(KeyboardInterrupt):
        killed.setattr(store, "fail", mock.Mock(side_effect=[None, KeyboardInterrupt]))
        store.restore()
    store.back_up(store.settings, store.tier)
    store.restore()
    assert store.replaced == [20]


def test_a_repetition_that_is_refused_keeps_the_checked_backup(store):
    store.check()
    store.faults["target"] = "NO_ROOM"
    assert code(store.restore) == "NO_ROOM"
    store.faults.clear()
    store.restore()
    assert store.replaced == [20]


def test_a_refusal_leaves_the_newest_backup_the_newest(store):
    store.faults["target"] = "NOT_THERE"
    assert code(store.check) == "NOT_THERE" and store.spans == [(10, 20)]


@pytest.mark.parametrize(("only", "later"), [("", 3700), ("shop", 0)])
def test_an_abandoned_check_leads_no_other_restore(tmp_path, monkeypatch, only, later):
    store, now = Store(tmp_path, monkeypatch, "redis"), time.time()
    store.check(only=only)
    monkeypatch.setattr(time, "time", lambda: now + later)
    store.restore()
    assert store.replaced == [30]


@pytest.mark.parametrize(("moment", "step", "expected"), [(9, "", "OUT_OF_REACH"), (None, "compare", "WRONG")])
def test_the_check_of_a_recovery_needs_the_backup_and_not_the_store(store, moment, step, expected):
    checks = part("backup.checks")
    store.faults = {"target": "NO_PRIMARY", "back up": ""}
    checks.check_recovery(store.settings, checks.Request([store.tier]))
    store.faults[step] = expected
    assert code(lambda: checks.check_recovery(store.settings, checks.Request([store.tier], moment))) == expected


def test_each_driver_checks_its_store():
    drivers = [*part("backup.jobs").SYSTEMS.values(), part("neo4j.community")]
    assert [driver.__name__ for driver in drivers if not hasattr(driver, "staged")] == []
