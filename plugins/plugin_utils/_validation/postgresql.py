# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The size of a PostgreSQL cluster, its zones, its memory, its parameters and its accounts.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import settings
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.gate import slot_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, mebibytes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql.parameters import BACKUP_SLOT, BY_VARIABLE, RESERVED
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of

LEAST_MIB = {"postgresql_memory_limit": 256, "postgresql_wal_keep_limit": 256}
# The first member's values are stored in etcd for all.
CLUSTER_WIDE = ("postgresql_max_connections", "postgresql_leader_ttl", "postgresql_accounts", "postgresql_extensions")
OWN_USERS = ("admin", "backup", *(name + login for name in ("member", "pooler", "monitor") for login in ("", "_b")))


def check_postgresql(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    check_shape(findings, name, members, hosts)
    for host in members:
        for variable, value, problem, accepted in wrong_settings(hosts.get(host, {}), hosts.get(members[0], {})):
            findings.add(
                "POSTGRESQL_SETTING", problem, host, variable=variable, value=value, accepted=accepted, fix=f"Change {variable} where the inventory sets it."
            )


def check_shape(findings: Findings, name: str, members: t.Sequence[str], hosts: Hosts) -> None:
    count, majority = len(members), len(members) // 2 + 1
    about = {"variable": f"group {name}", "value": show(list(members))}
    if count % 2 == 0:
        text = f"The cluster postgresql has {count} members, which survive no more losses than {count - 1}."
        findings.add("POSTGRESQL_EVEN", text, members, **about, accepted="1, 3 or 5 members", fix=f"Add or remove one host of the group {name}.")
    slots = [BACKUP_SLOT, *map(slot_of, members)]
    for host in (host for host in members if slots.count(slot_of(host)) > 1):
        text = f"The replication slot of {host} would have the name {slot_of(host)}, which another member or the backups use."
        accepted = f"host names that differ in their letters and digits, other than {BACKUP_SLOT}"
        findings.add("POSTGRESQL_SETTING", text, host, **about, accepted=accepted, fix=f"Rename {host} in the inventory.")
    for zone, names in sorted(zones_of(hosts, members).items()) if count >= 3 and several_zones(hosts) else ():
        if count - len(names) < majority:
            findings.add(
                "POSTGRESQL_ZONE_LOSS",
                f"PostgreSQL does not survive the loss of zone {zone}: it has {listing(names)}, {len(names)} of {count} members; a failover needs {majority}.",
                members,
                variable="platform_zone",
                value=show(zone),
                accepted=f"at most {count - majority} members of postgresql in one zone",
                fix=f"Move members of postgresql from zone {zone} to other zones.",
            )


def wrong_settings(values: Values, first: Values) -> t.Iterator[tuple[str, str, str, str]]:
    """The variable, its value, the problem and what is accepted. A value of the wrong type has a finding of its own."""
    for variable, least in LEAST_MIB.items():
        size = mebibytes(values.get(variable))
        if size is not None and size < least:
            yield variable, show(values[variable]), f"{variable} is too small.", f"{least}m or more"
    for variable in (each for each in CLUSTER_WIDE if values.get(each) != first.get(each)):
        yield variable, "not that of the first member", f"The members of PostgreSQL differ in {variable}.", "the same value on all members"
    parameters = values.get("postgresql_parameters")
    for key, value in parameters.items() if isinstance(parameters, t.Mapping) else ():
        parameter = str(key).lower()
        if parameter in RESERVED:
            accepted = f"the variable {BY_VARIABLE[parameter]}" if parameter in BY_VARIABLE else "other parameters: failover and backups rely on this one"
            yield f"postgresql_parameters.{key}", show(value), f"The role sets the parameter {parameter} itself.", accepted
        elif not isinstance(value, (str, int, float)):
            yield f"postgresql_parameters.{key}", show(value), f"The parameter {parameter} has no plain value.", "a text, a number, true or false"
    given = values.get("postgresql_accounts")
    defaults = {"name": "", "password": "", "kind": settings.OWNER, "database": "", "extensions": [], "state": "present"}
    users = [{**defaults, **user} for user in (given if isinstance(given, list) else ()) if isinstance(user, t.Mapping)]
    users = [user for user in users if all(isinstance(user[key], type(value)) for key, value in defaults.items() if key != "password")]
    taken = [f"The platform uses the name {user['name']!r}." for user in users if user["name"] in OWN_USERS or user["name"].startswith("app_")]
    taken += ["The backups use the database 'ledger'." for user in users if user["database"] == "ledger"]
    for problem in [*taken, *settings.problems([{**user, "extensions": [str(each) for each in user["extensions"]]} for user in users])]:
        yield "postgresql_accounts", show([user["name"] for user in users]), problem, "users with a name, a password and a database of their own"
