#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: postgresql_drain
short_description: Move the primary role and the clients off a member of PostgreSQL
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Sends new connections to the other members, switches over if the member is the primary, and closes its connections between their transactions.
  - During the switchover the poolers of all members hold new queries. Connections with session pooling are closed after their running transaction.
  - If the module is killed, the poolers resume after about a minute, and the member accepts connections again after five.
  - The only member of a cluster is left as it is.
extends_documentation_fragment:
  - novacorrente.platform.postgresql
attributes:
  check_mode:
    support: full
    description: Names a replica that could become the primary.
  diff_mode:
    support: none
    description: There is nothing to show.
  idempotent:
    support: partial
    description: V(drained) always reports a change, as it renews the drain.
  platform:
    support: full
    platforms: posix
    description: The platforms the module runs on.
options:
  member:
    description: Name of the member.
    type: str
    required: true
  state:
    description: V(drained) moves everything off the member. V(ready) lets it accept new connections again.
    type: str
    choices: [drained, ready]
    default: drained
  pause_timeout:
    description: Seconds for which new queries are held while running transactions end. After three attempts the module fails, and the primary stays.
    type: float
    default: 5
  drain_timeout:
    description: Seconds to wait for the member's own connections to close.
    type: float
    default: 15
  force:
    description: Whether the member may stop with transactions that do not end, and without a replica that could replace it.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Move everything off this member
  novacorrente.platform.postgresql_drain:
    member: "{{ inventory_hostname }}"
    cluster:
      members: "{{ groups['postgresql'] | novacorrente.platform.members(hostvars, 5432) }}"
      login: "{{ lookup('ansible.builtin.file', '/srv/platform/postgresql/current/secrets/login.json') | from_json }}"
      tls_directory: /srv/platform/postgresql/live/tls
"""

RETURN = r"""
successor:
  description: The member that has become the primary. Empty without a switchover.
  returned: success
  type: str
paused_seconds:
  description: How long the poolers held queries for the switchover.
  returned: after a switchover
  type: float
connections_left:
  description: Connections that were still open after O(drain_timeout).
  returned: after a drain
  type: int
"""

import concurrent.futures
import contextlib
import functools
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch, gate, poolers
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import OPTION, Cluster, ClusterError, Session, cluster_of, wait_until

# The applications' proxies check a member every two seconds.
NOTICE = 2.5
ATTEMPTS = 3
# Less than the minute after which a pooler resumes by itself.
PROMOTION_TIMEOUT = 35.0
CHECKPOINT_TIMEOUT = 900.0


def tell_router(cluster: Cluster, name: str, path: str) -> bool:
    """Whether it changed anything. A router that does not answer has no clients, or finds the primary by its own checks."""
    with contextlib.suppress(ClusterError):
        return bool(cluster.call(name, "router", "POST", path, timeout=2)["changed"])
    return False


def promoted(replicas: t.Mapping[str, Session]) -> str:
    for name, session in replicas.items():
        with contextlib.suppress(ClusterError):
            if not session.value("SELECT pg_is_in_recovery()"):
                return name
    return ""


def switch_over(cluster: Cluster, snapshot: gate.Snapshot, old: str, pause_timeout: float, force: bool) -> tuple[str, float]:
    """Returns the new primary, and the seconds for which queries were held. Raises ClusterError.

    The replicas elect it. Patroni would promote a named candidate without comparing its log with that of the others,
    and these would sleep for two seconds before they follow it and confirm its commits.
    """
    others = [member.name for member in snapshot if member.name != old and not member.server.error]
    reachable = [member.name for member in snapshot if not member.router.error]
    # The shutdown has little left to write then.
    with cluster.server(old, timeout=CHECKPOINT_TIMEOUT) as session:
        session.rows("CHECKPOINT")
    with concurrent.futures.ThreadPoolExecutor(1) as pool, contextlib.ExitStack() as stack:
        replicas = {name: stack.enter_context(cluster.server(name)) for name in others}
        with poolers.paused(cluster, reachable, pause_timeout, force) as began:
            # Patroni answers once the lock has moved, which can be before the promotion or a second after it.
            asked = pool.submit(cluster.call, old, "patroni", "POST", "/switchover", {"leader": old}, PROMOTION_TIMEOUT)
            wait_until(lambda: promoted(replicas) or (asked.done() and asked.exception()), PROMOTION_TIMEOUT, 0.02)
            new = promoted(replicas)
            if new:
                together({name: functools.partial(tell_router, cluster, name, f"/primary/{new}") for name in reachable})
        held = time.monotonic() - began
        problem = asked.exception()
    # The new primary's Patroni has the last word: the old one gives up waiting early.
    new = wait_until(lambda: cluster.leader_among(others), PROMOTION_TIMEOUT)
    if not new:
        raise ClusterError(f"no replica has become the primary: {problem or 'Patroni gave no reason'}")
    return new, held


def drain(cluster: Cluster, params: t.Mapping[str, t.Any], check_mode: bool) -> dict[str, t.Any]:
    name, snapshot = params["member"], fetch.fetch(cluster)
    leads = name in [member.name for member in gate.primaries(snapshot)]
    successor = next((member.name for member in gate.candidates(snapshot)), "") if leads else ""
    result: dict[str, t.Any] = {"changed": True, "successor": successor}
    # A dry run comes before the rollout has brought other members back.
    if check_mode:
        return result
    if leads and not successor and not params["force"]:
        raise ClusterError("no replica is in sync, so none can replace the primary")
    if tell_router(cluster, name, "/drain"):
        time.sleep(NOTICE)
    for attempt in range(1, ATTEMPTS + 1) if successor else ():
        force = params["force"] and attempt == ATTEMPTS
        try:
            elected, held = switch_over(cluster, snapshot, name, params["pause_timeout"], force)
        except poolers.Busy as exc:
            if attempt == ATTEMPTS:
                raise ClusterError(f"{exc}, {ATTEMPTS} times. It is still the primary. Find them in pg_stat_activity, or abort them by force") from exc
            time.sleep(params["pause_timeout"])
        else:
            result.update(successor=elected, paused_seconds=round(held, 2))
            break
    return {**result, "connections_left": poolers.close_clients(cluster, name, params["drain_timeout"])}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "cluster": OPTION,
            "member": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["drained", "ready"], "default": "drained"},
            "pause_timeout": {"type": "float", "default": 5},
            "drain_timeout": {"type": "float", "default": 15},
            "force": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    cluster, name = cluster_of(module), module.params["member"]
    if name not in cluster.members:
        module.fail_json(msg=f"member is {name!r}; accepted is one of {', '.join(cluster.members)}.")
    if len(cluster.members) == 1:
        module.exit_json(changed=False, successor="")
    if module.params["state"] == "ready":
        module.exit_json(changed=not module.check_mode and tell_router(cluster, name, "/undrain"), successor="")
    try:
        result = drain(cluster, module.params, module.check_mode)
    except ClusterError as exc:
        tell_router(cluster, name, "/undrain")
        module.fail_json(msg=f"{name} was not drained: {exc}.")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
