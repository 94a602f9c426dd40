# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an inventory needs for another data service, as `init` would have written it. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from .._apps import extension, external
from . import layout

Groups = t.Mapping[str, t.Sequence[str]]
ACCEPTED_RISKS, ACCEPTED_OUTAGES = "platform_accept_risks", "rollout_accept_outages"
# The variables that `plan` reads.
VARIABLES = (ACCEPTED_RISKS, ACCEPTED_OUTAGES)


@dataclasses.dataclass
class Addition:
    """``groups`` are new, and each list in ``items`` gets one more."""

    groups: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    items: dict[str, str] = dataclasses.field(default_factory=dict)


def default_hosts(service: str, groups: Groups) -> list[str]:
    """Beside the other data. Otherwise on the hosts of the applications, or on any."""
    data: list[str] = []
    for name in layout.SERVICES:
        data += [host for host in groups.get(name, ()) if host not in data]
    candidates = data or groups.get(layout.APP_GROUP) or groups["all"]
    # Neo4j alone has one host, even where there are enough for a cluster.
    if data == list(groups.get("neo4j", ())) and set(data) <= set(groups.get(layout.APP_GROUP, ())):
        candidates = groups.get(layout.APP_GROUP) or candidates
    return layout.members_of(service, candidates)


def plan(service: str, groups: Groups, stated: t.Mapping[str, t.Any], hosts: t.Sequence[str] = ()) -> Addition:
    """For a service that does not run yet. ``stated`` has those of VARIABLES that the inventory sets."""
    found = Addition()
    members = list(groups.get(service) or hosts or default_hosts(service, groups))
    if not groups.get(service):
        found.groups[service] = members
    # `init` leaves them out on a small host without a database.
    if not groups.get("backup"):
        found.groups["backup"] = list(groups.get("ops") or members)[:1]
    wanted = {}
    for code in layout.Layout({}, {service: members}).risks:
        wanted[ACCEPTED_RISKS] = code
    # A written list of outages replaces the derived one.
    if len(members) == 1 and ACCEPTED_OUTAGES in stated:
        wanted[ACCEPTED_OUTAGES] = service
    for variable, item in wanted.items():
        if item not in (stated.get(variable) or ()):
            found.items[variable] = item
    return found


def lacking(uses_of_apps: t.Iterable[t.Any], tiers: t.Container[str]) -> list[str]:
    """Returns the data services that applications name in `uses`, and that are not among ``tiers``."""
    own = (external.left_out(extension.by_service(uses)) for uses in uses_of_apps)
    named = {name for uses in own if isinstance(uses, t.Mapping) for name in uses if name not in tiers}
    return [service for service, (name, _env) in layout.SERVICES.items() if name in named and service not in tiers]


def variables_of(service: str) -> dict[str, str]:
    """An application's `env` for the service."""
    name, fields = layout.SERVICES[service]
    return {variable: f"${{{name}.{field}}}" for variable, field in fields.items()}
