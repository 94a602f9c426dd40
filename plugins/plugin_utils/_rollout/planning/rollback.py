# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds where a rollback leads: the release set of each tier, and what that asks of each member. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._desired.model import App, Desired, ReleaseSet
from ....module_utils._release.model import CHANGED, CURRENT, NEW, RELOAD, Change, image_name, same_containers
from ..._catalog.catalog import Catalog
from ..desired.adoption import adopted, kept_by
from ..model import Json, Rollout, Staged, Tiers
from .members import BEHIND, OUTSIDE, Reported

Histories = t.Mapping[str, App]


@dataclasses.dataclass
class Target:
    """Holds the set of each tier that returns. ``name`` is the newest of them, or empty without any."""

    name: str = ""
    sets: dict[str, ReleaseSet] = dataclasses.field(default_factory=dict)


def answering(members: t.Mapping[str, Json | None]) -> dict[str, Staged]:
    return {host: t.cast(Staged, told) for host, told in members.items() if told and told.get("state") != OUTSIDE}


def histories(reported: Reported, desired: Desired) -> dict[str, App]:
    """Returns each tier's entry of the record, or one from its members if the record does not store the tier."""
    found = {}
    for tier, members in reported.items():
        found[tier] = desired.apps.get(tier) or adopted(answering(members), is_app=False)
    return found


def is_unfinished(app: App, members: t.Mapping[str, Staged]) -> bool:
    """Tells whether an unfinished rollout has left a member on another release, or mid-switch without any."""
    good = app.current.releases if app.current else {}
    for host, told in members.items():
        announced = [each.releases[host] for each in app.coming if host in each.releases]
        is_other = bool(announced) and told.get("current") in ("", *announced) and told["current"] != good.get(host)
        # A new member has nothing to return to, and counts only if it has an application's unproven release.
        if is_other and (host in good or (app.changed and app.coming[0].name != app.set)):
            return True
    return False


def sets_as_of(apps: Histories, name: str) -> dict[str, ReleaseSet]:
    """Returns the sets that ran as of ``name``. A run of one tier makes a set for that tier only."""
    return {tier: one for tier, app in apps.items() if (one := app.as_of(name))}


def previous(apps: Histories, reported: Reported) -> Target:
    """Returns the target of an unfinished rollback, or else the newest sets that differ from what runs."""
    if returning := [app.returning_to for app in apps.values() if app.returning_to]:
        name = max(returning)
        resumed = {tier: app.named(app.returning_to) or good_as_of(app, name) for tier, app in apps.items()}
        return Target(name, {tier: one for tier, one in resumed.items() if one})
    newest = max((app.set for app in apps.values()), default="")
    if any(app.current and is_unfinished(app, answering(reported[tier])) for tier, app in apps.items()):
        return Target(newest, {tier: app.current for tier, app in apps.items() if app.current})
    names = {each.name for app in apps.values() for each in app.sets if not each.withdrawn and each.name < newest}
    for name in sorted(names, reverse=True):
        sets = {tier: one for tier, app in apps.items() if (one := good_as_of(app, name))}
        if any(differs(one, apps[tier].current) for tier, one in sets.items()):
            return Target(name, sets)
    return Target()


def good_as_of(app: App, name: str) -> ReleaseSet | None:
    return next((each for each in app.sets if each.name <= min(name, app.set) and not each.withdrawn), None)


def differs(one: ReleaseSet, other: ReleaseSet | None) -> bool:
    theirs = other.releases if other else {}
    shared = one.releases.keys() & theirs.keys()
    return not shared or any(one.releases[host] != theirs[host] for host in shared)


def stored_on(one: ReleaseSet, members: t.Mapping[str, Staged]) -> dict[str, str]:
    """Returns by host the releases of a set that are still there."""
    found = {}
    for host, release in one.releases.items():
        if host in members and release in members[host].get("release_images", [release]):
            found[host] = release
    return found


def kept_sets(apps: Histories, reported: Reported) -> dict[str, set[str]]:
    """Returns the sets that a member can be given, each with the tags of its images, the newest first."""
    found: dict[str, set[str]] = {}
    for tier, app in apps.items():
        for each in app.sets:
            if stored_on(each, answering(reported[tier])):
                tags = [image_name(image).split()[0].partition(":")[2] for image in each.images[:1]]
                found.setdefault(each.name, set()).update(tags)
    return dict(sorted(found.items(), reverse=True))


def named(apps: Histories, reported: Reported, to: str) -> Target:
    """Returns the target ``to``: a set, the end of its name, or a tag, which stands for the newest set with it."""
    sets = kept_sets(apps, reported)
    names = [name for name in sets if to in (name, name.rpartition("-")[2])]
    names += [name for name in sets if to in sets[name]]
    # A member that has caught up under an earlier version lists a set of its own.
    for members in reported.values():
        own = [str(each["set"]) for told in answering(members).values() for each in kept_by(told)]
        names += [name for name in own if to in (name, name.rpartition("-")[2])]
    return Target(names[0], sets_as_of(apps, names[0])) if names else Target()


def has_unproven(apps: Histories, reported: Reported) -> bool:
    """Tells whether a member that has a last known good release runs one that never passed a final gate."""
    for tier, app in apps.items():
        for host, told in answering(reported[tier]).items():
            good = [each.releases[host] for each in app.sets if host in each.releases and not each.withdrawn]
            if good and told.get("current") and told["current"] not in good and not told.get("behind"):
                return True
    return False


def target(reported: Reported, desired: Desired, failed_only: bool = False, to: str = "") -> Target:
    """Returns where a rollback leads. With ``failed_only`` nowhere, unless a rollout has left an unchecked release."""
    apps = histories(reported, desired)
    if failed_only and not has_unproven(apps, reported):
        return Target()
    return named(apps, reported, to) if to else previous(apps, reported)


def without_disk_finding(gate: Json) -> Json:
    """Drops the gate's demand for room. A rollback has its images, and may be what stops the disk from filling."""
    reasons = t.cast(list[Json], gate.get("reasons") or [])
    return {**gate, "reasons": [each for each in reasons if each["code"] != "CONTAINER_DISK"]}


def image_changes(told: Staged, release: str) -> list[str]:
    """Returns which images a member gets back. The operator has to put their tags into the inventory."""
    images = told.get("release_images") or {}
    now, then = images.get(told.get("current", ""), ()), images.get(release, ())
    tags = {image.partition("@")[0] for image in now}
    gone = ", ".join(image_name(image) for image in now if image not in then)
    # A tag that has moved names the newer image, so only the digest brings this one back.
    come = ", ".join(image if image.partition("@")[0] in tags else image_name(image) for image in then if image not in now)
    return [f"image {f'{gone} -> ' if gone else ''}{come}"] if come else []


def wanted_release(downgrade: str, told: Staged, release: str, name: str) -> Staged:
    """Returns a member's report as if ``release`` of the set ``name`` had been staged. Without one it stays."""
    is_there = release == told.get("current") and told["state"] != NEW and not told.get("behind")
    if not release or is_there:
        return {**told, "state": CURRENT, "release": told.get("current", "")}
    # Only a gate that knows which older servers can open the data is asked about the version.
    known_good = kept_by(told) if downgrade == "compatible" else ()
    version = next((each.get("version", "") for each in known_good if each["release"] == release), "")
    reasons = [f"back to release set {name}", *image_changes(told, release)]
    found: Staged = {**told, "release": release, "version": version, "reasons": reasons}
    found["changes"] = [vars(Change(reasons[0], ""))]
    if told["state"] == CURRENT and release != told["current"] and same_containers(release, told["current"]):
        return {**found, "state": RELOAD, "reasons": [*reasons, "reload, no restart"]}
    found["slot_to_drain"] = told.get("slots_to_drain", {}).get(release, "")
    # Where nothing runs, there is no gate to ask before the member starts.
    return {**found, "state": NEW if told["state"] == NEW else CHANGED}


def refusal(reported: Reported, desired: Desired, chosen: Target, failed_only: bool, to: str) -> str:
    """Returns why nothing can be rolled back."""
    if not chosen.name and failed_only:
        return "Nothing was rolled back: no member was left on a release that has not passed its final gate."
    if not chosen.name and to:
        kept = ", ".join(kept_sets(histories(reported, desired), reported)) or "none"
        return f"rollback_to (--to) is {to!r}. Accepted is a release that is kept: {kept}."
    if not chosen.name:
        return f"No release set of {', '.join(reported)} that passed its final gate differs from what runs."
    for tier, one in chosen.sets.items():
        members = answering(reported[tier])
        if tier in desired.apps and members and not stored_on(one, members):
            lack = f"{tier} has the release set {one.name} on none of {', '.join(members)}"
            return f"{lack}. Put that version into the inventory, and deploy it."
    return ""


def choose(reported: Reported, desired: Desired, failed_only: bool = False, to: str = "") -> tuple[Target, Rollout]:
    """Returns the target, and the keys that the variable `rollout` gets. The plan is refused with its `refusal`."""
    chosen = target(reported, desired, failed_only, to)
    if cause := refusal(reported, desired, chosen, failed_only, to):
        chosen = Target()
    sets = {tier: one.name for tier, one in chosen.sets.items()}
    return chosen, {"back_to": chosen.name, "back_sets": sets, "refusal": cause}


def member_facts(
    catalog: Tiers | Catalog,
    reported: Reported,
    desired: Desired,
    chosen: Target,
    host: str,
) -> dict[str, object]:
    """Returns the facts that make a rollout of ``host`` a rollback.

    An application's member that lacks the release is stopped. A service's keeps its own, and is in `rollout_younger`.
    """
    found: dict[str, object] = {}
    younger, problems = [], []
    for tier, members in reported.items():
        entry, told, one = catalog[tier], answering(members).get(host), chosen.sets.get(tier)
        if told is None:
            continue
        release = stored_on(one, {host: told}).get(host, "") if one else ""
        # A stopped member of a service stays stopped.
        stays = tier not in desired.apps and release == told.get("current")
        fact = wanted_release(entry["update"]["downgrade"], told, "" if stays else release, chosen.name)
        is_waiting = host in desired.stale.get(entry["part_of"], ())
        if tier in desired.apps and ((one and not release) or is_waiting or (told.get("behind") and not one)):
            fact = {**told, "state": OUTSIDE, "reasons": [BEHIND], "is_left_behind": True}
        elif one and not release and told.get("current") and one.name != histories(reported, desired)[tier].set:
            younger.append(tier)
            lack = f"it has none of set {chosen.name} or before. Only site.yml can bring it to what the others run"
            problems.append(f"{tier} on {host} keeps its release: {lack}.")
        found[f"{entry['prefix']}_release"] = fact
    return {**found, "rollout_younger": younger, "rollout_problems": problems}
