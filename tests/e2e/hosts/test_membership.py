# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts join a tier while it serves, and tiers share hosts."""

from __future__ import annotations

import json
import pathlib

import pytest

from harness import load, rollouts, support

pytestmark = pytest.mark.long
PEERS = "/srv/platform/edge/live/keepalived/peers.conf"


def holds(host: str) -> bool:
    """Whether a host has the virtual address."""
    return bool(support.ssh(host, f"ip -oneline address show to {support.vip()}"))


def moves(host: str) -> str:
    """What has happened to the virtual address on a host since it was watched."""
    return support.ssh(host, f"grep -F {support.vip()} /run/watched || true; systemctl stop watched", check=False)


def test_a_new_edge_host_leaves_the_virtual_address_where_it_is():
    """One that the holder has never heard of, as in a platform that had one edge host."""
    holder, new = sorted(support.group("edge"), key=holds, reverse=True)
    assert (holds(holder), holds(new)) == (True, False)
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


def test_tiers_that_share_a_host_reach_each_other(tmp_path: pathlib.Path):
    """The API beside the edge: HAProxy reaches it on its own host, and it reaches the buckets at the virtual address that its own host holds."""
    edges = support.group("edge")
    shared = tmp_path / "shared.json"
    shared.write_text(json.dumps({"api": {"hosts": dict.fromkeys(edges, {})}}))
    holder = next(host for host in edges if holds(host))
    haproxy = f"docker exec edge-haproxy-1 timeout 3 bash -c '</dev/tcp/{support.address(holder)}/8001'"
    buckets = f"docker exec api-api-1 python3 -c 'import socket; socket.create_connection((\"{support.vip()}\", 9000), 3)'"
    try:
        run = support.playbook("shared-host", "-i", str(shared), timeout=rollouts.ALL_TIERS)
        assert run.code == 0, run.text[-4000:]
        holder = next(host for host in edges if holds(host))
        for command in (haproxy, buckets):
            support.ssh(holder, command)
        support.ssh(holder, "systemctl restart docker", timeout=120)
        for command in (haproxy, buckets):
            support.ssh(holder, command)
        again = support.playbook("shared-host-again", "-i", str(shared), timeout=rollouts.ALL_TIERS)
        assert (again.code, again.changed()) == (0, {}), again.text[-4000:]
    finally:
        # First those that send requests there.
        back = rollouts.converge("shared-no-more", platform_accept_risks=["TIER_LEFT"])
        for host in edges:
            support.ssh(host, "docker ps --all --quiet --filter label=novacorrente.tier=api | xargs -r docker rm --force; rm -rf /srv/platform/api")
    assert back.code == 0, back.text[-4000:]
