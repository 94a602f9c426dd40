# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the users' applications on what a drill has restored."""

from __future__ import annotations

import contextlib
import dataclasses
import typing as t

from ..backup.jobs import said
from ..backup.restore import Restored
from ..backup_base.settings import Failure, Json, Settings
from . import companions, drill_recipes, gateway, place, recipe, stores, verdict
from .release import Release
from .release_test import check
from .source import Source


def fault_of(settings: Settings, own: recipe.Recipe, restored: t.Mapping[str, Restored], written: float) -> str:
    running = recipe.running_release(settings, own.app)
    own = recipe.as_running(own, running, written) if running else own
    with place.made(settings, f"drill-{own.app}", [own]) as copy:
        stores.provide(Source(copy, restored), own, released=0, containers=1)
        companions.start(copy, own, written=written)
        gateway.open_outgoing(copy, own, gateway.outgoing_ways(own))
        release = Release(copy, recipe.with_requests(own, copy.seed), gateway.NEW)
        release.prepare()
        checked = check(release)
        return verdict.fault_of(checked) if checked else ""


def with_running_images(settings: Settings) -> Settings:
    """A release of an application does not rewrite the settings, so its hosts are asked for its image."""
    tiers = dict(settings.tiers)
    for name in tiers.keys() & set(tiers.get("volumes", {}).get("members", {}).values()):
        # The hosts may be lost, and the settings then have the newest image that is known.
        with contextlib.suppress(Failure):
            if running := recipe.running_release(settings, name):
                tiers[name] = {**tiers[name], "image": running.image}
    return dataclasses.replace(settings, tiers=tiers)


def start_applications(settings: Settings, restored: t.Mapping[str, Restored]) -> Json:
    """By name, its `problem`, and whether that `fails` the drill."""
    found = {}
    for name, entry in drill_recipes.remembered(settings).items():
        try:
            own = recipe.read(entry["recipe"])
            if not set(stores.backups_of(settings, own)) <= set(restored):
                continue
            problem = fault_of(settings, own, restored, entry.get("written", 0))
        except Exception as error:  # the drill has to go on and report it
            problem = said(error)
        # Everyone on this host can read the report, so the application's output is left out.
        found[name] = {"problem": verdict.first_line(problem), "fails": bool(problem and entry["required"])}
    return found
