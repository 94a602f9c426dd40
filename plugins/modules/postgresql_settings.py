#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: postgresql_settings
short_description: Configure a PostgreSQL cluster, its users, databases and extensions
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds the primary, compares what it has with what is wanted, and changes what differs.
  - A database belongs to the role C(owner_<database>), which has no login. Its users act as that role, and no other user may connect.
  - No database and no extension is ever dropped. Users that O(users) does not list are left alone.
extends_documentation_fragment:
  - novacorrente.platform.postgresql
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Lists the changes.
  diff_mode:
    support: none
    description: RV(changes) says what differs.
  idempotent:
    support: full
    description: Passwords are compared with their stored verifiers.
options:
  config:
    description: Patroni's configuration in etcd. It replaces what is there, except a pause.
    type: dict
    required: true
  users:
    description: The users.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the user.
        type: str
        required: true
      password:
        description: Its password. Only a SCRAM verifier reaches the server.
        type: str
      kind:
        description:
          - V(owner) owns O(users[].database). V(backup) does too, and may read the write-ahead log.
          - V(pooler) may read the verifiers of other users, V(monitor) the statistics, and V(superuser) everything.
        type: str
        choices: [owner, superuser, pooler, monitor, backup]
        default: owner
      database:
        description: Its database, which is created.
        type: str
      former_databases:
        description: Databases in which it keeps the rights that it has. It loses those in any other.
        type: list
        elements: str
        default: []
      extensions:
        description: Extensions to create in that database.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes the user. What it owns goes to the owner of the database.
        type: str
        choices: [present, absent]
        default: present
  tracked:
    description:
      - Names among O(users) that are marked on the server.
      - If this option is given, a marked user that O(users) lacks is removed.
    type: list
    elements: str
  complete:
    description:
      - Whether all members run their new release. Then etcd forgets hosts that have left, and servers restart where a parameter still needs it.
      - A lower C(max_connections) needs that, since a replica cannot go below its primary. Queries are held while the primary restarts.
      - The module then also warns of an old Patroni, and of indexes whose collation has changed its version.
    type: bool
    default: false
  required:
    description: Whether a cluster without a primary fails the task. Otherwise nothing is changed then.
    type: bool
    default: true
  sync_timeout:
    description: Seconds to wait for new members to copy the data.
    type: int
    default: 3600
"""

EXAMPLES = r"""
- name: Create a database with its owner
  novacorrente.platform.postgresql_settings:
    cluster:
      members: "{{ groups['postgresql'] | novacorrente.platform.members(hostvars, 5432) }}"
      login: "{{ lookup('ansible.builtin.file', '/srv/platform/postgresql/current/secrets/login.json') | from_json }}"
      tls_directory: /srv/platform/postgresql/live/tls
    config: "{{ patroni_config }}"
    users:
      - {name: reports, password: "{{ vault_reports_password }}", database: reports, extensions: [pg_trgm]}
"""

RETURN = r"""
changes:
  description: What was changed, or would be.
  returned: always
  type: list
  elements: str
  sample: ["database reports: created"]
"""

import time

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch, gate, outdated
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import settings as accounts
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import (
    OPTION,
    ClusterError,
    cluster_of,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.configure import ELECTION_TIMEOUT, Settings, settled


def main() -> None:
    user = {
        "name": {"type": "str", "required": True},
        "password": {"type": "str", "no_log": True},
        "kind": {"type": "str", "choices": list(accounts.KINDS), "default": accounts.OWNER},
        "database": {"type": "str"},
        "former_databases": {"type": "list", "elements": "str", "default": []},
        "extensions": {"type": "list", "elements": "str", "default": []},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    }
    module = MaskingModule(
        argument_spec={
            "cluster": OPTION,
            "config": {"type": "dict", "required": True},
            "users": {"type": "list", "elements": "dict", "default": [], "options": user},
            "tracked": {"type": "list", "elements": "str"},
            "complete": {"type": "bool", "default": False},
            "required": {"type": "bool", "default": True},
            "sync_timeout": {"type": "int", "default": 3600},
        },
        supports_check_mode=True,
    )
    params = module.params
    problems = list(dict.fromkeys(accounts.problems(params["users"])))
    if problems:
        module.fail_json(msg=" ".join(problems), changes=[])
    cluster, waits = cluster_of(module), not module.check_mode
    snapshot = settled(cluster, ELECTION_TIMEOUT if waits and params["required"] else 0, params["sync_timeout"] if waits else 0)
    primary = gate.primary_of(snapshot)
    if primary is None:
        states = "; ".join(f"{member.name}: {member.server.error or 'answers'}" for member in snapshot)
        text = f"The cluster has no primary that holds the leader lock ({states})."
        if params["required"]:
            module.fail_json(msg=text, changes=[])
        module.exit_json(msg=text, changed=False, changes=[])
    settings = Settings(cluster, primary.name, module.check_mode)
    try:
        settings.follow_addresses()
        settings.set_users(params["users"], params["tracked"])
        if settings.configure(params["config"]) and waits:
            # Each Patroni reads it in its next cycle.
            time.sleep(3 * params["config"].get("loop_wait", 10))
            snapshot = fetch.fetch(cluster)
        if params["complete"]:
            versions = {member.name: member.patroni.version for member in snapshot}
            for warning in outdated.patroni_warnings(versions) + settings.collation_warnings():
                module.warn(warning)
            settings.forget_former_members(snapshot)
            settings.restart_pending(snapshot)
    except ClusterError as exc:
        module.fail_json(msg=f"PostgreSQL on {primary.name}: {exc}.", changed=bool(settings.changes), changes=settings.changes)
    module.exit_json(changed=bool(settings.changes), changes=settings.changes)


if __name__ == "__main__":
    main()
