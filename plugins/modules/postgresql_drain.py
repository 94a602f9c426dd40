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
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Names a replica that could become the primary.
  idempotent:
    support: partial
    description: V(drained) always reports a change, as it renews the drain.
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
    description:
      - Whether the member may stop with transactions that do not end, and without a replica that could replace it.
      - The drain then also goes on if the member's router or the primary's server does not answer in time.
    type: bool
    default: false
  root:
    description:
      - Directory under which the tiers are stored. Set it only if the task runs on the member's own host.
      - With it, the drain kills the member's etcd and starts it again, so that the primary's Patroni uses another one.
        Without it, a stop of the member can interrupt the primary for some seconds.
      - If the module is killed while etcd is stopped, the next deployment starts it.
    type: path
"""

EXAMPLES = r"""
- name: Move everything off this member
  novacorrente.platform.postgresql_drain:
    member: "{{ inventory_hostname }}"
    root: /srv/platform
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


from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import OPTION, ClusterError, cluster_of
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.drain import drain, tell_router


def main() -> None:
    module = MaskingModule(
        argument_spec={
            "cluster": OPTION,
            "member": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["drained", "ready"], "default": "drained"},
            "pause_timeout": {"type": "float", "default": 5},
            "drain_timeout": {"type": "float", "default": 15},
            "force": {"type": "bool", "default": False},
            "root": {"type": "path"},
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
