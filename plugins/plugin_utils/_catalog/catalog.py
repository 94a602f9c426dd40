# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which tiers an inventory has, on which hosts and in which order. Pure: descriptors and groups go in.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import PORT, complete

Entry = dict[str, t.Any]
Catalog = dict[str, Entry]
Groups = t.Mapping[str, t.Sequence[str]]
# The value of a boolean variable (second argument) on a host (first argument). None where it is not set.
Flags = t.Callable[[str, str], bool | None]
# Groups whose hosts are managed also without a tier.
MANAGED_GROUPS = ("ops", "platform")


@dataclasses.dataclass(frozen=True)
class Source:
    """A tier that an inventory may have.

    ``role`` is what include_role takes, ``hooks`` are the role's task files that apply to the tier, and ``prefix`` begins the names of the variables that
    the role sets. ``hosts`` replaces the hosts of the descriptor's group.
    """

    name: str
    role: str
    path: str
    descriptor: t.Mapping[str, t.Any]
    hooks: tuple[str, ...] = ()
    prefix: str = ""
    hosts: tuple[str, ...] | None = None


def entry_of(source: Source, groups: Groups) -> Entry:
    entry = complete(source.descriptor)
    group = entry["group"] or source.name
    hosts = groups.get(group, ()) if source.hosts is None else source.hosts
    return {
        **entry,
        "name": source.name,
        "title": entry["title"] or source.name,
        "group": group,
        "hosts": [str(host) for host in hosts],
        "role": source.role,
        "path": source.path,
        "hooks": [*source.hooks, *(hook for hook in entry["calls"] if hook not in source.hooks)],
        "prefix": source.prefix or source.name,
    }


def unset(host: str, variable: str) -> None:
    """The flags of an inventory that sets none."""


def enabled_hosts(entry: Entry, tiers: t.Collection[str], flags: Flags) -> list[str]:
    """The hosts on which a tier with the key ``enabled`` runs, in an inventory that has ``tiers``."""
    default = entry["enabled"]["default"] and all(name in tiers for name in entry["enabled"]["default_with"])
    values = {host: flags(host, entry["enabled"]["variable"]) for host in entry["hosts"]}
    return [host for host, value in values.items() if (default if value is None else value)]


def add_extras(entry: Entry, flags: Flags) -> None:
    for extra in entry["extras"]:
        if flags(entry["hosts"][0], extra["when"]):
            entry["ports"] = [*entry["ports"], *(complete(port, PORT) for port in extra["ports"])]
            entry["alerts"] = [*entry["alerts"], *extra["alerts"]]
            if extra["in_reserve"]:
                entry["memory"] = []
            if entry["certificate"]:
                entry["certificate"]["usages"] = [*entry["certificate"]["usages"], *extra["usages"]]


def in_order(entries: t.Sequence[Entry]) -> list[Entry]:
    """By `order`. A long chain of calls uses up its values, so among equals an application follows those it uses."""
    found: list[Entry] = []
    for order in sorted({entry["order"] for entry in entries}):
        waiting = {entry["name"]: entry for entry in entries if entry["order"] == order}
        while waiting:
            entry = next(iter(waiting.values()))
            if entry["backup"]["data_name"]:
                # If all that are left use each other, they keep their order.
                entry = next((each for each in waiting.values() if waiting.keys().isdisjoint(each["uses"])), entry)
            found.append(waiting.pop(entry["name"]))
    return found


def build(sources: t.Iterable[Source], groups: Groups, flags: Flags = unset) -> Catalog:
    """The tiers that have hosts, in the order of a rollout. A later source replaces an earlier one of the same name."""
    sources = list(sources)
    entries = {source.name: entry_of(source, groups) for source in sources}
    names = [source.name for source in sources]
    unreplaced = [name for name, entry in entries.items() if entry["hosts"] and names.count(name) == 1]
    for entry in entries.values():
        if entry["enabled"]:
            entry["hosts"] = enabled_hosts(entry, unreplaced, flags)
    present = in_order([entry for entry in entries.values() if entry["hosts"]])
    for entry in present:
        add_extras(entry, flags)
        entry["clients"] = [other["name"] for other in present if entry["name"] in other["uses"]]
    return {entry["name"]: entry for entry in present}


def rolled(catalog: t.Mapping[str, Entry]) -> Catalog:
    """The tiers that have releases."""
    return {name: entry for name, entry in catalog.items() if entry["kind"] != "service"}


def single_tiers(catalog: t.Mapping[str, Entry]) -> list[str]:
    """The tiers with releases that have one member. An application needs no consent to restart, and is not listed."""
    found = []
    for name, entry in rolled(catalog).items():
        if len(entry["hosts"]) == 1 and not entry["backup"]["data_name"]:
            found.append(name)
    return found


def edge_hosts(catalog: t.Mapping[str, Entry]) -> list[str]:
    return [host for entry in catalog.values() if entry["kind"] == "edge" for host in entry["hosts"]]


def on_host(catalog: t.Mapping[str, Entry], host: str) -> Catalog:
    return {name: entry for name, entry in catalog.items() if host in entry["hosts"]}


def managed_hosts(catalog: t.Mapping[str, Entry], groups: Groups) -> list[str]:
    """The hosts that are set up and admitted by firewalls, in the order of the inventory. A bastion or localhost in no tier is not among them."""
    used = {host for entry in catalog.values() for host in entry["hosts"]}
    wanted = used.union(*(groups.get(name, ()) for name in MANAGED_GROUPS))
    return [str(host) for host in groups.get("all", ()) if host in wanted or not used]


def is_from_preset(entry: t.Mapping[str, t.Any]) -> bool:
    return bool(entry["example"] and entry["prefix"] != entry["name"])


def described(catalog: t.Mapping[str, Entry]) -> Catalog:
    """The tiers that other descriptors can depend on by name. An application is none of them."""
    return {name: entry for name, entry in catalog.items() if entry["prefix"] == name}


def unused_services(catalog: t.Mapping[str, Entry]) -> list[str]:
    """Returns the stores that nothing uses, if the inventory has applications of its own."""
    if not any(entry["backup"]["data_name"] and not entry["example"] for entry in catalog.values()):
        return []
    needed = {name for entry in catalog.values() for name in (*entry["validation"]["requires"], entry["part_of"])}
    stores = [entry for entry in described(catalog).values() if entry["kind"] == "data" and entry["offers"]]
    return [entry["name"] for entry in stores if not entry["clients"] and entry["name"] not in needed]


def unplaced(sources: t.Iterable[Source]) -> Catalog:
    """An entry without hosts for each tier that an inventory could have."""
    return {source.name: {**entry_of(source, {}), "hosts": [], "clients": []} for source in sources}
