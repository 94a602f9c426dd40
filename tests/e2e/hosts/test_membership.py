# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts join a tier while it serves, and tiers share hosts."""

from __future__ import annotations

import pytest

from harness import load, observed, rollouts, support

pytestmark = [pytest.mark.long, pytest.mark.tidy]
PEERS = "/srv/platform/edge/live/keepalived/peers.conf"


def moves(host: str) -> str:
    """What has happened to the virtual address on a host since it was watched."""
    return support.ssh(host, f"grep -F {support.vip()} /run/watched || true; systemctl stop watched", check=False)


def test_a_new_edge_host_leaves_the_virtual_address_where_it_is():
    """One that the holder has never heard of, as in a platform that had one edge host."""
    holder, new = sorted(support.group("edge"), key=support.holds_vip, reverse=True)
    assert (support.holds_vip(holder), support.holds_vip(new)) == (True, False)
    support.ssh(new, "docker ps --all --quiet --filter label=novacorrente.tier=edge | xargs docker rm --force; rm -rf /srv/platform/edge")
    support.ssh(holder, f"sed -i '/unicast_peer/,$d' {PEERS} && docker exec edge-keepalived-1 bash -c 'kill -HUP 1'")
    before = rollouts.running()
    for host in (holder, new):
        support.ssh(host, "systemd-run --quiet --collect --unit=watched sh -c 'exec ip monitor address > /run/watched'")
    with load.Load(load.token(), pause=0.2) as traffic:
        rollouts.finish("new-edge", "edge")
    assert {host: moves(host) for host in (holder, new)} == {holder: "", new: ""}
    assert rollouts.restarted_since(before) == [("edge", new)]
    assert traffic.failures == [], traffic.failures[:5]
    assert support.address(new) in support.ssh(holder, f"cat {PEERS}")


def test_tiers_that_share_a_host_reach_each_other():
    """The API runs beside the edge. HAProxy reaches it on its own host, and it reaches the virtual address that its host holds."""
    holder = next(filter(support.holds_vip, support.group("edge")))
    port = " || ".join(f"bash -c '</dev/tcp/{support.address(holder)}/{number}'" for number in (8001, 8002))
    haproxy = f'docker exec edge-haproxy-1 timeout 6 sh -c "{port}"'
    connect = f"import socket; socket.create_connection(('{support.vip()}', 9000), 3)"
    buckets = f'docker exec {observed.container(holder, "api")["Id"]} python3 -c "{connect}"'
    for command in (haproxy, buckets, "systemctl restart docker", haproxy, buckets):
        support.ssh(holder, command, timeout=120)
    assert support.succeed("shared-host-again", timeout=rollouts.ALL_TIERS).changed() == {}
