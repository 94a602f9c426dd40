# SPDX-License-Identifier: GPL-3.0-or-later
"""With platform_ssh_tunnel, a controller that reaches only SSH runs the gates, the cluster settings, the canary and the probe of all tiers."""

import socket

import pytest

from harness import lab_hosts, rollouts, support

pytestmark = [pytest.mark.long, pytest.mark.tidy]


def test_a_rollout_needs_only_ssh():
    addresses = ", ".join([support.vip(), *map(support.address, support.hosts())])
    only_ssh = f"type filter hook output priority 0; ip daddr {{ {addresses} }} tcp dport != 22 ct state new reject;"
    with lab_hosts.outgoing_rules(only_ssh):
        with pytest.raises(OSError):
            socket.create_connection((support.vip(), 443), 2)
        run = rollouts.converge("ssh-tunnel", platform_ssh_tunnel=True, platform_restart="api")
    assert run.code == 0 and "did not make a silence" not in run.text, run.text[-4000:]
    rollouts.assert_unnoticed()
    assert {"api", "s3", "mongodb", "redis"} <= {kind["kind"] for kind in rollouts.report()["kinds"]}
