# SPDX-License-Identifier: GPL-3.0-or-later
"""When a hand-over of Redis may begin."""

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
