# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host's healer has to know about the tiers. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry, on_host, rolled

# The value of a variable (second argument) on a host (first argument), or None.
Value = t.Callable[[str, str], t.Any]


def voters_of(entry: Entry, value: Value) -> list[str]:
    """A tier that is a part of another one has no data of its own."""
    if entry["kind"] != "data" or entry["part_of"]:
        return []
    return sorted(host for host in entry["hosts"] if not entry["healing"]["votes"] or str(value(host, entry["healing"]["votes"])) != "0")


def tiers_for(catalog: t.Mapping[str, Entry], host: str, excluded: t.Container[str], value: Value) -> dict[str, dict[str, t.Any]]:
    """The tiers of a host, and those that they use."""
    own = on_host(rolled(catalog), host)
    needed = {*own, *(used for entry in own.values() for used in entry["uses"])}
    return {
        name: {
            "hosts": sorted(entry["hosts"]),
            "voters": voters_of(entry, value),
            "uses": [used for used in entry["uses"] if used in rolled(catalog)],
            "heals": entry["healing"]["enabled"] and name not in excluded,
            "handshake": entry["healing"]["handshake"],
        }
        for name, entry in rolled(catalog).items()
        if name in needed
    }
