# SPDX-License-Identifier: GPL-3.0-or-later
"""When a hand-over of Redis may begin, and when the old master takes writes again."""

import contextlib
import dataclasses
import types

import pytest

pytest.importorskip("redis")

from ansible_collections.novacorrente.platform.plugins.module_utils._redis import drain, gate

MEMBERS = dict.fromkeys(("data1", "data2", "data3"), "")
USABLE, CUT_OFF = gate.Known(("slave",)), gate.Known(("slave",), link_ok=False)
FORMER_MASTER = gate.Known(("slave",), link_ok=False, seen_as_master=True)


def replication(first_sentinel):
    """data1 is the master. ``first_sentinel`` is what one Sentinel knows of data2 and data3."""
    replicas = list(MEMBERS)[1:]
    followers = dict.fromkeys(replicas, gate.Follower("online", 100, 0))
    servers = [gate.Server("data1", role="master", followers=followers, offset=100, backlog=1 << 20)]
    servers += [gate.Server(name, role="slave", master="data1", link_up=True, offset=100) for name in replicas]
    sentinels = []
    for name in MEMBERS:
        known = dict(zip(replicas, first_sentinel if name == "data1" else (USABLE, USABLE), strict=True))
        sentinels.append(gate.Sentinel(name, master="data1", epoch=3, flags=("master",), replicas=known))
    return gate.Snapshot(tuple(servers), tuple(sentinels))


@pytest.mark.parametrize(
    ("known", "missing"),
    [
        ((USABLE, USABLE), ""),
        ((USABLE, CUT_OFF), ""),
        ((CUT_OFF, CUT_OFF), "the Sentinels have no replica that they would make the master"),
        ((USABLE, FORMER_MASTER), "the Sentinel of data1 still takes data3 for a master"),
    ],
)
def test_what_a_hand_over_waits_for(known, missing):
    poll = types.SimpleNamespace(servers=MEMBERS, fetch=lambda: replication(known))
    assert drain.Failover("queue", "data1", MEMBERS, poll).unready() == missing


def with_leader(**changes):
    snapshot = replication((USABLE, USABLE))
    leader = dataclasses.replace(snapshot.sentinels[-1], **changes)
    return gate.Snapshot(snapshot.servers, (*snapshot.sentinels[:-1], leader))


def promoted():
    old, new, other = (snapshot := with_leader()).servers
    sentinels = tuple(dataclasses.replace(one, master=new.name) for one in snapshot.sentinels)
    return gate.Snapshot((old, dataclasses.replace(new, role="master", master=""), other), sentinels)


BUSY = with_leader(flags=("master", "failover_in_progress"))


@pytest.mark.parametrize("meanwhile", [BUSY, with_leader(answered=False), with_leader(master="data2", epoch=4)])
@pytest.mark.parametrize(("end", "new"), [(promoted(), "data2"), (with_leader(), "")], ids=["late", "given up"])
def test_writes_are_held_back_until_a_slow_change_is_decided(monkeypatch, meanwhile, end, new):
    monkeypatch.setattr(drain, "PROMOTION", 0)
    coming, resumed = [with_leader()] * 2 + [meanwhile] * 7, []

    def command(*words):
        if "UNPAUSE" in words:
            resumed.append(len(coming))

    servers = dict.fromkeys(MEMBERS, types.SimpleNamespace(execute_command=command))
    poll = types.SimpleNamespace(servers=servers, sentinels=servers, fetch=lambda: coming.pop(0) if coming else end)
    failover = drain.Failover("queue", "data1", MEMBERS, poll)
    with contextlib.nullcontext() if new else pytest.raises(drain.FailoverError, match="no other server"):
        failover.hand_over()
    assert (failover.new, resumed) == (new, [] if new else [0])
