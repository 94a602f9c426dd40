#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: edge_handover
short_description: Move the virtual address to another host of the edge without losing a request
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - When an address moves, packets of open connections reach its new holder, who knows nothing of them and resets them. With V(expected) the others
    are told to hand such packets on to the old holder for a while, so that he can end what he has begun.
  - Then V(left) stops keepalived on the old holder, waits until the address answers elsewhere and clients have left, and stops nginx and HAProxy, which
    end what they have.
    The containers are started again by the next release, or by the playbook C(repair).
  - Behind an external load balancer, V(drained) waits until another host has been healthy for long enough, stops the container that answers the
    health URL, and then goes on like V(left).
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: Looks only.
  idempotent:
    support: full
    description: A host that does not hold the address has nothing to leave.
requirements:
  - nftables, with C(fwd) in the family C(netdev) (Linux 4.2 or later)
options:
  state:
    description:
      - V(expected) on the hosts that may get the address; V(left) on the host that gives it away.
      - V(drained) on a host that a load balancer is to stop using.
    type: str
    choices: [expected, left, drained]
    required: true
  virtual_address:
    description: The address that moves.
    type: str
    required: true
  address:
    description: For V(expected) the host's own address in the network of the edge, which names the interface.
    type: str
  holder:
    description: For V(expected) the own address of the host that gives the virtual one away. It must be in the same network.
    type: str
  health_url:
    description: For V(drained) the health URL of this host. A host on which it fails has nothing to drain.
    type: str
    version_added: 0.3.0
  other_health_urls:
    description: For V(drained) the health URLs of the other hosts. Nothing is stopped unless one of them answers for O(noticed_after) seconds.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  noticed_after:
    description: For V(drained) the seconds that the load balancer needs to take a host out, or to put it back.
    type: int
    default: 30
    version_added: 0.3.0
  port:
    description: For V(left) the TCP port on which the virtual address must answer before this host stops to.
    type: int
    default: 443
  leaving:
    description:
      - For V(left) the seconds in which clients may leave by themselves, which is nginx's C(keepalive_time) and a little more. Whoever has his connection
        closed by a server that stops may just have sent a request.
    type: int
    default: 0
  status_url:
    description: For V(left) nginx's C(stub_status), which tells on the host itself whether clients are left.
    type: str
    default: http://127.0.0.1:8081/status
  timeout:
    description:
      - For V(left) the seconds that nginx and HAProxy each have to end what they have; what lasts longer is cut.
      - For V(expected) the seconds for which packets are handed on. The rule is without effect afterwards, whatever becomes of the rollout.
    type: int
    default: 10
"""

EXAMPLES = r"""
- name: Prepare the other host for connections that edge1 has
  novacorrente.platform.edge_handover:
    state: expected
    virtual_address: 192.0.2.10
    address: 192.0.2.12
    holder: 192.0.2.11
    timeout: 60
  delegate_to: edge2
  become: true

- name: Give the virtual address away
  novacorrente.platform.edge_handover:
    state: left
    virtual_address: 192.0.2.10
  become: true
"""

RETURN = r"""
held:
  description: Whether the host held the virtual address. For V(drained), whether its health URL answered.
  returned: always
  type: bool
  sample: true
"""

import http.client
import json
import time
import urllib.request

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.addresses import listens
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import wait_until
from ansible_collections.novacorrente.platform.plugins.module_utils._host.undo import repair

# Seconds in which another host must have taken the address.
WAIT_TIMEOUT = 10
WITHOUT_PROXY = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def rules(device: str, virtual_address: str, holder: str, seconds: int) -> str:
    """What a host does with packets for the virtual address until ``seconds`` have passed: connections that begin here are its own, others are handed on.

    Before connection tracking, so that neither it nor Docker's translation sees what belongs to somebody else.
    """
    return f"""
table netdev platform_handover
delete table netdev platform_handover
table netdev platform_handover {{
  set moving {{
    type ipv4_addr
    flags timeout
    elements = {{ {virtual_address} timeout {seconds}s }}
  }}
  set own {{
    type ipv4_addr . inet_service . inet_service
    size 262144
    flags dynamic, timeout
    timeout {seconds}s
  }}
  chain arriving {{
    type filter hook ingress device "{device}" priority 0; policy accept;
    meta pkttype != host accept
    ip daddr != @moving accept
    tcp flags & (syn | ack) == syn update @own {{ ip saddr . tcp sport . tcp dport }} accept
    meta l4proto tcp ip saddr . tcp sport . tcp dport != @own fwd ip to {holder} device "{device}"
  }}
}}
"""


def device_of(module: AnsibleModule, address: str) -> str:
    """The interface that has an address; empty where none has."""
    _code, out, _err = module.run_command(["ip", "-json", "-4", "address", "show", "to", f"{address}/32"], check_rc=True)
    return next((str(row["ifname"]) for row in json.loads(out or "[]") if row.get("addr_info")), "")


def clients(url: str) -> int:
    """How many connections nginx has beside the one that asks; 0 where it does not answer."""
    try:
        with WITHOUT_PROXY.open(url, timeout=2) as answer:
            return int(answer.read().split()[2]) - 1
    except (OSError, ValueError, IndexError):
        return 0


def stop(module: AnsibleModule, service: str, seconds: int) -> None:
    module.run_command(docker.command("stop", "--time", str(seconds), f"edge-{service}-1"), check_rc=True)


def finish(module: AnsibleModule) -> None:
    """End what this host still has, once no new client comes."""
    if module.params["leaving"]:
        wait_until(lambda: not clients(module.params["status_url"]), module.params["leaving"], 0.5)
    # nginx first: it needs HAProxy for what it still answers.
    stop(module, "nginx", module.params["timeout"])
    stop(module, "haproxy", module.params["timeout"])


def leave(module: AnsibleModule, journal: Journal, address: str) -> None:
    """Give the address away."""
    journal.begin("edge.handover", "containers", "the virtual address was given away", project="edge")
    stop(module, "keepalived", 5)
    if not wait_until(lambda: listens(address, module.params["port"], 1), WAIT_TIMEOUT):
        repair(journal, ["edge.handover"])
        module.fail_json(msg=f"No other host took {address} within {WAIT_TIMEOUT} s, so this one has it again.")
    finish(module)


def is_healthy(url: str) -> bool:
    try:
        with WITHOUT_PROXY.open(url, timeout=5):
            return True
    except (OSError, http.client.HTTPException):
        return False


def another_serves(urls: list[str], seconds: int) -> bool:
    """Wait until one of the URLs has answered for ``seconds`` without a failure. Its host may just have been restarted."""
    end = time.monotonic() + 2 * seconds + WAIT_TIMEOUT
    since: dict[str, float] = {}
    while time.monotonic() < end:
        since = {url: since.get(url, time.monotonic()) for url in urls if is_healthy(url)}
        if any(time.monotonic() - begin >= seconds for begin in since.values()):
            return True
        time.sleep(0.5)
    return False


def drain(module: AnsibleModule, journal: Journal) -> None:
    """Have the load balancer use the others. The container fails its health URL for a while before it stops."""
    urls, seconds = module.params["other_health_urls"], module.params["noticed_after"]
    if not another_serves(urls, seconds):
        module.fail_json(msg=f"No other host of the edge was healthy for {seconds} s ({', '.join(urls)}), so this one keeps serving.")
    journal.begin("edge.handover", "containers", "the host was taken out of the load balancer", project="edge")
    stop(module, "health", seconds + 5)
    finish(module)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["expected", "left", "drained"], "required": True},
            "virtual_address": {"type": "str", "required": True},
            "address": {"type": "str"},
            "holder": {"type": "str"},
            "health_url": {"type": "str"},
            "other_health_urls": {"type": "list", "elements": "str", "default": []},
            "noticed_after": {"type": "int", "default": 30},
            "port": {"type": "int", "default": 443},
            "leaving": {"type": "int", "default": 0},
            "status_url": {"type": "str", "default": "http://127.0.0.1:8081/status"},
            "timeout": {"type": "int", "default": 10},
            "root": {"type": "path", "default": "/srv/platform"},
        },
        required_if=[("state", "expected", ["address", "holder"]), ("state", "drained", ["health_url"])],
        supports_check_mode=True,
    )
    params = module.params
    journal = Journal(params["root"])
    if not module.check_mode:
        journal.claim()
    held = is_healthy(params["health_url"]) if params["state"] == "drained" else bool(device_of(module, params["virtual_address"]))
    # Who holds the address has its connections himself.
    changes = held == (params["state"] != "expected")
    if changes and not module.check_mode:
        if params["state"] == "left":
            leave(module, journal, params["virtual_address"])
        elif params["state"] == "drained":
            drain(module, journal)
        else:
            device = device_of(module, params["address"])
            if not device:
                module.fail_json(msg=f"address: no interface of this host has {params['address']}.")
            text = rules(device, params["virtual_address"], params["holder"], params["timeout"])
            module.run_command(["nft", "--file", "-"], data=text, check_rc=True)
    module.exit_json(changed=changes, held=held)


if __name__ == "__main__":
    main()
