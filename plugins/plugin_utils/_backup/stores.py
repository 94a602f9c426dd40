# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is backed up, what a restore may be asked for and what follows it, and what a disaster recovery still has to bring back. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import volume_backup
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.calls import is_backing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import ROLE as APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.holds import with_callers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry

# In the record of a recovery, beside the tiers: when the recovery of the whole site began.
WHOLE_SITE = "whole site"

Backups = t.Mapping[str, t.Mapping[str, t.Any]]
# A variable of a host, by the names of both; None where it is not set.
Variable = t.Callable[[str, str], t.Any]


class RestorePlan(t.TypedDict):
    """``after`` has the tiers whose hook `restored` runs, and ``notes`` what is left to do on a host that is off."""

    problems: list[str]
    after: list[str]
    notes: list[str]


def by_driver(catalog: t.Mapping[str, Entry]) -> dict[str, Entry]:
    return {entry["backup"]["driver"]: entry for entry in catalog.values() if entry["backup"]["driver"]}


def backups(catalog: t.Mapping[str, Entry], holds: t.Callable[[str], bool], variable: Variable) -> dict[str, dict[str, t.Any]]:
    """The tiers that have a backup driver, by its name. `holds` tells the platform's variable of that name."""
    found = {}
    for name, entry in by_driver(catalog).items():
        backup = entry["backup"]
        follows = backup["follows"] if backup["follows"] and holds(backup["follows"]["when"]) else None
        also = follows and follows["backed_up_with"] and all(variable(entry["hosts"][0], key) == value for key, value in follows["backed_up_with"].items())
        found[name] = {
            **{key: backup[key] for key in ("driver", "schedule", "warning_minutes", "critical_minutes", "parts")},
            "hosts": entry["hosts"],
            "scheduled": not follows or bool(also),
            "follows": follows["tier"] if follows else "",
            "log": follows["log"] if follows else "",
            "together": follows["together"] if follows else [],
        }
    if volume_backup.DRIVER in found:
        hosted = {entry["backup"]["data_name"]: entry for entry in catalog.values() if entry["role"] == APP_ROLE}
        found[volume_backup.DRIVER]["applications"] = {name: sorted(entry["hosts"]) for name, entry in hosted.items()}
        stateful = [entry["name"] for entry in hosted.values() if is_backing(entry)]
        found[volume_backup.DRIVER]["callers"] = sorted(set(with_callers(catalog, stateful)) - set(stateful))
        found[volume_backup.DRIVER]["members"] = {name: entry["name"] for name, entry in hosted.items()}
    return found


def logins(catalog: t.Mapping[str, Entry], tiers: t.Iterable[str], variable: Variable) -> dict[str, dict[str, t.Any]]:
    """Who may write to each of these tiers. The backup host gets this for the time of a restore only."""
    found = {}
    for name in tiers:
        entry = by_driver(catalog)[name]
        first, rows = entry["hosts"][0], entry["backup"]["login"]
        found[name] = {row["key"]: variable(first, row["variable"]) or row["default"] for row in rows}
    return found


def restorable(found: Backups) -> list[str]:
    return [name for name, backup in found.items() if not backup["follows"]]


def collections_in(only: str) -> set[str]:
    return {name.partition(".")[2] for name in only.split(",") if name}


def restore_problems(found: Backups, tiers: t.Sequence[str], only: str) -> list[str]:
    """Why these tiers, or the parts of them that `only` names, cannot be restored into the platform."""
    accepted = f"Accepted are one or more of {', '.join(restorable(found)) or 'nothing'}, separated by commas."
    problems = [] if tiers else [f"restore_tier is not set. {accepted}"]
    for name in tiers:
        if name not in found:
            problems.append(f"restore_tier names {name!r}, of which this platform has no backup. {accepted}")
        elif source := found[name]["follows"]:
            problems.append(f"restore_tier names {name}, whose data follow from {source}. Restore {source}, which rebuilds it.")
        elif only and found[name]["parts"] == "none":
            problems.append(f"restore_only is {only!r}, but {name} is restored as a whole. playbooks/restore_beside.yml gives a server to copy parts from.")
        elif "*" in only and found[name]["parts"] == "names":
            problems.append(f"restore_only is {only!r}. For {name} it takes full names, no pattern.")
    for name, backup in found.items():
        together = set(backup["together"])
        if backup["follows"] in tiers and set() < together & collections_in(only) < together:
            problems.append(f"restore_only is {only!r}. {' and '.join(sorted(together))} are restored only together, or {name} would differ from them.")
    return problems


def after_restore(catalog: t.Mapping[str, Entry], found: Backups, tiers: t.Collection[str], only: str) -> list[str]:
    """The tiers whose hook `restored` runs, in the order of a rollout."""

    def is_due(name: str, entry: Entry) -> bool:
        if name in found and found[name]["follows"] in tiers:
            return not only or found[name]["log"] in collections_in(only)
        return any(tier in tiers for tier in entry["backup"]["after"])

    return [name for name, entry in catalog.items() if "restored" in entry["hooks"] and is_due(name, entry)]


def without_hosts(found: Backups, after: t.Container[str], off: t.Container[str]) -> dict[str, list[str]]:
    """The `problems` and `notes` of a restore whose rebuild of the graph cannot reach every member.

    A member of Community notices by itself that its graph is not the restored outbox's, and is no longer read.
    Enterprise, which has a backup of its own, rebuilds the graph on all members together.
    """
    problems, notes = [], []
    for name, backup in found.items():
        missing = [host for host in backup["hosts"] if host in off] if backup["follows"] and name in after else []
        for host in missing:
            if backup["scheduled"]:
                problems.append(f"This restore rebuilds {name} on all members, and {host} is off. Start it first.")
            else:
                notes.append(f"{host} is off. The first deployment after its return rebuilds its member of {name}.")
    return {"problems": problems, "notes": notes}


def is_movable(backup: t.Mapping[str, t.Any]) -> bool:
    """Whether a recovery can put a store's only member on another host."""
    return len(backup["hosts"]) == 1 and not backup["follows"] and "applications" not in backup


def needed_host(found: Backups, tiers: t.Collection[str], backup_host: str, off: t.Iterable[str]) -> str:
    """Returns why a recovery of these tiers cannot go on without a host that is off, or nothing."""
    for host in off:
        if host == backup_host:
            return f"{host} is off, and is the only backup host."
        for name, backup in found.items():
            if host in backup["hosts"] and (not tiers or name in tiers or backup["follows"] in tiers):
                cause = f"{host} is off, and a recovery of {name} needs all its hosts. Start it or replace it."
                return f"{cause} `corrente recover --store {name}` uses another host." if is_movable(backup) else cause
    return ""


def restore_plan(
    catalog: t.Mapping[str, Entry],
    found: Backups,
    tiers: t.Sequence[str],
    only: str,
    off: t.Container[str],
) -> RestorePlan:
    after = after_restore(catalog, found, tiers, only)
    missing = without_hosts(found, after, off)
    problems = restore_problems(found, tiers, only) + missing["problems"]
    return RestorePlan(problems=problems, after=after, notes=missing["notes"])


def has_data(name: str, backup: t.Mapping[str, t.Any], running: t.Mapping[str, t.Collection[str]]) -> bool:
    """One member of a cluster has all of its data. Volumes are not replicated, so they need every host."""
    if "applications" in backup:
        return all(set(backup["members"].values()) & set(running.get(host, ())) for host in backup["hosts"])
    return any(name in running.get(host, ()) for host in backup["hosts"])


def recovery(
    found: Backups, running: t.Mapping[str, t.Collection[str]], before: t.Mapping[str, t.Any], asked: t.Collection[str], now: float
) -> dict[str, t.Any]:
    """By tier, the time since which its data are back, or None where they are missing. `running` has the tiers with a release on each host.

    A tier without members has lost its data, whatever was noted `before`. One with members that nobody asked for is
    left as it is. Asking for none means all, unless this goes on with an earlier attempt.
    """
    notes = {}
    for name in restorable(found):
        is_asked = name in asked if asked else not before
        notes[name] = before.get(name, None if is_asked else now) if has_data(name, found[name], running) else None
    return notes


def record_of(
    notes: t.Mapping[str, t.Any],
    before: t.Mapping[str, t.Any],
    asked: t.Collection[str],
    now: float,
) -> dict[str, t.Any]:
    """What recovery.json gets: the `notes` of `recovery`, and whether they are those of the whole site."""
    if WHOLE_SITE in before or (not asked and not any(notes.values())):
        return {**notes, WHOLE_SITE: before.get(WHOLE_SITE, now)}
    return dict(notes)


def is_of_whole_site(record: t.Mapping[str, t.Any]) -> bool:
    """A rebuild and the growth of a store keep this record too. That of an earlier version has no mark."""
    return WHOLE_SITE in record or (len(record) > 1 and not any(record.values()))


def recovery_checks(
    found: Backups, running: t.Mapping[str, t.Collection[str]], before: t.Mapping[str, t.Any], asked: t.Collection[str]
) -> dict[str, list[str]]:
    """The tiers that a recovery will restore. It replaces the data of the `serving` ones, and the others are `lost`."""
    checks: dict[str, list[str]] = {"serving": [], "lost": []}
    for name, since in recovery(found, running, before, asked, 1).items():
        if since is None and (name in asked or not asked):
            checks["serving" if name not in before and has_data(name, found[name], running) else "lost"].append(name)
    return checks
