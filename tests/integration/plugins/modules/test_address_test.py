# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of a virtual address, on hosts that are network namespaces of the test's own."""

import os
import subprocess
import sys

import pytest
from plays import REPOSITORY

VIP = "192.0.2.10"
ATTEMPT = """
import sys
from ansible_collections.novacorrente.platform.plugins.module_utils._host.address_test import attempt
print(attempt(*sys.argv[1:], 22))
"""
# Hosts 1 and 2 at a router. No server runs, so each refuses connections.
HOSTS = f"""
set -e
mount -t tmpfs none /run
for n in 1 2; do
  ip netns add h$n
  ip link add port$n up type veth peer name eth0 netns h$n
  ip -n h$n link set eth0 up
  ip -n h$n link set lo up
done
attempt() {{
  ip netns exec h$1 "$PYTHON" -c "$ATTEMPT" {VIP} 192.0.2.$1 192.0.2.$2
  ip -n h$1 -oneline address show to {VIP}
}}
"""
SWITCH = """
ip link add switch up type bridge
for n in 1 2; do
  ip link set port$n master switch
  ip -n h$n address add 192.0.2.$n/24 dev eth0
done
"""
# As with rented servers: each host has a single address, and the provider routes only that to it.
PROVIDER = """
sysctl -qw net.ipv4.ip_forward=1
for n in 1 2; do
  ip address add 198.51.100.1/32 dev port$n
  ip route add 192.0.2.$n dev port$n
  ip -n h$n address add 192.0.2.$n/32 dev eth0
  ip -n h$n route add default via 198.51.100.1 dev eth0 onlink
done
"""
NO_ANSWERS = "ip -n h2 route add blackhole 192.0.2.1"


@pytest.mark.parametrize(
    ("network", "outcomes"),
    [
        (SWITCH, ["held", "held"]),
        (PROVIDER, ["not delivered", "not delivered"]),
        (f"{PROVIDER}ip route add {VIP} dev port1", ["held", "not delivered"]),
        (f"{SWITCH}ip address add {VIP}/24 dev switch", ["in use", "in use"]),
        (SWITCH + NO_ANSWERS, ["not tried", "not tried"]),
    ],
    ids=["own network", "rented", "floating address", "another machine", "hosts apart"],
)
def test_the_outcome_on_two_hosts_in_turn_and_no_address_is_left(network, outcomes):
    environment = {
        "PATH": f"{os.environ['PATH']}:/usr/sbin",
        "PYTHON": sys.executable,
        "ATTEMPT": ATTEMPT,
        "PYTHONPATH": str(REPOSITORY / ".ansible/collections"),
    }
    script = f"{HOSTS}{network}\nattempt 1 2\nattempt 2 1"
    words = ["unshare", "--map-root-user", "--net", "--mount", "sh", "-c", script]
    done = subprocess.run(words, env=environment, capture_output=True, text=True, timeout=60)
    assert done.stdout.splitlines() == outcomes, done.stderr
