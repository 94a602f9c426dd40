# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the record of what should run for a rollout. The functions change the record that they are given.

A rollout announces its sets before its first change, commits those that pass their final gate, and at its end drops
what nobody runs. operations.py has the changes by a restore.
"""

from __future__ import annotations

import copy
import typing as t

from ....module_utils._desired import reconcile
from ....module_utils._desired.model import App, Desired, Host, Member, ReleaseSet
from ..model import Entry, Plan, Staged
from ..planning import members
from ..run.state import Run
from . import adoption

# Twice as many as a member keeps, because members miss different ones.
KEPT_SETS = 10


def is_recorded(entry: Entry) -> bool:
    return entry["kind"] == "application" and not entry["remote"]


def is_singleton(entry: Entry) -> bool:
    return is_recorded(entry) and bool(entry["update"]["singleton"])


def next_generation(desired: Desired, now: float) -> float:
    """Returns at least ``now``, when the run took the lock, to outrank what a dead run wrote on one lock host."""
    return round(max(desired.generation + 0.001, now), 3)


# What the hosts know


def learn(desired: Desired, name: str, hosts: t.Mapping[str, Host], histories: t.Mapping[str, Staged]) -> None:
    """Adds what the members of an application keep and the record lacks. ``histories`` has those members by host."""
    app = desired.apps.get(name)
    if app is None:
        told: dict[str, Staged] = {}
        for host, history in histories.items():
            member = hosts[host].members[name]
            told[host] = {**history, "current": member.current, "running": member.running}
        found = adoption.adopted(told, is_app=True)
        if found.sets or found.coming:
            desired.apps[name] = found
        return
    # A host that was renamed, or was off when the record was made, has its releases under the same names.
    for host, history in histories.items():
        for each in adoption.kept_by(history):
            if one := app.named(each["set"]):
                one.releases.setdefault(host, each["release"])


def include_absent(app: App, run: Run, name: str) -> None:
    """Adds the hosts that are off. A change would not fence a member that the entry lacks."""
    app.hosts += [host for host in run.catalog[name]["hosts"] if host in run.off and host not in app.hosts + app.left]


# Before the first change


def agrees(one: ReleaseSet, releases: t.Mapping[str, str]) -> bool:
    """Tells whether the hosts that both have get the same releases, and there is such a host."""
    shared = [host for host in releases if host in one.releases and host not in one.pending]
    return bool(shared) and all(one.releases[host] == releases[host] for host in shared)


def planned_releases(run: Run, tier: str) -> dict[str, str]:
    """Returns by host what each member that takes part is to run."""
    planned, found = run.plan["tiers"][tier], {}
    for host in run.answering(tier):
        staged, changes = run.staged(tier, host), host in (*planned["new"], *planned["roll"])
        found[host] = (staged.get("release") if changes else staged.get("current")) or ""
    return {host: release for host, release in found.items() if release}


def planned_images(run: Run, tier: str) -> list[str]:
    for host, release in planned_releases(run, tier).items():
        return adoption.images_of(run.staged(tier, host), release)
    return []


def is_catching_up(run: Run, tier: str) -> bool:
    """Tells whether the members get the set that should run already. That makes no new set, point or migration."""
    app = run.desired.apps.get(tier)
    if not app or not app.current:
        return False
    releases = planned_releases(run, tier)
    for host in releases:
        # A rollback is to lead to another release, and not to an old certificate.
        if members.kind_of(run.staged(tier, host)) == members.CERTIFICATE:
            releases[host] = run.staged(tier, host)["current"]
    # The hosts that a limited run has left out have no release to compare with.
    is_rest = bool(releases) and releases.keys() <= set(app.current.pending)
    return agrees(app.current, releases) or (is_rest and planned_images(run, tier) == app.current.images)


def mark_members_behind(plan: Plan, run: Run) -> None:
    """Notes in the plan which members only have to catch up. Their changes say nothing about the inventory."""
    for tier, planned in plan["tiers"].items():
        app = run.desired.apps.get(tier)
        if app and app.current:
            changing, releases = [*planned["new"], *planned["roll"]], app.current.releases
            if behind := [host for host in changing if run.staged(tier, host).get("current") != releases.get(host)]:
                planned.update({"behind": behind, "catches_up": is_catching_up(run, tier)})


def deployed_set(run: Run, tier: str, app: App) -> ReleaseSet:
    """Returns the set that a deployment brings."""
    releases, catches_up = planned_releases(run, tier), is_catching_up(run, tier)
    found = ReleaseSet(app.set if catches_up else run.rollout["run"], {}, planned_images(run, tier))
    # A host that is off has its release already if the same version was deployed before.
    for earlier in reversed([*app.coming, *app.sets]):
        if agrees(earlier, releases) or (catches_up and earlier is app.current):
            found.releases.update({host: one for host, one in earlier.releases.items() if host not in earlier.pending})
    found.releases.update(releases)
    before = app.current.releases if app.current else {}
    for host in run.present(tier):
        # It is outside --limit, or could not be staged, so it stays as it is.
        if host not in releases and host in before and found.releases.get(host) != before[host]:
            found.releases[host] = before[host]
            found.pending.append(host)
    return found


def announce(desired: Desired, run: Run) -> None:
    """Allows the releases that the run is about to start, beside those that should run."""
    for tier, planned in run.plan["tiers"].items():
        is_left_alone = tier in run.record.unchanged.tiers or (run.apart and not (planned["new"] or planned["roll"]))
        if not is_recorded(run.catalog[tier]) or is_left_alone or not planned_releases(run, tier):
            continue
        app = desired.apps.setdefault(tier, App())
        kept = copy.deepcopy(app.named(run.back_sets.get(tier, "")))
        coming = kept if run.back_to else deployed_set(run, tier, app)
        app.returning_to = coming.name if coming and run.back_to and coming.name != app.set else ""
        if coming and coming != app.current:
            app.coming = [coming, *(each for each in app.coming if each.releases != coming.releases)]
        if coming:
            run.record.announced[tier] = coming.name


def withdrawn_again(run: Run, tier: str, origin: str) -> ReleaseSet | None:
    """Returns the set that another checkout has rolled back since the last release, if this run brings it again."""
    app = run.desired.apps.get(tier)
    if not app or not app.current or run.back_to or is_catching_up(run, tier):
        return None
    releases, image = planned_releases(run, tier), planned_images(run, tier)[:1]
    for each in app.sets:
        is_unseen = each.withdrawn and each.withdrawn_by not in ("", origin) and each.name > app.set
        if is_unseen and (agrees(each, releases) or image == each.images[:1] != app.current.images[:1]):
            return each
    return None


# After the final gate


def return_to(app: App, name: str, origin: str) -> None:
    """Makes a kept set the one that should run, and withdraws the newer ones."""
    for each in app.sets:
        if each.name == name:
            each.withdrawn, each.withdrawn_by = False, ""
        elif each.name > name and not each.withdrawn:
            each.withdrawn, each.withdrawn_by = True, origin
    app.set, app.coming, app.returning_to = name, [], ""


def commit(desired: Desired, run: Run, origin: str) -> None:
    """Makes the announced sets that have passed the ones that should run."""
    for tier, name in run.record.announced.items():
        app = desired.apps[tier]
        if not run.has_passed(tier):
            continue
        if run.back_to:
            return_to(app, name, origin)
            include_absent(app, run, tier)
            continue
        if coming := next((each for each in app.coming if each.name == name), None):
            # No rollback is to lead to the mixture that a limited run has left.
            kept = [each for each in app.sets if each.name != name and not each.pending]
            app.sets = sorted([coming, *kept], key=lambda each: each.name, reverse=True)[:KEPT_SETS]
            app.attempt = app.attempt if name == app.set else ""
        app.set, app.coming = name, []
        # The record may not know the release of a host outside --limit, and must not fence it.
        reached = [host for host in run.catalog[tier]["hosts"] if host in run.record.observed or host in run.off]
        app.hosts = list(dict.fromkeys([*app.hosts, *reached]))
        app.left = [host for host in app.left if host not in app.hosts]


# At the end


def drop_unused(app: App, name: str, hosts: t.Mapping[str, Host]) -> None:
    """Forgets the announced sets that no member runs, so that a host which went off with one does not serve it."""
    kept = []
    for one in app.coming:
        is_used = False
        for host, seen in hosts.items():
            for release in seen.members.get(name, Member()).running:
                is_own = reconcile.has(one, host, release)
                is_used |= is_own and not (app.current and reconcile.has(app.current, host, release))
        if is_used:
            kept.append(one)
        else:
            app.left += [host for host in one.releases if host not in (*app.hosts, *app.left)]
    app.coming = kept
    if not any(each.name == app.returning_to for each in kept):
        app.returning_to = ""


def place(desired: Desired, run: Run, hosts: t.Mapping[str, Host]) -> None:
    """Records where the inventory has each application, after a run that has removed it from all other hosts."""
    for name, app in list(desired.apps.items()):
        entry = run.catalog.get(name)
        wanted = list(entry["hosts"]) if entry and is_recorded(entry) else []
        gone = [host for host in dict.fromkeys([*app.left, *app.hosts]) if host not in wanted and host in run.facts]
        app.hosts, app.left = wanted, [host for host in gone if host not in hosts or name in hosts[host].members]
        if not (entry and is_singleton(entry)):
            app.singleton, app.active = False, ""
        if not app.hosts and not app.left:
            del desired.apps[name]
    for tier, replaced in list(desired.replaced.items()):
        # Nothing can be set aside once the host or the store has left the inventory.
        replaced[:] = [host for host in replaced if host in run.facts and tier in run.catalog]
        if not replaced:
            del desired.replaced[tier]
    for tier, stale in list(desired.stale.items()):
        stale[:] = [host for host in stale if tier in run.catalog and host in run.catalog[tier]["hosts"]]
        if not stale:
            del desired.stale[tier]
