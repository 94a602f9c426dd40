# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the registries for newer images, and chooses among them by the results of earlier updates."""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t

from ...module_utils._base.files import Json
from ...module_utils._base.parallel import together
from ...module_utils._images.client import Repository
from .._apps.image import Access, ImageError, image_of
from .._base.registries import at_registry, place_of
from .._base.tables import aligned
from . import versions
from .entries import Entry

# The states of a result. The lock host keeps one for each image that was tried or announced.
BEGUN, DEPLOYED, FAILED, WAITING, ANNOUNCED = "begun", "deployed", "failed", "waiting", "announced"
# Beside its result, for an image whose rollout has begun. It may have migrated the data, however that ended.
ROLLED = "rolled"
ROLLOUT_FAILED = "its rollout has failed"
# If that many of the newest versions fail, a person has to look.
MOST_TRIED = 5
Results = t.Mapping[str, Json]


@dataclasses.dataclass
class Offer:
    """``newer`` has references with tag and digest, the newest first. ``beyond`` is a tag outside the policy."""

    entry: Entry
    newer: list[str] = dataclasses.field(default_factory=list)
    beyond: str = ""
    error: str = ""
    chosen: str = ""
    remarks: list[str] = dataclasses.field(default_factory=list)

    def key(self, reference: str) -> str:
        return f"{self.entry.name} {reference}"

    @property
    def series_key(self) -> str:
        return self.key(versions.series_of(self.beyond, image_of(self.entry.followed).tag or ""))


def short(reference: str) -> str:
    image = image_of(reference)
    return f"{image.tag or 'latest'}{f' ({image.digest[7:14]})' if image.digest else ''}"


def offer_for(entry: Entry, access: Access) -> Offer:
    if entry.obstacle:
        return Offer(entry)
    image, name = image_of(entry.followed), re.sub(r"(:[^:/@]+)?(@.*)?$", "", entry.followed, count=1)
    own = image.tag or "latest"
    # Without a digest in use, nobody knows whether the tag has moved.
    in_use = {digest} if (digest := image_of(entry.used).digest) else entry.running.digests

    def ask(repository: Repository) -> Offer:
        tags = repository.tags() if entry.policy != "digest" and versions.version_of(own).numbers else []
        allowed, beyond = versions.newer(own, tags, entry.policy, entry.major)
        digests = {tag: repository.digest_of(tag) for tag in allowed[:MOST_TRIED]}
        if in_use and (own in tags or not tags) and in_use != {now := repository.digest_of(own)}:
            digests[own] = now
        return Offer(entry, [f"{name}:{tag}@{digest}" for tag, digest in digests.items()], "".join(beyond[:1]))

    try:
        return at_registry(dataclasses.replace(image, digest=None), access, ask)
    except ImageError as error:
        return Offer(entry, error=str(error))


def unrecorded(entry: Entry, results: Results) -> str:
    """An update that runs, and that this checkout lacks: its run was killed, or was a job that cannot commit."""
    for result in results.values():
        update = result.get("update", {})
        is_own = (update.get("name"), update.get("followed")) == (entry.name, entry.followed)
        if is_own and result["state"] in (BEGUN, DEPLOYED):
            digest = image_of(update["image"]).digest
            if digest in entry.running.digests and digest != image_of(entry.used).digest and is_last(update, entry):
                return str(update["reference"])
    return ""


def is_last(update: Json, entry: Entry) -> bool:
    """Whether no member has got another image since. Finishing the update would take that one back."""
    own = {image_of(update["image"]).digest}
    if "replaces" not in update:
        return entry.running.unnamed <= own
    return entry.running.digests <= {*own, *update["replaces"]}


def is_about(update: Json, entry: Entry) -> bool:
    """An entry may have got another name, or other applications, since the update."""
    if bool(update["apps"]) != bool(entry.apps):
        return False
    if place_of(image_of(update["reference"])) != place_of(image_of(entry.followed)):
        return False
    if not entry.apps:
        return bool(update["name"] == entry.name)
    return update["followed"] == entry.followed or bool(set(update["apps"]) & set(entry.apps))


def newest_rolled(entry: Entry, results: Results) -> str:
    """The newest tag within the policy that a rollout has begun to deploy, by an update or by hand."""
    tags = set(entry.running.tags)
    for result in results.values():
        # In the results of earlier releases, only the cause tells a failed rollout from a failed test.
        has_begun = result["state"] in (ROLLED, DEPLOYED) or result.get("cause", "").startswith(ROLLOUT_FAILED)
        if has_begun and is_about(result["update"], entry):
            tags.add(image_of(result["update"]["reference"]).tag or "")
    allowed, _beyond = versions.newer(image_of(entry.followed).tag or "", tags, entry.policy, entry.major)
    return "".join(allowed[:1])


def choose(offer: Offer, results: Results, outages: t.Collection[str], retry: bool) -> None:
    """Sets the newest image that nothing speaks against."""
    offer.chosen = unrecorded(offer.entry, results)
    newest = newest_rolled(offer.entry, results) if offer.newer else ""
    for reference in () if offer.chosen else offer.newer:
        image, result = image_of(reference), results.get(offer.key(reference), {"state": BEGUN})
        if not retry and versions.version_of(image.tag or "").numbers < versions.version_of(newest).numbers:
            offer.remarks.append(f"{short(reference)} is skipped: the rollout of {newest} may have migrated the data")
            return
        if not retry and offer.key(reference) not in results and image.digest in offer.entry.running.left:
            offer.remarks.append(f"{short(reference)} is skipped: an earlier rollout had it")
            return
        if result["state"] == DEPLOYED and result["update"]["image"] == offer.entry.used:
            return
        if result["state"] == WAITING and not (retry or set(result["outages"]) <= set(outages)):
            offer.remarks.append(f"{short(reference)} waits: {result['cause']}")
            return
        if result["state"] in (BEGUN, WAITING) or retry:
            offer.chosen = reference
            return
        offer.remarks.append(f"{short(reference)} is skipped: {result.get('cause') or 'it was deployed before'}")
        # After a rollback, the versions between are no better.
        if result["state"] == DEPLOYED:
            return


def offers_for(entries: t.Sequence[Entry], access: Access) -> list[Offer]:
    work = {number: functools.partial(offer_for, entry, access) for number, entry in enumerate(entries)}
    return list(together(work, 16).values())


def next_of(offers: t.Iterable[Offer], results: Results) -> Offer | None:
    """One that has been tried without a result comes last, so that it holds up no other."""

    def urgency(offer: Offer) -> tuple[bool, float]:
        return not unrecorded(offer.entry, results), results.get(offer.key(offer.chosen), {}).get("time", 0)

    return min((offer for offer in offers if offer.chosen), key=urgency, default=None)


def table(offers: t.Iterable[Offer]) -> list[str]:
    rows = [("image", "now", "policy", "update")]
    for offer in offers:
        entry, said = offer.entry, [short(offer.chosen)] if offer.chosen else []
        if entry.is_built and offer.chosen:
            said = [f"a new build on {entry.followed}"]
        said += [f"none: {entry.obstacle}"] if entry.obstacle else offer.remarks
        said += [f"unknown: {offer.error}"] if offer.error else []
        said += [f"{offer.beyond} is outside the policy"] if offer.beyond else []
        now = image_of(entry.used if entry.obstacle or entry.is_built else entry.followed)
        version = now.tag or now.version.removeprefix("sha256:")[:7]
        rows.append((", ".join(entry.names), version, entry.policy, said[0] if said else "up to date"))
        rows += [("", "", "", text) for text in said[1:]]
    return list(aligned(rows))
