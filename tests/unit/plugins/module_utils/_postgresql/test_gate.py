# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate of PostgreSQL, situation by situation. The primary of a healthy cluster is a."""

from __future__ import annotations

import dataclasses
import re
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import Question
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import gate
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.gate import Etcd, Member, Patroni, Router, Server, Standby
from ansible_collections.novacorrente.platform.plugins.modules.postgresql_gate import DOCUMENTATION

END = 2**32
PARTS = ("server", "patroni", "etcd", "router")
REFUSED, SILENT = {"error": "refused", "refused": True}, {"error": "timed out"}


def cluster(names: str = "abc", **changes: dict[str, t.Any]) -> list[Member]:
    """`b_server={...}` changes one part of one member, and `all_server` that of each. A part with an error has told nothing else."""
    standbys = {name: Standby() for name in names[1:]}
    found = []
    for name in names:
        leads = {"primary": True, "waits": len(names) > 1, "standbys": standbys} if name == "a" else {}
        parts: dict[str, t.Any] = {
            "server": Server(version="17.6", started=100, system="1", timeline=3, position=END, **leads),
            "patroni": Patroni(leader="a", listed=tuple(names)),
            "etcd": Etcd(cluster="1", voters=tuple(names)),
            "router": Router(primary="a"),
        }
        for part, healthy in parts.items():
            change = {**changes.get(f"all_{part}", {}), **changes.get(f"{name}_{part}", {})}
            parts[part] = dataclasses.replace(type(healthy)() if change.get("error") else healthy, **change)
        found.append(Member(name, **parts))
    return found


def host(name: str, how: dict[str, t.Any], primary_sees: str) -> dict[str, t.Any]:
    return {**{f"{name}_{part}": how for part in PARTS}, "a_server": {"standbys": {other: Standby() for other in primary_sees}}}


EXPIRED = {"all_patroni": {"listed": ("a", "b")}}
DOWN = "PG_DOWN c, PG_PATRONI_DOWN c, PG_ETCD_DOWN c, PG_ROUTER_DOWN c"
UNSEEN = "PG_UNSEEN c, PG_PATRONI_UNSEEN c, PG_ETCD_UNSEEN c, PG_ROUTER_UNSEEN c"
ONLY_B = {"a_server": {"standbys": {"b": Standby()}}}
PREFLIGHT, FINAL = Question("preflight"), Question("final")
# The cluster, the question, the verdict, the findings, the margin.
SITUATIONS: dict[str, tuple[list[Member], Question, str, str, int]] = {
    "healthy": (cluster(), PREFLIGHT, "pass", "", 1),
    "five members": (cluster("abcde"), PREFLIGHT, "pass", "", 2),
    "one member": (cluster("a"), FINAL, "pass", "", 0),
    "the only member is to stop": (cluster("a"), Question("before", "a"), "fail", "PG_LAST a", -1),
    "a replica is to stop": (cluster(), Question("before", "b"), "pass", "", 0),
    "the primary is to stop without a switchover": (cluster(), Question("before", "a"), "fail", "PG_PRIMARY a", 0),
    "the target is no member": (cluster(), Question("before", "z"), "fail", "PG_MEMBERS z", None),
    "a host is stopped": (cluster(**host("c", REFUSED, "b")), PREFLIGHT, "fail", DOWN, 0),
    "a host is silent": (cluster(**host("c", SILENT, "b")), PREFLIGHT, "unknown", UNSEEN, 0),
    "a silent host's key has expired": (cluster(**host("c", SILENT, "b"), **EXPIRED), PREFLIGHT, "fail", DOWN, 0),
    "a host has not come back yet": (cluster(**host("c", REFUSED, "b")), Question("after", "c"), "wait", DOWN, 0),
    "a stopped member may be worked on": (cluster(**host("c", REFUSED, "b")), Question("before", "c"), "pass", "", 0),
    "the last replica is to stop": (cluster(**host("c", REFUSED, "b")), Question("before", "b"), "fail", "PG_LAST_REPLICA b, PG_ETCD_MAJORITY b", -1),
    "the other replica lags": (cluster(c_server={"position": 1}), Question("before", "b"), "wait", "PG_LAST_REPLICA b", -1),
    "the other etcd is down": (cluster(c_etcd=REFUSED), Question("before", "b"), "fail", "PG_ETCD_MAJORITY b", -1),
    "the other routers are down": (cluster(a_router=REFUSED, c_router={"poolers": False}), Question("before", "b"), "fail", "PG_LAST_ROUTER b", 0),
    "lag at the limit": (cluster(c_server={"position": END - gate.MAX_LAG}), PREFLIGHT, "pass", "", 1),
    "lag above the limit": (cluster(c_server={"position": END - gate.MAX_LAG - 1}), PREFLIGHT, "wait", "PG_LAG c", 0),
    "a replica on an old timeline": (cluster(c_server={"timeline": 2}), PREFLIGHT, "wait", "PG_TIMELINE c", 0),
    "a replica is not connected": (cluster(**ONLY_B), PREFLIGHT, "wait", "PG_NOT_STREAMING c", 0),
    "a replica catches up": (cluster(a_server={"standbys": {"b": Standby(), "c": Standby("catchup", False)}}), FINAL, "wait", "PG_NOT_STREAMING c", 0),
    "a replica does not confirm yet": (
        cluster(a_server={"standbys": {"b": Standby(), "c": Standby(synchronous=False)}}), Question("after", "c"), "wait", "PG_NOT_SYNCHRONOUS c", 0,
    ),
    "only the backup host streams": (
        cluster(a_server={"standbys": {"pg_receivewal": Standby()}}), PREFLIGHT, "wait",
        "PG_NO_SYNCHRONOUS_STANDBY, PG_NOT_STREAMING b, PG_NOT_STREAMING c", -1,
    ),
    "replication is asynchronous": (cluster(a_server={"waits": False}), PREFLIGHT, "fail", "PG_ASYNCHRONOUS", 1),
    "a replica's slot is lost": (
        cluster(a_server={"lost_slots": ("c",), "standbys": {"b": Standby()}}), Question("after", "c"), "fail", "PG_SLOT_LOST c, PG_NOT_STREAMING c", 0,
    ),
    "the backups' slot is lost": (cluster(a_server={"lost_slots": ("backup",)}), FINAL, "pass", "", 1),
    "a new member copies the data": (cluster(c_server=REFUSED, c_patroni={"state": "creating replica"}, **ONLY_B), PREFLIGHT, "wait", "PG_STARTING c", 0),
    "a server does not start": (cluster(c_server=REFUSED, c_patroni={"state": "start failed"}, **ONLY_B), PREFLIGHT, "fail", "PG_DOWN c", 0),
    "a wrong password": (cluster(c_server={"error": "password authentication failed"}), PREFLIGHT, "unknown", "PG_UNSEEN c", 0),
    "Patroni is gone and its server runs": (cluster(c_patroni=REFUSED), PREFLIGHT, "fail", "PG_PATRONI_DOWN c", 0),
    "no primary": (cluster(a_server={"primary": False}), PREFLIGHT, "wait", "PG_NO_PRIMARY", -2),
    "two primaries": (cluster(b_server={"primary": True}), FINAL, "fail", "PG_TWO_PRIMARIES", -2),
    "the primary has lost the lock": (cluster(all_patroni={"leader": "b"}), PREFLIGHT, "wait", "PG_NO_LEADER a", -2),
    "a member has other data": (cluster(c_server={"system": "2"}, **ONLY_B), PREFLIGHT, "fail", "PG_FOREIGN_DATA, PG_NOT_STREAMING c", 0),
    "paused": (cluster(all_patroni={"paused": True}), Question("before", "b"), "fail", "PG_PAUSED", 0),
    "a restart is pending": (cluster(b_patroni={"pending": ("max_connections",)}), PREFLIGHT, "fail", "PG_PENDING_RESTART b", 1),
    "a restart is pending during a rollout": (cluster(all_patroni={"pending": ("max_connections",)}), Question("after", "c"), "pass", "", 1),
    "a restart is pending at the end": (cluster(a_patroni={"pending": ("max_connections",)}), FINAL, "wait", "PG_PENDING_RESTART a", 1),
    "etcd has no majority": (
        cluster(a_etcd={"has_leader": False}, b_etcd=REFUSED, c_etcd=REFUSED), PREFLIGHT, "fail",
        "PG_ETCD_QUORUM, PG_ETCD_JOINING a, PG_ETCD_DOWN b, PG_ETCD_DOWN c", -2,
    ),
    "an etcd is a learner": (cluster(all_etcd={"voters": ("a", "b")}), FINAL, "wait", "PG_ETCD_JOINING c", 0),
    "two etcd clusters": (cluster(c_etcd={"cluster": "2"}), PREFLIGHT, "fail", "PG_ETCD_SPLIT", 1),
    "etcd is full": (cluster(all_etcd={"alarms": ("alarm:NOSPACE",)}), FINAL, "fail", "PG_ETCD_ALARM", 1),
    "etcd counts a former host": (cluster(all_etcd={"voters": tuple("abcz")}), PREFLIGHT, "fail", "PG_ETCD_MEMBERS", 0),
    "a former host leaves no vote to spare": (cluster(all_etcd={"voters": tuple("abcz")}), Question("before", "b"), "fail", "PG_ETCD_MAJORITY b", -1),
    "a pooler is down": (cluster(b_router={"poolers": False}), PREFLIGHT, "fail", "PG_POOLER b", 1),
    "a router has the old primary": (cluster(b_router={"primary": "c"}), FINAL, "wait", "PG_ROUTE b", 1),
    "not restarted": (cluster(), Question("after", "b", "17.7", not_before=101), "wait", "PG_NOT_RESTARTED b", 1),
    "restarted with another version": (cluster(), Question("after", "b", "17.7", not_before=99), "fail", "PG_VERSION b", 1),
    "restarted with the new version": (cluster(b_server={"version": "17.7"}), Question("after", "b", "17.7", not_before=99), "pass", "", 1),
}  # fmt: skip


@pytest.mark.parametrize(("snapshot", "question", "verdict", "findings", "margin"), SITUATIONS.values(), ids=SITUATIONS)
def test_situation(snapshot, question, verdict, findings, margin):
    found = gate.evaluate(snapshot, question)
    assert (found.verdict, {reason.key() for reason in found.reasons}, found.margin) == (verdict, set(filter(None, findings.split(", "))), margin)


def test_every_documented_code_has_a_situation():
    tested = {finding.split()[0] for _snapshot, _question, _verdict, findings, _margin in SITUATIONS.values() for finding in findings.split(", ") if finding}
    assert tested == set(re.findall(r"V\((PG_\w+)\)", DOCUMENTATION))


def test_the_primary_may_stop_after_a_switchover():
    assert gate.evaluate(cluster(), Question("before", "a"), hand_over=True).verdict == "pass"


@pytest.mark.parametrize(
    ("name", "verdict"), [("the only member is to stop", "pass"), ("paused", "fail"), ("two primaries", "fail"), ("a host is silent", "unknown")]
)
def test_what_force_overrules(name, verdict):
    snapshot, question, *_expected = SITUATIONS[name]
    assert contract.apply_policy(gate.evaluate(snapshot, question), dataclasses.replace(question, policy="forced")).verdict == verdict


def test_the_most_advanced_replica_succeeds():
    assert [member.name for member in gate.candidates(cluster(b_server={"position": END - 5}))] == ["c", "b"]


def test_status_gets_role_version_and_lag():
    members = gate.evaluate(cluster(b_server={"position": END - 5}, c_server=REFUSED), PREFLIGHT).observed["members"]
    assert members == {
        "a": {"version": "17.6", "role": "primary", "timeline": 3},
        "b": {"version": "17.6", "role": "replica", "lag": "5 bytes", "timeline": 3},
        "c": {"error": "refused"},
    }


def test_progress_grows_while_a_member_comes_back():
    stages = [host("c", REFUSED, "b"), {"c_server": REFUSED}, {"c_server": {"position": 0}}, {"c_server": {"position": END // 2}}, {}]
    progress = [gate.evaluate(cluster(**stage), Question("after", "c")).progress for stage in stages]
    assert progress == sorted(set(progress))
