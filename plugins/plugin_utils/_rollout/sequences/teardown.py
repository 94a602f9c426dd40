# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the playbooks that take members down may do, and in which order. Pure."""

from __future__ import annotations

import typing as t

from ..._backup.stores import Backups, restore_problems
from ..._catalog.catalog import MANAGED_GROUPS, Entry, Groups, on_host, rolled

Tiers = t.Mapping[str, Entry]


def stop(catalog: Tiers, asked: t.Sequence[str]) -> dict[str, list[str]]:
    """Returns the tiers to stop, clients first. `all` names every one that runs on hosts."""
    tiers = [name for name, entry in rolled(catalog).items() if not entry["remote"]]
    accepted = f"Accepted are all, or one or more of {', '.join(tiers)}, separated by commas."
    known = bool(asked) and set(asked) <= {*tiers, "all"}
    return {
        "problems": [] if known else [f"tier is {', '.join(asked) or 'not set'}. {accepted}"],
        "tiers": [name for name in reversed(tiers) if {name, catalog[name]["part_of"], "all"} & set(asked)],
    }


def rebuild(catalog: Tiers, found: Backups, asked: t.Sequence[str]) -> dict[str, list[str]]:
    """Returns the tiers whose data are set aside: those that were asked for, and those whose data follow from them."""
    # Volumes are no tier that could be emptied.
    found = {name: backup for name, backup in found.items() if "applications" not in backup}
    emptied = [name for name in reversed(list(catalog)) if name in found and {name, found[name]["follows"]} & set(asked)]
    return {"problems": restore_problems(found, asked, ""), "tiers": emptied}


def left_stores(known: Tiers, groups: Groups, members: t.Mapping[str, t.Sequence[str]]) -> dict[str, list[str]]:
    """Returns by host those of its ``members`` that a deployment removes. Their data stay.

    A store's group is gone, or the host has left it. Validation then has seen the member stopped. One that its cluster
    has to let go, or to forget, is left to remove_host.yml.
    """
    found: dict[str, list[str]] = {}
    for host, names in members.items():
        for entry in [known[name] for name in names if name in known and known[name]["kind"] == "data"]:
            hosts = groups.get(entry["group"], ())
            is_stopped = entry["validation"]["stoppable"] and "forget" not in entry["hooks"]
            if not hosts or (host not in hosts and is_stopped):
                found.setdefault(host, []).append(entry["name"])
    return found


def removal(known: Tiers, catalog: Tiers, groups: Groups, host: str, present: t.Collection[str]) -> dict[str, list[str]]:
    """Plans the removal of a host. ``known`` has the tiers of all roles, and any other one is an application.

    ``present`` have a release on the host. ``first`` are stopped before the others learn of the change. The rest has
    to run until its cluster lets it go.
    """
    # A service without a group follows the applications.
    placed = [entry for entry in on_host(catalog, host).values() if entry["kind"] != "service" or entry["group"] in groups]
    still = dict.fromkeys([*(entry["group"] for entry in placed), *(name for name in MANAGED_GROUPS if host in groups.get(name, ()))])
    problems = [f"remove_host is {host}, which is still in the groups {', '.join(still)}. Take it out of them, and keep it in the inventory."] * bool(still)
    fixed = [name for name in present if name in known and name in catalog and known[name]["members"]["fixed"]]
    problems += [f"remove_host is {host}, a member of {name}. Those can be replaced, but not removed: see docs/runbooks/lost-hosts.md." for name in fixed]
    callers_first = [name for name in present if name not in catalog]
    callers_first += [name for name in reversed(list(catalog)) if name in present]
    first = sorted(callers_first, key=lambda name: -known[name]["order"] if name in known else -50)
    return {
        "problems": problems,
        "first": [name for name in first if name not in known or known[name]["validation"]["stoppable"]],
        "forget": [name for name in catalog if name in present and "forget" in catalog[name]["hooks"]],
        "units": [unit for entry in known.values() for unit in (*entry["units"], *(entry["agent"] or {}).get("units", ()))],
    }
