# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of an inventory's tiers and services, made from their descriptors.

Private to this collection.
"""

from __future__ import annotations

import importlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, unused_services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Port, Rule, Tier


def rule_named(name: str) -> Rule | None:
    """The function check_<name> of the module <name> beside this one, if there is one."""
    module = f"{__name__.rpartition('.')[0]}.{name}"
    try:
        return getattr(importlib.import_module(module), f"check_{name}", None) if name.isidentifier() else None
    except ModuleNotFoundError as error:
        if error.name != module:
            raise
        return None


def ports_in(entry: Entry) -> tuple[Port, ...]:
    """Each port once, though the descriptor may list it for several kinds of clients."""
    own = {row["port"] for row in entry["ports"] if row["to"] != "vip"}
    rows = {row["port"]: row for row in entry["ports"]}
    return tuple(Port(number, row["purpose"] or entry["title"], row["variable"] or None, number not in own) for number, row in rows.items())


def tier_of(entry: Entry, is_unused: bool = False) -> Tier:
    return Tier(
        minimum=entry["members"]["minimum"],
        noun=entry["members"]["noun"],
        why=entry["members"]["why"],
        rule=rule_named(entry["validation"]["rule"]),
        ports=ports_in(entry),
        images=tuple(entry["images"]),
        memory=tuple(entry["memory"]),
        memory_mib=entry["memory_mib"],
        hosts=tuple(entry["hosts"]),
        group=entry["group"],
        kind=entry["kind"],
        processes=tuple(entry["validation"]["processes"]),
        units=tuple(entry["units"]),
        is_unused=is_unused,
    )


def tiers_of(catalog: t.Mapping[str, Entry]) -> dict[str, Tier]:
    unused = unused_services(catalog)
    return {name: tier_of(entry, name in unused) for name, entry in catalog.items()}
