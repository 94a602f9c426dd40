# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of applications that hosts still have and the inventory no longer asks for. Pure.

A host's fact ansible_local.platform has ``apps``, the file live/app.json of each application on it, and ``jobs``, the names of its timers.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry, Source, entry_of, on_host

# The fact of each host.
Facts = t.Mapping[str, t.Mapping[str, t.Any]]


def fact_of(variables: t.Mapping[str, t.Any]) -> t.Mapping[str, t.Any]:
    return variables.get("ansible_facts", {}).get("ansible_local", {}).get("platform", {})  # type: ignore[no-any-return]


def leftovers(catalog: t.Mapping[str, Entry], facts: Facts) -> dict[str, dict[str, list[str]]]:
    """The ``members`` and the timers of ``jobs`` to remove, for each host that has any."""
    found = {}
    for host, fact in facts.items():
        wanted = {name: entry for name, entry in on_host(catalog, host).items() if not entry["remote"]}
        members = sorted(name for name in fact.get("apps", ()) if name not in wanted)
        # Only a job has the hook that writes a timer.
        jobs = sorted(name for name in fact.get("jobs", ()) if name not in wanted or "settle" not in wanted[name]["hooks"])
        if members or jobs:
            found[host] = {"members": members, "jobs": jobs}
    return found


def removed(catalog: t.Mapping[str, Entry], running: t.Mapping[str, t.Mapping[str, t.Any]]) -> list[str]:
    """Returns the applications that are to run nowhere. ``running`` has the record of each one that runs.

    One that moves to other hosts stays, and so does one that is renamed: a new application has its data name.
    """
    wanted = {name: entry for name, entry in catalog.items() if entry["hosts"]}
    heirs = {entry["backup"]["data_name"] for name, entry in wanted.items() if name not in running}
    return sorted(name for name in running.keys() - wanted.keys() if running[name].get("data_name", name) not in heirs)


def with_leftovers(catalog: t.Mapping[str, Entry], facts: Facts, remote: t.Iterable[t.Mapping[str, t.Any]] = ()) -> Catalog:
    """The catalog as the firewall must see it. A member serves until the edge has forgotten it, and finishes its work after that.

    ``remote`` are the leftovers in clusters. An application that moves is in two places for a while, and each place gets an entry.
    """
    found = dict(catalog)

    def admit(name: str, uses: t.Iterable[str]) -> None:
        found.update({used: {**found[used], "clients": [*found[used]["clients"], name]} for used in uses if used in found})

    for row in remote:
        name = f"{row['name']} in {row['cluster']}"
        found[name] = {**entry_of(Source(name, "", "", {"kind": "application", "remote": {"networks": row["networks"]}}, hosts=()), {}), "clients": []}
        admit(name, row["uses"])
    for fact in facts.values():
        for name, stored in fact.get("apps", {}).items():
            if name in catalog and not catalog[name]["remote"]:
                admit(name, [used for used in stored["uses"] if used in found and name not in found[used]["clients"]])
    for host, left in leftovers(catalog, facts).items():
        for name in left["members"]:
            stored = facts[host]["apps"][name]
            # Its callers come here until their own turn.
            clients = list(catalog[name]["clients"]) if name in catalog else []
            name += " on hosts" * bool(name in catalog and catalog[name]["remote"])
            source = Source(name, "", "", {"kind": "application", "ports": stored["ports"]}, hosts=())
            entry = found.get(name) or {**entry_of(source, {}), "clients": clients}
            found[name] = {**entry, "hosts": [*entry["hosts"], host]}
            admit(name, stored["uses"])
    return found
