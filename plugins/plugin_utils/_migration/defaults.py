# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a platform of format 6 or older on the values that it runs with, where a default has changed since. Pure.

The user adds the lines. A file that a run wrote would be lost with the checkout of a CI or AWX job.
"""

from __future__ import annotations

import typing as t

from .._base.values import is_on
from .._catalog.catalog import edge_hosts, managed_hosts, single_tiers
from .._catalog.sources import COLLECTION
from .model import Project

GUIDE = "docs/guides/upgrade.md#defaults-that-have-changed"
SEPARATE = "redis_separate_databases"
# An inventory that set one of these had platform_canary_requests: 0.
WAITS = ("platform_canary_seconds", "rollout_gate_healthy_time")
# platform_light_idle is now on for up to this many hosts.
LIGHT_HOSTS = 3


def members(project: Project, tier: str) -> list[str]:
    """Returns the hosts of one of the collection's tiers, and none if a tier of the user's replaces it."""
    entry = project.catalog.get(tier)
    return list(entry["hosts"]) if entry and entry["role"] == f"{COLLECTION}.{tier}" else []


def earlier_defaults(project: Project) -> t.Iterator[tuple[str, str, t.Sequence[str]]]:
    """Yields each variable whose default has changed, its earlier value as YAML, and the hosts that this concerns."""
    stated, hosts = project.stated, list(managed_hosts(project.catalog, project.groups))
    yield "platform_security_profile", "basic", hosts
    yield "platform_ssh_tunnel", "false", hosts
    yield SEPARATE, "false", members(project, "redis")
    yield "platform_canary_requests", "0", [host for host in hosts if any(name in stated[host] for name in WAITS)]
    # An edge without platform_vip was valid only with derived settings, also if their line is gone by now.
    if any("platform_vip" not in stated[host] for host in edge_hosts(project.catalog)):
        return
    underived = [host for host in hosts if not is_on(stated[host], "platform_derive_settings")]
    yield "platform_state_hosts", "[]", underived
    if len(hosts) <= LIGHT_HOSTS:
        yield "platform_light_idle", "false", underived
    if single_tiers(project.catalog):
        yield "rollout_accept_outages", "[]", underived
    if not edge_hosts(project.catalog):
        yield "platform_vip", '""', underived


def missing_lines(project: Project) -> list[str]:
    """Returns the lines of YAML that the inventory needs to keep its values."""
    lines = []
    for name, value, hosts in earlier_defaults(project):
        if lacking := [host for host in hosts if name not in project.stated[host]]:
            is_partial = any(name in values for values in project.stated.values())
            lines.append(f"{name}: {value}" + (f"  # Only for {', '.join(lacking)}." if is_partial else ""))
    return lines


def refusal(project: Project) -> str:
    """Returns why the new defaults would change the platform, and how to prevent that, or nothing."""
    servers = members(project, "postgresql")
    if own := [host for host in servers if not is_on(project.stated[host], "platform_postgresql")]:
        return (
            f"Nothing was changed. This version would install PostgreSQL on {', '.join(own)} of the group postgresql, "
            "which earlier versions left alone. If these are your own servers, rename the group. "
            f"If the platform is to run PostgreSQL there, set platform_postgresql: true. See {GUIDE}."
        )
    if lines := missing_lines(project):
        head = (
            "Nothing was changed. This platform runs with defaults that this version has changed. To keep its values, "
            f"add these lines to the inventory's group_vars/all/main.yml, commit them, and run this again ({GUIDE}):"
        )
        return "\n".join([head, *lines])
    return ""


def refusal_of_recovery(project: Project) -> str:
    """Returns why a recovery on empty hosts, which have no format, cannot tell where the keys in Redis are."""
    if all(SEPARATE in project.stated[host] for host in members(project, "redis")):
        return ""
    return (
        f"The inventory does not set {SEPARATE}, whose default has changed, so applications could miss their "
        f"keys in Redis. If a version before 0.7 last deployed this platform, set {SEPARATE}: false "
        f"and the other lines of {GUIDE}. Otherwise set {SEPARATE}: true. Then run this again."
    )
