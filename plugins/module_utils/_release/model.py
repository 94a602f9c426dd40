# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member runs against what it should run: pure decisions, without any I/O.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import datetime
import json
import re
import typing as t

NEW = "new"
CHANGED = "changed"
DRIFTED = "drifted"
RELOAD = "reload"
CURRENT = "current"

# The kinds of changes: the release's name, a renewed certificate, what only the inventory can cause, and all others.
RELEASE, CERTIFICATE, INVENTORY, OTHER = "release", "certificate", "inventory", "other"

# What it means if a command of an application's release fails.
EFFECTS = {
    "before_deploy": "No member of {tier} was changed.",
    "smoke_test": "The new release of {tier} starts, but does not work.",
    "after_deploy": "All members of {tier} keep the new release, and the next run repeats the command.",
    "before_rollback": "The older release of {tier} does not fit the data, so nothing was rolled back.",
    "after_restore": "The data are restored. Run the command again by `corrente run {tier}`.",
}

LABEL_TIER = "novacorrente.tier"
LABEL_RELEASE = "novacorrente.release"
LABEL_APP = "novacorrente.app"
# The service beside the containers of an application.
PROXY = "proxy"
LABEL_PROJECT = "com.docker.compose.project"
LABEL_SERVICE = "com.docker.compose.service"
LABEL_ONEOFF = "com.docker.compose.oneoff"

# Where the official images of MongoDB, Neo4j and Redis tell their server's version. The label org.opencontainers.image.version is that of the Ubuntu
# below it. Images of Redis 8 from before May 2026 have the address of the source only.
SERVER_VERSION = re.compile(r"(?:MONGO_VERSION=|NEO4J_TARBALL=neo4j-[a-z]+-|REDIS_VERSION=|REDIS_DOWNLOAD_URL=\S*/(?:redis-)?)(\d+(?:\.\d+)+)")

# What Compose puts before the name of a container that is to replace another one, until that is gone: the other one's ID.
REPLACES = re.compile(r"[0-9a-f]{12}_")

# Slot a is the Compose project named as the tier; a tier without slots has this one only. Slot b is the project <tier>-b.
SLOTS = ("a", "b")
# Of how many last known good sets a member keeps the releases.
KNOWN_GOOD_SETS = 5


class Place(t.NamedTuple):
    """A release and the slot that it runs in."""

    release: str
    slot: str


@dataclasses.dataclass(frozen=True)
class Container:
    """A container of the member as the engine reports it. ``started`` is in seconds since the epoch, None where nobody asked.

    ``blind_to`` is a data directory where the host has another disk than the container.
    """

    name: str
    service: str
    state: str
    release: str
    unhealthy: bool = False
    slot: str = SLOTS[0]
    started: float | None = None
    blind_to: str = ""
    # It belongs to an entry of platform_apps.
    of_app: bool = False
    tier: str = ""

    @property
    def is_healthy(self) -> bool:
        return self.state == "running" and not self.unhealthy

    @property
    def left_over(self) -> bool:
        """Whether it was to replace another one, and whoever made it was killed before that. Such a container has never run."""
        return self.state == "created" and bool(REPLACES.match(self.name))


def parse_containers(lines: str) -> list[Container]:
    """Read the output of ``docker ps --all --format '{{json .}}'``; one-off containers are left out."""
    found = []
    for line in lines.splitlines():
        if not line.strip():
            continue
        row = json.loads(line)
        labels = dict(pair.partition("=")[::2] for pair in row.get("Labels", "").split(","))
        if labels.get(LABEL_ONEOFF, "False") == "True":
            continue
        found.append(
            Container(
                name=row.get("Names", ""),
                service=labels.get(LABEL_SERVICE, ""),
                state=row.get("State", ""),
                release=labels.get(LABEL_RELEASE, ""),
                unhealthy="(unhealthy)" in row.get("Status", ""),
                slot=slot_of(labels.get(LABEL_PROJECT, ""), labels.get(LABEL_TIER, "")),
                of_app=LABEL_APP in labels,
                tier=labels.get(LABEL_TIER, ""),
            )
        )
    return found


def project_of(tier: str, slot: str) -> str:
    """Name of the Compose project that is a slot of a tier."""
    return tier if slot == SLOTS[0] else f"{tier}-{slot}"


def slot_of(project: str, tier: str) -> str:
    """The inverse of :func:`project_of`; what is no other slot's project is the first one's."""
    return next((slot for slot in SLOTS[1:] if project == project_of(tier, slot)), SLOTS[0])


def current_project(environment: bytes | None, tier: str) -> str:
    """The Compose project that a release runs as, from the ``.env`` in its directory. That file is where the slot in use is written down."""
    for line in (environment or b"").decode("utf-8").splitlines():
        if line.startswith("COMPOSE_PROJECT_NAME="):
            return line.partition("=")[2]
    return tier


def moment(text: str) -> float | None:
    """Seconds since the epoch of a time as the engine writes it, with up to nine digits of a second; None of the year 1, which says never."""
    if not text or text.startswith("0001-"):
        return None
    whole, _dot, rest = text.rstrip("Z").partition(".")
    fraction = float(f"0.{rest}") if rest.isdigit() else 0.0
    return datetime.datetime.strptime(whole[:19], "%Y-%m-%dT%H:%M:%S").replace(tzinfo=datetime.timezone.utc).timestamp() + fraction


def image_name(reference: str) -> str:
    """An image for people to read: its last name with the tag, and the beginning of its digest."""
    name, _at, digest = reference.partition("@")
    return name.rpartition("/")[2] + (f" ({digest.partition(':')[2][:12]})" if digest else "")


def repo_digest(reference: str) -> str:
    """An image's reference with a digest as the engine lists it: without a tag, and at Docker Hub without what is understood."""
    return re.sub(r"^docker\.io/(library/)?|:[^:/@]+(?=@)", "", reference)


def server_version(environment: t.Iterable[str]) -> str:
    """Version of the server in images with these environment variables, each as ``NAME=value``; empty where none tells it."""
    return next((found[1] for found in map(SERVER_VERSION.match, environment) if found), "")


def version_in(images: t.Iterable[str], there: t.Mapping[str, list[str]]) -> str:
    """Version of the server in these images, of which ``there`` has the environment; empty where they do not tell it or are not on the host."""
    return server_version(variable for image in images for variable in there.get(image, ()))


@dataclasses.dataclass(frozen=True)
class Wanted:
    """What the member should be. Containers that were started before ``since`` (seconds since the epoch) are to be recreated."""

    release: str
    services: t.Sequence[str]
    since: float = 0.0


@dataclasses.dataclass(frozen=True)
class Seen:
    """What the member is: the release that ``current`` names and its slot, its containers, and whether live files wait to be taken up.

    ``switched_from`` is the release that ran before a switch which has not come to its end; None where there is no such switch.
    """

    current: str | None
    containers: t.Sequence[Container]
    live_differs: bool = False
    reload_pending: bool = False
    switched_from: str | None = None
    slot: str = SLOTS[0]


def same_containers(one: str, other: str) -> bool:
    """Whether the containers of one release can run the other. Names that are equal up to a dash differ only in files that servers reload."""
    return one.partition("-")[0] == other.partition("-")[0]


@dataclasses.dataclass(frozen=True)
class Change:
    """One reason to update a member, worded in ``full`` for a plan, and in ``short`` for a deployment's output.

    ``short`` is empty if the change tells an operator nothing. Neither has the value of a secret.
    """

    full: str
    short: str
    kind: str = OTHER

    @classmethod
    def of(cls, text: str, kind: str = OTHER) -> Change:
        return cls(text, text, kind)

    def __str__(self) -> str:
        return self.full


def other_release(old: str | None, new: str) -> Change:
    return Change(f"release {old or 'unknown'} -> {new}", "", RELEASE)


def needs_only_reload(wanted: Wanted, seen: Seen) -> bool:
    """Whether the containers are healthy and can stay, whichever of the releases in question they have loaded."""
    releases = [seen.current or ""] if seen.switched_from is None else [seen.current or "", seen.switched_from]
    if "-" not in wanted.release or not all(same_containers(release, wanted.release) for release in releases):
        return False
    return not faults(wanted, seen) and not any(older(c, wanted.since) for c in seen.containers)


def compare(wanted: Wanted, seen: Seen) -> tuple[str, list[Change]]:
    """Name the member's state and the reasons for it.

    * ``new``: nothing of the tier runs here, so nothing can be taken down by starting it.
    * ``changed``: another release runs, a restart was asked for, or nobody has seen yet that the wanted release runs well.
    * ``drifted``: the wanted release is current, but a container is missing, stopped, unhealthy, of another release, left in the other slot, or does not
      see a disk.
    * ``reload``: only files that servers re-read differ.
    * ``current``: nothing to do.
    """
    if not any(c.state == "running" for c in seen.containers):
        return NEW, [Change.of("nothing of this tier is running on the host")]
    reloads = needs_only_reload(wanted, seen)
    if seen.current != wanted.release and reloads:
        return RELOAD, [Change(f"reload, no restart: release {seen.current} -> {wanted.release}", "reload, no restart")]
    if seen.current != wanted.release:
        return CHANGED, [other_release(seen.current, wanted.release)]
    if seen.switched_from is not None:
        unfinished = Change.of(f"an earlier run did not finish its switch from release {seen.switched_from or 'none'}")
        return RELOAD if reloads else CHANGED, [unfinished]
    if any(older(c, wanted.since) for c in seen.containers if c.slot == seen.slot):
        return CHANGED, [Change.of("a restart was asked for")]
    reasons = faults(wanted, seen)
    reasons.extend(f"{c.service or c.name}: a container is left in slot {c.slot}" for c in seen.containers if c.slot != seen.slot)
    if reasons:
        return DRIFTED, [Change.of(reason) for reason in reasons]
    if seen.live_differs:
        return RELOAD, [Change.of("live files differ")]
    if seen.reload_pending:
        return RELOAD, [Change.of("an earlier run did not finish its reload")]
    return CURRENT, []


def faults(wanted: Wanted, seen: Seen) -> list[str]:
    """How the containers in the current slot differ from the wanted release."""
    mine = [c for c in seen.containers if c.slot == seen.slot]
    by_service = {c.service: c for c in mine}
    reasons = []
    for service in wanted.services:
        container = by_service.get(service)
        if container is None:
            reasons.append(f"{service}: no container")
        elif container.state != "running":
            reasons.append(f"{service}: container is {container.state}")
        elif not same_containers(container.release, wanted.release):
            reasons.append(f"{service}: container runs release {container.release or 'unknown'}")
        elif container.blind_to:
            reasons.append(f"{service}: container does not see the disk that was mounted on {container.blind_to} after its start")
        elif container.unhealthy:
            reasons.append(f"{service}: container is unhealthy")
    reasons.extend(f"{c.service or c.name}: container belongs to no service" for c in mine if c.service not in wanted.services)
    return reasons


def serving(wanted: Wanted, seen: Seen) -> bool:
    """Whether every service has a container that works, even if that runs another release."""
    by_service = {c.service: c for c in seen.containers if c.slot == seen.slot}
    found = [by_service.get(service) for service in wanted.services]
    return all(c is not None and c.state == "running" and (c.release != wanted.release or (c.is_healthy and not c.blind_to)) for c in found)


def older(container: Container, since: float) -> bool:
    return container.started is not None and container.started < since


def runs_well_in(slot: str, wanted: Wanted, seen: Seen) -> bool:
    """Whether the slot has the wanted release already, without a fault and without a restart that is due."""
    is_due = any(older(c, wanted.since) for c in seen.containers if c.slot == slot)
    return not is_due and not faults(wanted, dataclasses.replace(seen, slot=slot))


def slot_to_start(wanted: Wanted, seen: Seen) -> str:
    """Where a tier with slots starts the wanted release, so that what serves goes on serving.

    Where it runs well already, it stays. Else in the free slot; where nothing runs, or only the other slot is well, in the current one. There too where a
    switch has not come to its end, and what ran before it still does: that is the target of a rollback.
    """
    for slot in sorted(SLOTS, key=lambda slot: slot != seen.slot):
        if runs_well_in(slot, wanted, seen):
            return slot
    is_healthy = {c.slot for c in seen.containers if c.is_healthy}
    if not any(c.state == "running" for c in seen.containers) or (is_healthy and seen.slot not in is_healthy):
        return seen.slot
    left = seen.switched_from if seen.switched_from != seen.current else None
    if any(c.is_healthy and c.release == left for c in seen.containers if c.slot != seen.slot):
        return seen.slot
    return next(slot for slot in SLOTS if slot != seen.slot)


def slot_to_drain(wanted: Wanted, seen: Seen) -> str:
    """The slot in which a switch replaces containers that run, while the other one can take their requests.

    A killed run leaves both slots running. Empty if there is no such slot.
    """
    slot = slot_to_start(wanted, seen)
    own = [c for c in seen.containers if c.slot == slot]
    others = [c for c in seen.containers if c.slot != slot]
    if runs_well_in(slot, wanted, seen):
        return ""
    can_take_over = bool(others) and all(c.is_healthy for c in others)
    return slot if can_take_over and any(c.state == "running" for c in own) else ""


def only_renewed(changes: t.Sequence[Change]) -> bool:
    """Whether two releases that differ by this differ in their certificates or authorities only."""
    return {change.kind for change in changes} - {RELEASE} == {CERTIFICATE}


def add_known_good(
    known_good: t.Sequence[t.Mapping[str, str]],
    release_set: str,
    release: str,
    differs: t.Callable[[str], t.Sequence[Change]] = lambda earlier: (),
) -> list[dict[str, str]]:
    """The list of proven releases, newest first, after ``release`` has passed the final gate as part of a set.

    Names of sets begin with their time. A rollback to an older set drops those that came after it: the next rollback leads further back.
    A release that is proven once more, as by a restart, has its first entry: others would push out the releases to roll back to. So has one that differs from
    it in its certificates only (``differs`` tells in what): a rollback is to lead to another release, and not to an old certificate.
    """
    earlier = [dict(entry) for entry in known_good if entry["set"] < release_set]
    if earlier and (earlier[0]["release"] == release or only_renewed(differs(earlier[0]["release"]))):
        return [{**earlier[0], "release": release}, *earlier[1:]]
    return [{"set": release_set, "release": release}, *earlier][:KNOWN_GOOD_SETS]


def undone_sets(kept: t.Sequence[dict[str, str]], known_good: t.Sequence[t.Mapping[str, str]]) -> list[dict[str, str]]:
    """Those of the sets ``kept`` so far that a rollback has dropped. They stay until newer ones need their places."""
    names = {entry["set"] for entry in known_good}
    dropped = [entry for entry in kept if names and entry["set"] > min(names) and entry["set"] not in names]
    return dropped[: KNOWN_GOOD_SETS - len(known_good)]


def releases_to_remove(releases: t.Mapping[str, float], kept: t.Collection[str], keep: int) -> list[str]:
    """Old releases (name to time of making) that may go: all but those in use and the ``keep`` newest."""
    spare = sorted((name for name in releases if name not in kept), key=lambda name: releases[name], reverse=True)
    return spare[keep:]
