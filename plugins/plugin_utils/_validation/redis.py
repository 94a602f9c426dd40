# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The majority of Redis' Sentinels, the memory of its servers, and the databases that can search.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external, numbered
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values, mebibytes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of

# Part of the memory limit that the data may take: the rest is for buffers of replicas, and for what changes while a snapshot is written.
REDIS_DATA_PART = 0.75


def check_redis(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    for host in members:
        _check_redis_memory(findings, host, hosts.get(host, {}))
        _check_search(findings, host, hosts.get(host, {}))
    count = len(members)
    majority = count // 2 + 1
    if count >= tier.minimum and count % 2 == 0:
        findings.add(
            "REDIS_EVEN",
            f"The cluster redis has {count} Sentinels: a split into two halves leaves none with the majority of {majority}, "
            f"and {count} survive no more losses than {count - 1}.",
            members,
            variable=f"group {name}",
            value=show(list(members)),
            accepted="an odd number, 3 or more",
            fix="Add or remove one host of the group redis.",
        )
    if count < tier.minimum:
        return
    zones = zones_of(hosts, members)
    if not several_zones(hosts):
        return
    for zone, names in sorted(zones.items()):
        if count - len(names) < majority:
            findings.add(
                "REDIS_ZONE_LOSS",
                f"Redis does not survive the loss of zone {zone}: it holds {listing(names)}, {len(names)} of {count} Sentinels; a failover needs {majority}.",
                members,
                variable="platform_zone",
                value=show(zone),
                accepted=f"at most {count - majority} members of redis in one zone",
                fix=f"Move members of redis from zone {zone} to other zones.",
            )


def _check_search(findings: Findings, host: str, values: Values) -> None:
    modules, apps = values.get("redis_modules"), values.get("platform_apps")
    if not isinstance(modules, list) or not any("search" in os.path.basename(str(path)) for path in modules):
        return
    separate, databases = boolean(values.get("redis_separate_databases"), strict=False), {}
    for app, entry in apps.items() if isinstance(apps, t.Mapping) else ():
        # An entry that is wrong has a finding of its own.
        with contextlib.suppress(Problem, KeyError, TypeError):
            chosen = external.own_uses(entry["uses"])["redis"].get("database")
            databases[str(app)] = numbered.name_of(str(app), "" if chosen is None else str(chosen), separate)
    if databases and numbered.SHARED not in databases.values():
        findings.add(
            "REDIS_SEARCH",
            f"The search module indexes only database 0, so it does not work for {listing(list(databases))}.",
            host,
            variable="redis_modules",
            value=show(modules),
            accepted="the search module together with an application in the database `shared`",
            fix="Set uses.redis.database to shared for the application that searches.",
        )


def _check_redis_memory(findings: Findings, host: str, values: Values) -> None:
    for server in ("cache", "queue"):
        variable = f"redis_{server}_maxmemory"
        limit, data = mebibytes(values.get(f"redis_{server}_memory_limit")), mebibytes(values.get(variable))
        # To Redis 0 means as much as there is.
        if limit and data is not None and not 0 < data <= limit * REDIS_DATA_PART:
            findings.add(
                "REDIS_MEMORY",
                f"The {server} may fill its container's limit of {limit:.0f} MiB with data. The kernel would kill the master, and its replicas with as much.",
                host,
                variable=variable,
                value=show(values.get(variable)),
                accepted=f"up to {limit * REDIS_DATA_PART:.0f}mb, {REDIS_DATA_PART:.0%} of redis_{server}_memory_limit, and not 0",
                fix=f"Raise redis_{server}_memory_limit, or lower {variable}.",
            )
