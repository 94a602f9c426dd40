# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what a rollout may do for playbooks/update.yml, which nobody watches. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._release.model import RELOAD
from ..model import Entry, Part, Plan
from ..run.state import UNCLEAR, Run


class Update(t.TypedDict):
    """Holds the fields of _updates.change.Update that a rollout reads."""

    name: str
    apps: list[str]
    followers: list[str]
    image: str
    replaces: list[str]


def outages_of(plan: Plan, accepted: t.Container[str]) -> list[str]:
    return [tier for tier, planned in plan["tiers"].items() if planned["unavailable"] and tier not in accepted]


def digest_of(image: str) -> str:
    return image.rpartition("@")[2]


def restarts(run: Run, plan: Plan) -> t.Iterator[tuple[str, set[str], set[str]]]:
    """Yields each member that restarts: its tier, the digests that it runs, and those that it gets."""
    for tier, planned in plan["tiers"].items():
        for host in planned["roll"]:
            if planned["members"][host]["state"] != RELOAD:
                staged = run.staged(tier, host)
                images = staged.get("release_images", {})
                old, new = images.get(staged.get("current", ""), ()), images.get(staged.get("release", ""), ())
                yield tier, set(map(digest_of, old)), set(map(digest_of, new))


def is_named(entry: Entry, update: Update) -> bool:
    """Tells whether the update is for a tier. An image of the platform is for all that have it, also as a proxy."""
    if update["apps"]:
        return entry["name"] in update["apps"]
    return entry["name"] in update["followers"] or update["name"] in "|".join(entry["images"]).split("|")


def other_changes(run: Run, plan: Plan, update: Update) -> list[str]:
    """Returns the tiers that would start, restart without the update's image, or get another image too."""
    found, digest = [tier for tier, planned in plan["tiers"].items() if planned["new"]], digest_of(update["image"])
    for tier, old, new in restarts(run, plan):
        if not (is_named(run.catalog[tier], update) or digest in new - old) or (old and new - old - {digest}):
            found.append(tier)
    return list(dict.fromkeys(found))


def overtaken(run: Run, plan: Plan, update: Update) -> list[str]:
    """Returns the tiers that another rollout has given an image, maybe a newer one, since the update was chosen."""
    found, known = [], {*update["replaces"], digest_of(update["image"])}
    for tier, old, _new in restarts(run, plan) if update["replaces"] else ():
        is_compared = tier in update["apps"] or run.catalog[tier]["kind"] != "application"
        if is_compared and old and not old & known:
            found.append(tier)
    return list(dict.fromkeys(found))


def outage_text(tiers: t.Iterable[str]) -> str:
    return f"it would interrupt {', '.join(tiers)}, which platform_update_outages does not accept"


def refusals(run: Run, plan: Plan, update: Update, accepted: t.Container[str]) -> list[str]:
    """Returns why the update must not be deployed now."""
    if others := other_changes(run, plan, update):
        return [f"The project has changes of {', '.join(others)} that are not deployed. Deploy them before an update."]
    if tiers := overtaken(run, plan, update):
        return [f"Another rollout has changed the image of {', '.join(tiers)} meanwhile. Run the update again."]
    return [f"The update waits: {outage_text(tiers)}."] if (tiers := outages_of(plan, accepted)) else []


def has_failed(run: Run) -> bool:
    """Tells whether the run speaks against the image. A lost host, a refused plan or a failed backup does not."""
    migrations = [outcome for (subject, _host), outcome in run.outcomes.items() if subject.part is Part.EXPANSION]
    return not run.record.unpointed and (run.rolls_back() or UNCLEAR in migrations)
