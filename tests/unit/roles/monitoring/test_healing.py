# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of self-healing, from tables and over a simulated day."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.novacorrente.platform.programs.watch import healing, health
from ansible_collections.novacorrente.platform.programs.watch.healing import Policy, Record, Seen, Tier

POLICY = Policy()
DATA = ["d1", "d2", "d3"]
TIERS = {"web": Tier(["a1", "a2"], uses=["db", "gone"]), "db": Tier(DATA, DATA)}
MEMBERS = {
    "ok": {},
    "stuck": {"healthy": False, "waiting": True},
    "down": {"healthy": False},
    "just restarted": {"restart_age": 20},
    "restarted long ago": {"restart_age": 200},
    "restarted in vain": {"healthy": False, "restart_age": 200, "in_vain": True},
}


def reports(tiers=TIERS, locked=False, **states):
    """Hosts are healthy unless they are named. None does not answer."""
    found = {"ops": {"locked": locked, "tiers": {}}}
    for name, tier in tiers.items():
        for host in tier.hosts:
            member = {"healthy": True, "waiting": False, "restart_age": None, "in_vain": False, **MEMBERS[states.get(host) or "ok"]}
            found[host] = {"locked": False, "tiers": {name: member}}
    return {host: report for host, report in found.items() if states.get(host, "ok")}


@pytest.mark.parametrize(
    ("host", "states", "decision"),
    [
        ("a1", {}, "restart"),
        ("a1", {"locked": True}, "rollout"),
        ("a1", {"ops": None}, "lock_unknown"),
        ("a1", {"d1": "down"}, "restart"),
        ("a1", {"d1": "down", "d2": None}, "dependency"),
        ("a1", {"a2": None}, "restart"),
        ("a1", {"a2": "stuck"}, "restart"),
        ("a2", {"a1": "stuck"}, "turn"),
        ("a2", {"a1": "down"}, "restart"),
        ("a2", {"a1": "just restarted"}, "turn"),
        ("a2", {"a1": "restarted long ago"}, "restart"),
        ("a2", {"a1": "restarted in vain"}, "shared_cause"),
        ("d1", {}, "restart"),
        ("d1", {"d2": "stuck"}, "quorum"),
        ("d1", {"d3": None}, "quorum"),
    ],
)
def test_decisions(host, states, decision):
    name = "web" if host.startswith("a") else "db"
    assert healing.decide(host, name, Record(state="stuck"), TIERS, reports(**{host: "stuck", **states}), ["ops"], POLICY, 0) == decision


@pytest.mark.parametrize(
    ("states", "decision"),
    [
        ({"ops": None}, "restart"),
        ({"d1": None}, "restart"),
        ({"ops": None, "a2": None}, "lock_unknown"),
        ({"a2": None, "locked": True}, "rollout"),
    ],
)
def test_healing_goes_on_without_one_of_three_lock_hosts(states, decision):
    known = reports(a1="stuck", **states)
    assert healing.decide("a1", "web", Record(state="stuck"), TIERS, known, ["ops", "a2", "d1"], POLICY, 0) == decision


@pytest.mark.parametrize(
    ("hosts", "voters", "down", "decision"),
    [
        ("a", "a", "", "restart"),
        ("ab", "ab", "", "restart"),
        ("ab", "ab", "b", "quorum"),
        ("abcd", "abcd", "", "restart"),
        ("abcd", "abcd", "b", "quorum"),
        ("abcde", "abcde", "b", "restart"),
        ("abcde", "abcde", "bc", "quorum"),
        ("abcde", "abc", "b", "quorum"),
        ("abcd", "bcd", "bc", "restart"),
    ],
)
def test_the_other_voters_must_be_a_majority(hosts, voters, down, decision):
    tiers = {"db": Tier(list(hosts), list(voters))}
    assert healing.decide("a", "db", Record(), tiers, reports(tiers, a="stuck", **dict.fromkeys(down, "down")), ["ops"], POLICY, 0) == decision


@pytest.mark.parametrize(
    ("checks", "state"),
    [
        ({0: True, 5: False, 64: False}, "failing"),
        ({0: True, 5: False, 65: False}, "stuck"),
        ({0: True, 5: False, 40: True, 45: False, 70: False}, "failing"),
        ({0: False, 599: False}, "failing"),
        ({0: False, 600: False}, "stuck"),
        ({0: None, 9999: None}, "starting"),
    ],
)
def test_a_container_is_stuck_when_it_has_failed_long_enough(checks, state):
    record = Record()
    for now, passes in checks.items():
        record = healing.updated(record, Seen("id", "first", True, passes), POLICY, now)
    assert record.state == state


def test_a_check_with_retries_left_and_a_stopped_container_are_not_stuck():
    old = Record("id", "first", was_healthy=True, failing_since=0)
    assert healing.updated(old, Seen("id", "first", True, False, confirmed=False), POLICY, 999).state == "failing"
    assert healing.updated(old, Seen("id", "first", False, False), POLICY, 999).state == "down"


def test_giving_up_ends_with_health_or_with_another_container():
    given_up = Record("id", "first", gave_up=True, restarts=[1, 2, 3])
    assert healing.updated(given_up, Seen("id", "first", True, False), POLICY, 10**6).gave_up
    assert not healing.updated(given_up, Seen("id", "first", True, True), POLICY, 9).gave_up
    assert healing.updated(given_up, Seen("new", "first", True, True), POLICY, 9) == Record("new", "first", "healthy", True, restarts=[])


@pytest.mark.parametrize(
    ("lock", "age", "held"),
    [(None, 0, False), ({"heartbeat": 30}, 299, True), ({"heartbeat": 30}, 301, False), ({"heartbeat": 0}, 14000, True), ({"run": "r"}, 14401, False)],
)
def test_the_lock_of_a_dead_run_expires(lock, age, held):
    assert healing.lock_is_held(lock, age) is held


def simulated(passes, database_up=lambda now: True, seconds=6 * 3600):
    """The restarts of both members of `web`. `passes` takes the host, the time, and the time of its last start."""
    records, started, restarts = {"a1": Record(), "a2": Record()}, {"a1": 0, "a2": 0}, []
    for now in range(0, seconds, 5):
        for host in records:
            records[host] = healing.updated(records[host], Seen(host, str(started[host]), True, passes(host, now, started[host])), POLICY, now)
            if records[host].state == "stuck":
                known = reports(**dict.fromkeys([] if database_up(now) else DATA, "down"))
                known |= {each: {"locked": False, "tiers": {"web": healing.member_report([records[each]], now)}} for each in records}
                decision = healing.decide(host, "web", records[host], TIERS, known, ["ops"], POLICY, now)
                if decision == "dependency":
                    records[host] = dataclasses.replace(records[host], dependency_down=now)
                if decision == "restart":
                    records[host], started[host] = healing.restarted(records[host], now), now
                    restarts.append((host, now))
    return restarts, records


def test_members_that_hang_together_are_restarted_one_after_the_other():
    assert simulated(lambda host, now, started: now < 100 or started > 0)[0] == [("a1", 160), ("a2", 220)]


def test_clients_are_not_restarted_while_their_database_is_down_or_while_they_reconnect():
    assert simulated(lambda host, now, started: not 100 < now < 7230, lambda now: not 100 < now < 7200)[0] == []


def test_an_outside_cause_costs_one_restart_an_hour():
    restarts, _records = simulated(lambda host, now, started: now < 100)
    assert restarts == [("a1", 160 + hour * 3600) for hour in range(6)]


def test_after_three_restarts_a_person_has_to_act():
    restarts, records = simulated(lambda host, now, started: host == "a2" or now < 100)
    assert ([host for host, _now in restarts], records["a1"].gave_up) == (["a1"] * 3, True)


@pytest.mark.parametrize(
    ("status", "check", "stopped", "answers", "expected"),
    [
        ("running", ("healthy", 0), {}, True, (True, True, False)),
        ("running", None, {}, True, (True, True, False)),
        ("running", ("healthy", 1), {}, True, (True, False, False)),
        ("running", ("unhealthy", 3), {}, True, (True, False, True)),
        ("running", ("healthy", 0), {}, False, (True, False, True)),
        ("running", ("healthy", 0), {11: 10}, True, (True, False, True)),
        ("running", ("healthy", 0), {12: 11}, True, (True, True, False)),
        ("running", ("starting", 0), {}, False, (True, None, True)),
        ("paused", ("unhealthy", 0), {}, True, (False, False, True)),
    ],
)
def test_what_a_container_shows(status, check, stopped, answers, expected):
    state = {"Status": status, "Pid": 10, "StartedAt": "then", "Health": check and dict(zip(("Status", "FailingStreak"), check, strict=True))}
    container = {"Id": "id", "State": state, "HostConfig": {"Init": True}, "Config": {"Labels": {}}}
    seen = health.seen_of(container, stopped, answers)
    assert (seen.running, seen.passes, seen.confirmed) == expected


@pytest.mark.parametrize(
    ("status", "streak", "answers", "passes"),
    [
        ("healthy", 0, False, False),
        ("unhealthy", 3, True, True),
        ("starting", 0, False, None),
        ("starting", 1, False, False),
    ],
)
def test_the_port_decides_where_the_engine_checks_rarely(status, streak, answers, passes):
    state = {"Status": "running", "Pid": 10, "StartedAt": "then", "Health": {"Status": status, "FailingStreak": streak}}
    labels = {"novacorrente.check": "tcp://127.0.0.1:1"}
    container = {"Id": "id", "State": state, "HostConfig": {}, "Config": {"Labels": labels}}
    seen = health.seen_of(container, {}, answers)
    assert (seen.passes, seen.confirmed) == (passes, True)


def test_stopped_processes_are_found_whatever_their_names(tmp_path):
    for pid, text in {7: b"7 (a) T (\xff) S 1 0", 8: b"8 (app) T 7 0", 9: b""}.items():
        (tmp_path / str(pid)).mkdir()
        (tmp_path / str(pid) / "stat").write_bytes(text)
    assert health.stopped_processes(str(tmp_path)) == {8: 7}


@pytest.mark.parametrize(
    ("labels", "gateway", "url"),
    [
        ({}, "10.0.1.1", ""),
        ({"novacorrente.check": "tls://192.0.2.1:8443"}, "10.0.1.1", "tls://192.0.2.1:8443"),
        ({"novacorrente.inner-check": "http://container:8405/live"}, "10.0.1.1", "http://10.0.1.2:8405/live"),
        ({"novacorrente.inner-check": "http://container:8405/live"}, "", ""),
    ],
)
def test_a_container_without_a_published_port_is_asked_where_the_host_reaches_it(labels, gateway, url):
    networks = {"internal": {"IPAddress": "10.0.0.2", "Gateway": ""}}
    networks["own"] = {"IPAddress": "10.0.1.2", "Gateway": gateway}
    assert health.port_check.url_of({"Config": {"Labels": labels}, "NetworkSettings": {"Networks": networks}}) == url
