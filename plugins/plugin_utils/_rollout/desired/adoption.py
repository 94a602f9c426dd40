# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a tier's entry of the record from the release sets that its members keep. Pure.

An application needs this once, on a platform from before the record. A service and an application in a cluster never
change while a member is off, so their members' own files are complete, and the record does not store them.
"""

from __future__ import annotations

import typing as t

from ....module_utils._desired.model import App, ReleaseSet
from ..model import KnownGood, Staged

# In format version 5, a key of a member's first set after missed rollouts. Its value is the last set before them.
CAUGHT_UP: t.Final = "caught_up_from"
# By host, the release of each set.
OwnSets = t.Mapping[str, t.Mapping[str, str]]


def kept_by(told: Staged) -> t.Sequence[KnownGood]:
    """Returns the sets that a member can be given, the newest first. That includes those which a rollback has left."""
    return told.get("kept", told.get("proven")) or ()


def images_of(told: Staged, release: str) -> list[str]:
    return list(told.get("release_images", {}).get(release, ()))


def own_sets(host: str, members: t.Mapping[str, Staged]) -> dict[str, str]:
    """Returns the member's release by set. A set that it has made by catching up gets the name that the others use."""
    others = {each["set"] for other, told in members.items() if other != host for each in kept_by(told)}
    found = {}
    for each in kept_by(members[host]):
        name = each["set"]
        if CAUGHT_UP in each and name not in others:
            name = max((other for other in others if each[CAUGHT_UP] < other < name), default=name)
        found[str(name)] = str(each["release"])
    return found


def complete(one: ReleaseSet, members: t.Mapping[str, Staged], sets: OwnSets, is_app: bool) -> None:
    """Adds the members that the set's run has left unchanged, or has not reached when it recorded the set."""
    is_newest = all(name <= one.name for own in sets.values() for name in own)
    for host, told in members.items():
        if host in one.releases:
            continue
        good = {each["set"]: each["release"] for each in told.get("proven") or ()}
        before = good.get(max((name for name in good if name < one.name), default=""), "")
        has_missed = any(each.get(CAUGHT_UP, one.name) < one.name < each["set"] for each in kept_by(told))
        if is_app and is_newest and good and told.get("current") and told["current"] not in good.values():
            before = told["current"]
        elif is_app and is_newest and not told.get("running", True):
            has_missed = True
        if before and not has_missed and (not is_app or images_of(told, before) == one.images):
            one.releases[host] = before


def adopted(members: t.Mapping[str, Staged], is_app: bool) -> App:
    """Returns the entry for ``members``, which have `current`, `proven`, `kept`, `release_images`, maybe `running`."""
    sets = {host: own_sets(host, members) for host in members}
    withdrawn = set()
    for told in members.values():
        withdrawn |= {each["set"] for each in kept_by(told)} - {each["set"] for each in told.get("proven") or ()}
    app = App(hosts=list(members))
    for name in sorted({name for own in sets.values() for name in own}, reverse=True):
        releases = {host: own[name] for host, own in sets.items() if name in own}
        host, release = next(iter(releases.items()))
        app.sets.append(ReleaseSet(name, releases, images_of(members[host], release), name in withdrawn))
        complete(app.sets[-1], members, sets, is_app)
    app.set = next((each.name for each in app.sets if not each.withdrawn), "")
    for host, told in members.items():
        for release in told.get("running", [told.get("current") or ""]):
            add_unfinished(app, host, release, images_of(told, release))
    return app


def add_unfinished(app: App, host: str, release: str, images: list[str]) -> None:
    """Notes a release that a killed or limited run has left on a member."""
    if app.current and app.current.releases.get(host) == release:
        return
    older = next((each for each in app.sets if not each.withdrawn and each.releases.get(host) == release), None)
    if older and app.current and host not in app.current.releases:
        # It never had the newer set, so no rollback has brought it here.
        app.current.releases[host] = release
        app.current.pending.append(host)
        return
    if older:
        app.returning_to = older.name
        app.coming += [] if older in app.coming else [older]
        return
    same = next((each for each in app.coming if not each.name and each.images == images), None)
    if same and host not in same.releases:
        same.releases[host] = release
    else:
        app.coming.append(ReleaseSet("", {host: release}, images))
