# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what a run leaves behind: its line in the history, and the images that are still needed. Pure."""

from __future__ import annotations

import typing as t

from ....module_utils._host.unused_images import name_of
from ..._catalog.catalog import Groups
from ..calls.kinds import Cleanup, LockNotes
from ..model import Json
from ..steps.context import Context, settings_of
from .state import BACK, DONE, FAILED, LOST, Run


def images_of(run: Run, tiers: t.Container[str]) -> dict[str, list[str]]:
    """Returns by tier, the images that it is to run."""
    found = {}
    for tier, planned in run.plan["tiers"].items():
        for host in [*planned["new"], *planned["roll"], *run.answering(tier)][:1] if tier in tiers else ():
            staged = run.staged(tier, host)
            found[tier] = staged.get("release_images", {}).get(staged.get("release", ""), [])
    return found


def changed_images(run: Run) -> dict[str, list[str]]:
    """Returns the images of the tiers whose turn has come."""
    return images_of(run, {subject.updated for subject, _host in run.outcomes})


def intention(run: Run) -> Json:
    """Returns what the history says of the run if it is killed. Empty if it is to change no member."""
    changing = [tier for tier, planned in run.plan["tiers"].items() if planned["new"] or planned["roll"]]
    return {"commit": run.record.admitted.get("commit", ""), "tiers": images_of(run, changing)} if changing else {}


def has_entry_page(flag: t.Callable[[str], bool]) -> bool:
    return flag("platform_dashboards") or flag("platform_small_monitoring")


def releases(run: Run) -> dict[str, dict[str, str]]:
    """Returns each application's image, and what has become of it, for the entry page's charts."""
    found = {}
    for tier, images in changed_images(run).items():
        planned = run.plan["tiers"][tier]
        ends = {end for (subject, _host), end in run.outcomes.items() if subject.updated == tier}
        if images and run.catalog[tier]["kind"] == "application" and (planned["new"] or planned["roll"]):
            outcome = "rolled_back" if BACK in ends else "succeeded" if ends == {DONE} else "failed"
            found[tier] = {"image": images[0], "outcome": outcome}
    return found


def has_left_nothing(run: Run) -> bool:
    """Tells whether it has failed, and all members run what they ran before."""
    has_started = any(run.plan["tiers"][tier]["new"] for tier in changed_images(run))
    is_undone = BACK in run.ends() or DONE not in run.ends()
    return not run.succeeded() and is_undone and not has_started and not run.ends() & {FAILED, LOST}


def for_lock_host(run: Run) -> LockNotes:
    """Returns more options of the module rollout_lock, when the run releases the lock."""
    admitted, found = run.record.admitted, LockNotes()
    if "replaces" in admitted and has_left_nothing(run):
        found["checkout"] = admitted["replaces"]
    if tiers := changed_images(run):
        outcome = "failed" if not run.succeeded() else "rolled back" if run.back_to else "deployed"
        found["summary"] = {"outcome": outcome, "commit": admitted.get("commit", ""), "to": run.back_to, "tiers": tiers}
    return found


def kept_images(run: Run) -> dict[str, list[str] | None]:
    """Returns by tier the images that are still needed. None unless this run has heard from all its members."""
    found: dict[str, list[str] | None] = {}
    for tier, entry in run.catalog.items():
        staged = {host: run.staged(tier, host).get("release_images") for host in entry["hosts"]}
        told = [run.record.kept.get((tier, host), before) for host, before in staged.items()]
        images = {image for releases in told for each in (releases or {}).values() for image in each}
        found[tier] = None if None in told else sorted(images)
    return found


def hosts_to_clean(run: Run, groups: Groups) -> list[str]:
    """Returns the hosts to clean, and the backup host for its release tests. A failed run may have lost the lock."""
    if run.dry or run.back_to or run.apart or not run.succeeded():
        return []
    hosts = [host for tier, images in kept_images(run).items() if images for host in run.catalog[tier]["hosts"]]
    hosts += [*groups.get("registry", ()), *groups.get("backup", ())[:1]] if hosts else []
    away = {*run.silent(), *run.record.silent}
    return [host for host in dict.fromkeys(hosts) if host not in away]


def cleaning(context: Context, host: str) -> Cleanup:
    """Returns the call that removes unused images. An old backup may need the version of its store, so those stay."""
    run, settings, spared = context.run, settings_of(context), set()
    tiers = kept_images(run)
    for tier, entry in run.catalog.items():
        if entry["backup"]["driver"]:
            spared.update([tier, *map(name_of, tiers[tier] or ())])
    wanted = [str(image) for image in settings.get("platform_images", {}).values() if image]
    has_registry = host in settings.get("groups", {}).get("registry", ()) and settings.get("registry_clean", True)
    root = settings["platform_root"]
    return Cleanup(root=root, tiers=tiers, wanted=wanted, spared=sorted(spared), registry=has_registry, host=host)
