# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which default memory limits a tier gets, from the recorded memory of its hosts and what shares them. Pure.

There are only four sizes, because each changed limit restarts a member. A new application changes the others' limits only if it would not fit otherwise.

Private to this collection.
"""

from __future__ import annotations

import math
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import has_memory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.sizes import MIB, in_bytes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry

# The largest first.
SIZES = ("full", "medium", "small", "tiny")
MEMORY, RESERVE = "platform_host_memory_mib", "platform_memory_reserve_mib"
# What the inventory sets for one host.
Stated = t.Mapping[str, t.Any]


def limits_at(entry: Entry, size: str) -> dict[str, t.Any]:
    """A tier's defaults at a size. Where its descriptor names none, that of the next larger size applies."""
    limits = {}
    for name, values in entry["sizes"].items():
        for each in SIZES[: SIZES.index(size) + 1]:
            if each in values:
                limits[name] = values[each]
    return limits


def in_mib(name: str, value: t.Any) -> int:
    """0 for what is no amount. Validation reports that."""
    amount = in_bytes(f"{value}m" if name.endswith("_mib") and str(value).isdigit() else value)
    return math.ceil(amount / MIB) if amount else 0


def needed_mib(entry: Entry, size: str, stated: Stated) -> int:
    """The sum of a member's limits. The inventory's own values count as they are."""
    values = {"memory_mib": entry["memory_mib"], **limits_at(entry, size)}
    total = int(values["memory_mib"])
    for name in entry["memory"]:
        total += in_mib(name, stated.get(name, values.get(name)))
    return total


def size_of_host(entries: t.Sequence[Entry], stated: Stated, reserve_mib: int) -> str:
    """The largest size at which all members fit. If none does, validation refuses the smallest."""
    memory = in_mib(MEMORY, stated.get(MEMORY))
    if not memory:
        return SIZES[0]
    reserve = in_mib(RESERVE, stated.get(RESERVE, reserve_mib))
    for size in SIZES:
        if has_memory(memory, reserve + sum(needed_mib(entry, size, stated) for entry in entries)):
            return size
    return SIZES[-1]


def variables_of(catalog: Catalog) -> list[str]:
    """The variables that decide on the sizes."""
    names = [MEMORY, RESERVE]
    for entry in catalog.values():
        names += entry["memory"]
    return names


def fitted(catalog: Catalog, stated: t.Callable[[str], Stated], reserve_mib: int) -> Catalog:
    """The catalog with each tier's ``size`` and ``limits``. A tier has the smallest size of its hosts, since a replica must hold what its primary holds."""
    members: dict[str, list[Entry]] = {}
    for entry in catalog.values():
        for host in entry["hosts"]:
            members.setdefault(host, []).append(entry)
    of_host = {host: size_of_host(entries, stated(host), reserve_mib) for host, entries in members.items()}
    found = {}
    for name, entry in catalog.items():
        size = max((of_host[host] for host in entry["hosts"]), key=SIZES.index, default=SIZES[0])
        limits = limits_at(entry, size)
        found[name] = {**entry, "size": size, "memory_mib": limits.pop("memory_mib", entry["memory_mib"]), "limits": limits}
    return found
