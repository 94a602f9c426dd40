#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: postgresql_gate
short_description: Whether a member of a PostgreSQL cluster may stop, or is back
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Asks PostgreSQL, Patroni, etcd and the router of every member. It writes nothing.
  - The margin is the number of further members that can be lost with commits still acknowledged. That takes a primary, a synchronous replica and a
    majority of etcd. In phase V(before) the target is not counted.
extends_documentation_fragment:
  - novacorrente.platform.gate
  - novacorrente.platform.postgresql
options:
  hand_over:
    description: Whether the caller switches over before it stops a primary, with M(novacorrente.platform.postgresql_drain). Otherwise a primary may not stop.
    type: bool
    default: false
  max_lag:
    description: Bytes of the write-ahead log that a replica may be behind.
    type: int
    default: 16777216
notes:
  - V(PG_UNSEEN), V(PG_PATRONI_UNSEEN), V(PG_ETCD_UNSEEN) and V(PG_ROUTER_UNSEEN), no answer. Check the network, the certificate and the password.
  - V(PG_DOWN), V(PG_PATRONI_DOWN), V(PG_ETCD_DOWN), V(PG_ROUTER_DOWN) and V(PG_POOLER), it does not run. Read the container's log.
  - V(PG_STARTING), V(PG_ETCD_JOINING), V(PG_NOT_SYNCHRONOUS), V(PG_LAG) and V(PG_ROUTE), the member is on its way.
  - V(PG_NO_PRIMARY) and V(PG_NO_LEADER), a failover is under way. If it lasts, see C(docs/runbooks/postgresql-recovery.md).
  - V(PG_TWO_PRIMARIES), V(PG_FOREIGN_DATA) and V(PG_ETCD_SPLIT), the members are not one cluster. Restart nothing until you know which has your data.
  - V(PG_PAUSED), somebody has paused Patroni. Run C(patronictl resume).
  - V(PG_ASYNCHRONOUS), synchronous replication is off. C(site.yml) turns it on. V(PG_NO_SYNCHRONOUS_STANDBY), writes wait for a replica.
  - V(PG_NOT_STREAMING), V(PG_TIMELINE) and V(PG_SLOT_LOST), a replica does not follow the primary. If it lasts, run C(patronictl reinit).
  - V(PG_PENDING_RESTART), a parameter takes effect only after a restart. C(site.yml) does that.
  - V(PG_ETCD_QUORUM), V(PG_ETCD_ALARM) and V(PG_ETCD_MEMBERS), etcd has no majority, refuses writes, or counts a host that has left.
  - V(PG_PRIMARY), V(PG_LAST), V(PG_LAST_REPLICA), V(PG_LAST_ROUTER) and V(PG_ETCD_MAJORITY), the others cannot do without the target.
  - V(PG_VERSION) and V(PG_NOT_RESTARTED), the server is not the one that O(expect_version) and O(not_before) describe.
  - V(PG_MEMBERS), O(target) is not a member.
"""

EXAMPLES = r"""
- name: Ask whether this member may stop after a switchover
  novacorrente.platform.postgresql_gate:
    phase: before
    target: "{{ inventory_hostname }}"
    hand_over: true
    cluster:
      members: "{{ groups['postgresql'] | novacorrente.platform.members(hostvars, 5432) }}"
      login: {username: admin, password: "{{ postgresql_admin_password }}", control_password: not needed to read}
      tls_directory: /srv/platform/postgresql/live/tls
"""

RETURN = r"""
verdict:
  description: One of V(pass), V(wait), V(fail) and V(unknown). V(wait) only where O(wait=false).
  returned: always
  type: str
reasons:
  description: The findings that keep the gate from passing, each with C(code), C(verdict), C(subject), C(text) and C(key).
  returned: always
  type: list
  elements: dict
tolerated:
  description: Keys of findings that the policy overruled.
  returned: always
  type: list
  elements: str
observed:
  description:
    - The C(primary), the voting members of C(etcd), and in C(outage) what clients notice of a rollout.
    - C(members) has each server's C(version), C(role), C(timeline) and C(lag), or its C(error).
  returned: always
  type: dict
margin:
  description: Further members that can be lost with commits still acknowledged. Negative where too few are left now.
  returned: always
  type: int
progress:
  description: Grows while the target, or all members, catch up. None before a change.
  returned: always
  type: float
elapsed:
  description: Seconds that the gate took.
  returned: always
  type: float
polls:
  description: How many times it asked.
  returned: always
  type: int
history:
  description: The last 30 changes of the findings, with the seconds since the gate began.
  returned: always
  type: list
  elements: dict
"""


from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import module as gate
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import gate as postgresql
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import OPTION, cluster_of


def main() -> None:
    module = MaskingModule(
        argument_spec={
            **gate.OPTIONS,
            "cluster": OPTION,
            "hand_over": {"type": "bool", "default": False},
            "max_lag": {"type": "int", "default": postgresql.MAX_LAG},
        },
        supports_check_mode=True,
    )
    cluster = cluster_of(module)
    gate.run(
        module,
        "postgresql",
        lambda: fetch.fetch(cluster),
        lambda snapshot, question, _earlier: postgresql.evaluate(snapshot, question, module.params["max_lag"], module.params["hand_over"]),
    )


if __name__ == "__main__":
    main()
