# SPDX-License-Identifier: GPL-3.0-or-later
"""Which snapshot is restored and which are kept, when clocks jump and hosts are off."""

from __future__ import annotations

import dataclasses
import datetime

import pytest
from backup_program import NOW, code, part, settings_in

from ansible_collections.novacorrente.platform.programs.backup import retention_rules
from ansible_collections.novacorrente.platform.programs.backup_base import order
from ansible_collections.novacorrente.platform.programs.postgresql import restore as postgresql_restore
from ansible_collections.novacorrente.platform.programs.postgresql import target as postgresql_target

MINUTE, HOUR, DAY, YEAR = 60, 3600, 86400, 365 * 86400
RULES = retention_rules.rules_of({})


def made(*times):
    """Backups in this order, each by a clock that showed so many seconds after NOW."""
    found, number = [], 0
    for index, offset in enumerate(times):
        number = order.next_number(number, NOW + offset)
        found.append(order.Snapshot(str(index), NOW + offset, NOW + offset, NOW + offset, number=number))
    return found


@pytest.mark.parametrize(
    ("times", "now", "wrong"),
    [
        ([-900, -600, -300], 0, []),
        ([-900, -600, -620, -300], 0, []),
        ([-900, YEAR, -300], 0, [1]),
        ([-900, YEAR, YEAR + 300, YEAR + 600, -300], 0, [1, 2, 3]),
        ([-900, YEAR, -300, 0, YEAR + 600], YEAR + 900, [1]),
        ([-900, -600, -YEAR, -300], 0, [2]),
        ([-900, -600, -300], -YEAR, []),
    ],
    ids=["in order", "two hosts", "ahead once", "ahead for long", "a year later", "behind once", "behind now"],
)
def test_dates_that_contradict_the_order(times, now, wrong):
    found = made(*times)
    assert sorted(int(one.id) for one in order.misdated(found, NOW + now)) == wrong
    assert order.choose(found, None, False, NOW + now) is found[-1]


@pytest.mark.parametrize(
    ("times", "moment", "expected"),
    [([-900, -600, -YEAR, -300], -450, "1"), ([-900, -600, -YEAR, -300], -DAY, ""), ([-900, YEAR, -300], YEAR, "1")],
)
def test_a_moment_never_leads_to_a_misdated_backup_unless_it_is_named(times, moment, expected):
    def choose():
        return order.choose(made(*times), NOW + moment, False, NOW).id

    assert (choose() if expected else code(choose)) == (expected or "OUT_OF_REACH")


def test_a_set_that_is_only_a_dump_is_chosen_by_its_end():
    dump, later = order.Snapshot("dump", NOW, NOW - 9, NOW - 10), order.Snapshot("later", NOW, NOW - 9, NOW)
    assert [order.choose([dump, later], NOW - age, True, NOW).id for age in (10, 9)] == ["dump", "later"]


def test_a_log_that_ends_in_the_future_does_not_reach_the_present():
    found = [dataclasses.replace(one, begin=NOW - DAY) for one in made(-900, YEAR, -300)]
    assert code(lambda: order.choose(found, NOW - 100, True, NOW)) == "OUT_OF_REACH"


def test_a_new_backup_host_outranks_a_future_snapshot_of_the_release_before(tmp_path, monkeypatch):
    old, asked = order.Snapshot("old", 4e9, 4e9, 4e9), []
    monkeypatch.setattr(part("backup.jobs").Repository, "snapshots", lambda _repository: asked.append(1) or [old])
    settings = settings_in(tmp_path, repositories=("s3:elsewhere",))
    assert [part("backup.jobs").take_number(settings, "redis") for _again in range(2)] == [4e9 + 1, 4e9 + 2]
    assert len(asked) == 1


def history():
    """Sixty days of backups, every quarter of an hour, as pruning has left them."""
    found = made(*range(-60 * DAY, 1, 15 * MINUTE))
    removed = set(retention_rules.outdated(found, RULES, NOW))
    return [one for one in found if one not in removed]


def continued(found, *times):
    later = [dataclasses.replace(one, id=f"later {one.id}") for one in made(*times)]
    return found + [dataclasses.replace(one, number=found[-1].number + 1 + n) for n, one in enumerate(later)]


def test_the_rules_keep_each_period():
    ages = [(NOW - one.time) / DAY for one in history()]
    assert sum(age <= 2 for age in ages) == 193
    assert sum(2 < age <= 7 for age in ages) in (119, 120, 121)
    assert sum(7 < age <= 30 for age in ages) in (23, 24)
    assert 5 <= sum(age > 30 for age in ages) <= 8


@pytest.mark.parametrize(("times", "now"), [([YEAR], YEAR), ([YEAR, 60], 60), ([-YEAR], -YEAR)])
def test_a_jump_of_the_clock_removes_no_history(times, now):
    found = history()
    removed = retention_rules.outdated(continued(found, *times), RULES, NOW + now)
    assert len(set(removed) & set(found)) <= 1


@pytest.mark.parametrize(("ahead", "nights", "is_kept"), [(YEAR, 40, True), (10 * DAY, 9, True), (10 * DAY, 12, False)])
def test_a_clock_that_stays_ahead_removes_no_day_for_as_long_as_it_has_jumped(ahead, nights, is_kept):
    found = before = history()
    for begin in range(ahead, ahead + nights * DAY, DAY):
        found = continued(found, *range(begin, begin + DAY, HOUR))
        removed = set(retention_rules.outdated(found, RULES, NOW + begin + DAY))
        found = [one for one in found if one not in removed]
    days, days_before = ({datetime.date.fromtimestamp(one.time) for one in some} for some in (found, before))
    assert (days_before <= days) == is_kept


def test_a_misdated_snapshot_goes_once_later_ones_cover_the_daily_period():
    for days, gone in ((20, False), (40, True)):
        found = continued(made(0), YEAR, *range(HOUR, days * DAY, 6 * HOUR))
        assert (found[1] in retention_rules.outdated(found, RULES, NOW + days * DAY)) == gone


@pytest.mark.parametrize("days_off", [5, 30, 400])
def test_pruning_goes_on_after_the_host_was_off(days_off):
    found, sizes = history(), []
    for night in range(days_off, days_off + 6):
        found = continued(found, *range(night * DAY, (night + 1) * DAY, 15 * MINUTE))
        due = retention_rules.outdated(found, RULES, NOW + (night + 1) * DAY)
        removed = set(retention_rules.portion(due, len(found)))
        sizes.append((len(due), len(removed)))
        found = [one for one in found if one not in removed]
    assert sizes[0] == (0, 0) and sizes[-1][0] == sizes[-1][1] > 0
    assert len(found) < 350


@pytest.mark.parametrize(("keep", "days"), [({}, 1095), ({"daily_days": 10, "weekly_days": 20}, 20)])
def test_the_last_backup_before_an_empty_start_stays_for_the_longest_period(keep, days):
    def tagged(one):
        return dataclasses.replace(one, tags=(("emptied", str(int(NOW) + 90)),)) if one.end > NOW + 90 else one

    rules = retention_rules.rules_of(keep)
    found = list(map(tagged, made(-DAY, -60, 60, 120, 180, *range(DAY, (days + 2) * DAY, DAY))))
    good = found[2]
    for limits in ({}, *retention_rules.THINNER):
        young = found[:-3]
        removed = retention_rules.outdated(young, retention_rules.thinned(rules, limits), young[-1].time)
        assert good not in removed and found[1] in removed
    assert good in retention_rules.outdated(found, rules, found[-1].time)


def test_new_snapshots_tell_of_an_empty_start(tmp_path, monkeypatch):
    settings, jobs, given = settings_in(tmp_path, repositories=("s3:elsewhere",)), part("backup.jobs"), []
    monkeypatch.setattr(jobs.Repository, "snapshots", lambda _repository: [])
    summary = {"total_bytes_processed": 0, "data_added_packed": 0}
    monkeypatch.setattr(jobs.Repository, "add", lambda *arguments: given.append(arguments[5:]) or summary)
    (tmp_path / "sets").mkdir(exist_ok=True)
    (tmp_path / "sets/redis.emptied").write_text("1800000000\n")
    for tier in ("redis", "mongodb"):
        jobs.store(settings, tier, {"from": NOW, "to": NOW}, {"kept": 0})
    assert given == [("emptied=1800000000",), ()]


@pytest.mark.parametrize("limits", retention_rules.THINNER)
@pytest.mark.parametrize("keep", [{}, {"daily_days": 0, "weekly_days": 0}])
def test_a_crowded_disk_keeps_a_snapshot_of_every_day(limits, keep):
    found, rules = history(), retention_rules.rules_of(keep)
    usual, thin = (retention_rules.kept(found[::-1], each) for each in (rules, retention_rules.thinned(rules, limits)))
    assert len(thin) < len(usual) * 0.65
    assert len({int(one.time // DAY) for one in thin}) >= len({int(one.time // DAY) for one in usual}) - 1


@pytest.mark.parametrize(
    ("times", "expected"),
    [
        ([10, 20, 60, 70], 2),
        ([10, 7200, 20, 60], 3),
        ([10, 90, 20, 30, 60], 4),
        ([10, 60, -7200, 70], 1),
        ([10, 60, 70, 20, 80], 1),
        ([10, 7200, 20], None),
    ],
)
def test_the_commit_at_which_the_log_passes_a_moment(times, expected):
    commits = [postgresql_target.Commit(time, position) for position, time in enumerate(times)]
    found = postgresql_target.first_after(commits, 50, (0, 100))
    assert (found.position if found else None) == expected


@pytest.mark.parametrize("moment", [None, 50, 100])
def test_a_base_that_is_dated_in_the_future_hides_no_later_one(moment):
    bases = [{"ended": YEAR}, {"ended": 40}]
    assert postgresql_restore.base_for({"bases": bases, "to": 100}, moment) is bases[1]
    assert part("postgresql.backup").is_due({"began": YEAR, "position": 0, "bytes": 0}, 0, 100, 24)
