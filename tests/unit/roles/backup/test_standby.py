# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of several backup hosts."""

from __future__ import annotations

import json
import time

import pytest
from backup_program import NOW, code, part, settings_in

from ansible_collections.novacorrente.platform.plugins.module_utils._base import shared_backups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import with_data
from ansible_collections.novacorrente.platform.programs.backup import attempts, jobs, restore
from ansible_collections.novacorrente.platform.programs.backup_base import ledger, peers, standby
from ansible_collections.novacorrente.platform.programs.backup_base.order import Snapshot
from ansible_collections.novacorrente.platform.programs.backup_base.standby import Duty

HOSTS = ("rest:https://first:8440/backup", "rest:https://standby:8440/backup")
DUTIES = {
    "the first answers": (Duty(), True, False, Duty()),
    "it falls silent": (Duty(), False, False, Duty(silent_since=NOW)),
    "a reboot": (Duty(silent_since=NOW - 60), False, False, Duty(silent_since=NOW - 60)),
    "it is back in time": (Duty(silent_since=NOW - 60), True, False, Duty()),
    "it stays silent": (Duty(silent_since=NOW - 120), False, False, Duty(acts=True, took_over=NOW)),
    "the clock was set back": (Duty(silent_since=NOW + 900), False, False, Duty(acts=True, took_over=NOW)),
    "a person asks": (Duty(), False, True, Duty(acts=True, took_over=NOW)),
    "a person asks while it answers": (Duty(), True, True, Duty()),
    "the takeover goes on": (Duty(acts=True, took_over=1), False, False, Duty(acts=True, took_over=1)),
    "it returns": (Duty(acts=True, took_over=1), True, False, Duty(took_over=1, handed_back=NOW)),
    "it has returned": (Duty(took_over=1, handed_back=2), True, False, Duty(took_over=1, handed_back=2)),
}


@pytest.mark.parametrize(("duty", "answers", "at_once", "expected"), DUTIES.values(), ids=DUTIES)
def test_a_standby_takes_over_and_hands_back(duty, answers, at_once, expected):
    assert standby.next_duty(duty, answers, NOW, at_once) == expected


@pytest.mark.parametrize(("last_backup", "owes"), [(0, False), (9, False), (15, True), (21, False)])
def test_a_standby_makes_one_more_backup_only_if_it_has_made_one(last_backup, owes):
    assert standby.owes_backup(Duty(took_over=10, handed_back=20), last_backup) is owes


@pytest.mark.parametrize(
    ("begun", "completed", "expected"),
    [
        ([None, NOW - 60], [], NOW - 60),
        ([NOW - 90, NOW - 60], [], NOW - 60),
        ([NOW - 60, None], [NOW - 30], None),
        ([NOW - 60, None], [NOW - 90], NOW - 60),
        ([NOW - 60, None], [NOW + 9000], NOW - 60),
        ([None, NOW - 90000], [], None),
    ],
)
def test_an_interrupted_restore_counts_on_every_host_until_one_is_completed(begun, completed, expected):
    records = [{"redis": {"time": each}} if each else {} for each in begun]
    found = attempts.unfinished(records, [{"redis": each} for each in completed], NOW)
    assert found.get("redis", {}).get("time") == expected


def test_entries_that_another_host_s_restore_has_removed_are_not_expected():
    assert ledger.outside([[1, 60.0], [2, 120.0], [3, 180.0]], [[100, 180]]) == [[1, 60.0], [3, 180.0]]


def test_a_date_in_the_future_does_not_hide_missing_backups():
    states = [{"success": NOW - 900, "recovery_point": NOW - 900}, {"success": NOW - 60, "recovery_point": NOW + 900}]
    assert shared_backups.newest_backup(states, NOW) == {"success": NOW - 60, "recovery_point": NOW - 900}


def test_the_last_drill_by_any_host_counts():
    failed, passed = {"drill_result": 0, "drill_time": 3, "drill_success": 1}, {"drill_result": 1, "drill_success": 2}
    assert shared_backups.last_drill([failed, passed]) == {"drill_result": 0, "drill_time": 3, "drill_success": 2}


class TwoHosts:
    def __init__(self, home):
        self.first = settings_in(home / "first", repositories=HOSTS, backup_hosts=HOSTS)
        self.standby = settings_in(home / "standby", repositories=HOSTS[::-1], backup_hosts=HOSTS)
        for settings in (self.first, self.standby):
            for name in ("repositories", "sets"):
                (settings.directory / name).mkdir(parents=True)

    def published(self, name, record):
        """What the first host's server gives once that host has this record."""
        (self.first.directory / name).write_text(json.dumps(record))
        peers.publish(self.first)
        return (self.first.directory / "repositories/backup" / peers.PUBLISHED).read_bytes()

    def share(self, name, record):
        peers.keep(self.standby, HOSTS[0], self.published(name, record))


@pytest.fixture
def hosts(tmp_path):
    return TwoHosts(tmp_path)


def test_records_have_no_error_texts_and_need_their_signature(hosts):
    body, file = hosts.published("sets/redis.json", {"success": 5, "problem": "a login"}), "sets/redis.json"
    for wrong in (b"<html>", b"[]", body.replace(b'"success": 5', b'"success": 6')):
        peers.keep(hosts.standby, HOSTS[0], wrong)
    assert peers.versions(hosts.standby, hosts.standby.directory / file) == []
    peers.keep(hosts.standby, HOSTS[0], body)
    assert peers.versions(hosts.standby, hosts.standby.directory / file) == [{"success": 5}]


def test_a_standby_makes_no_backup_of_a_store_that_the_first_host_recovers(hosts):
    hosts.share("recovery.json", {"redis": None})
    assert "not back" in jobs.deferred(hosts.standby, "redis")
    hosts.share("recovery.json", {"redis": NOW})
    assert jobs.deferred(hosts.standby, "redis") == ""


def test_a_standby_reports_the_newest_backup_and_not_its_old_results(hosts):
    now = time.time()
    (hosts.standby.directory / "sets/redis.json").write_text(json.dumps({"result": 0, "recovery_point": 1}))
    hosts.share("sets/redis.json", {"result": 1, "recovery_point": now})
    assert jobs.figures_of(hosts.standby, "redis") == {"recovery_point": now}
    (hosts.standby.directory / standby.FILE).write_text('{"acts": true}')
    assert jobs.figures_of(hosts.standby, "redis") == {"recovery_point": now, "result": 0}


def test_a_log_that_is_stored_late_is_older_than_the_other_host_s_backups(hosts):
    ended = time.time() - 3600
    (hosts.first.directory / "sets/redis.order.json").write_text(json.dumps({"number": 5, "listed": HOSTS}))
    assert jobs.take_number(hosts.first, "redis", ended) == int(ended)


@pytest.mark.parametrize(("number", "refusal"), [(7, ""), (8, "UNSURE")])
def test_the_newest_backup_is_refused_if_only_the_host_that_is_off_has_it(hosts, monkeypatch, number, refusal):
    copies = [(None, Snapshot("a", NOW, NOW, NOW, number=7))]
    off = part("backup_base.settings").Failure("OFF", "It does not answer.")
    monkeypatch.setattr(restore, "everywhere", lambda _settings, _tier: (copies, [off]))
    hosts.share("sets/redis.order.json", {"number": number})
    assert code(lambda: restore.find(hosts.standby, "redis", None, all_answer=True)) == refusal


@pytest.mark.parametrize(
    ("has_backup", "after", "off", "expected"),
    [(False, ["neo4j"], ["a"], ["notes"]), (True, ["neo4j"], ["a"], ["problems"]), (True, [], ["a"], []),
     (True, ["neo4j"], ["c"], [])],
)  # fmt: skip
def test_a_graph_on_a_host_that_is_off_is_rebuilt_later_or_stops_the_restore(has_backup, after, off, expected):
    found = {"neo4j": {"hosts": ["a", "b"], "follows": "mongodb", "scheduled": has_backup}}
    assert [kind for kind, texts in stores.without_hosts(found, after, off).items() if texts] == expected


@pytest.mark.parametrize(
    ("tiers", "backup_host", "off", "said"),
    [
        (["neo4j"], "b", ["c"], ""),
        (["neo4j"], "b", ["a"], "`corrente recover --store neo4j` uses another host."),
        (["neo4j"], "c", ["c"], "is the only backup host."),
        (["mongodb"], "b", ["c"], "Start it or replace it."),
        ([], "b", ["c"], "Start it or replace it."),
        ([], "b", [], ""),
    ],
)
def test_a_recovery_goes_on_only_without_a_host_that_its_stores_do_not_need(tiers, backup_host, off, said):
    found = {"neo4j": {"hosts": ["a"], "follows": ""}, "mongodb": {"hosts": ["a", "b", "c"], "follows": ""}}
    problem = stores.needed_host(found, tiers, backup_host, off)
    assert problem.endswith(said) and bool(problem) == bool(said)


def test_a_rollback_with_data_needs_one_member_of_each_application():
    assert with_data.without_hosts({"shop": {"a": None, "b": {"current": "r"}}}, ["a"]) == {"shop": {"b": {"current": "r"}}}
    with pytest.raises(with_data.Refusal, match="shop runs only on a"):
        with_data.without_hosts({"shop": {"a": None}}, ["a"])
