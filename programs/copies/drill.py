# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the users' applications on what a drill has restored."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import typing as t

from ..backup.jobs import said
from ..backup.restore import Restored
from ..backup_base.settings import Failure, Json, Settings, read
from . import companions, drill_pages, drill_recipes, drill_verdict, gateway, place, recipe, stores, verdict
from .drill_verdict import Attempt
from .release import Release
from .release_test import check
from .source import Source


def try_application(settings: Settings, entry: Json, restored: t.Mapping[str, Restored]) -> Attempt:
    """Starts an application in a copy, and requests its pages. Raises Failure if the copy cannot be set up."""
    own, written = recipe.read(entry["recipe"]), entry.get("written", 0)
    running = recipe.running_release(settings, own.app)
    own = recipe.as_running(own, running, written) if running else own
    with place.made(settings, f"drill-{own.app}", [own]) as copy:
        stores.provide(Source(copy, restored), own, released=0, containers=1)
        companions.start(copy, own, written=written)
        gateway.open_outgoing(copy, own, gateway.outgoing_ways(own))
        release = Release(copy, recipe.with_requests(own, copy.seed), gateway.NEW)
        release.prepare()
        facts = Attempt(is_set_up=True, serves=serves(settings, own.app, running))
        facts = dataclasses.replace(facts, lacks_service=bool(own.notes), lacks_secret=lacks_secret(own))
        # A backup from before the running release lacks its migration, which a deployment would repeat.
        moments = [restored[tier].report["moment"] for tier in stores.backups_of(settings, own)]
        is_older = not running or any(moment < running.since for moment in moments)
        if is_older and own.before_deploy and own.kind != "job" and (problem := release.run(own.before_deploy)):
            return dataclasses.replace(facts, problem=f"before_deploy {problem}")
        checked = check(release)
        problem = verdict.fault_of(checked) if checked else ""
        if checked and running and not problem:
            problem = drill_pages.problem_of(settings, own.app, release.socket, release.recipe.requests)
        has_started = not (checked and checked["problem"]) or release.listens()
        return dataclasses.replace(facts, problem=problem, has_started=has_started)


def serves(settings: Settings, app: str, running: recipe.Running | None) -> bool:
    """Tells whether production has the application. One on Kubernetes has no host to ask, and is taken to serve."""
    return bool(running) or app not in settings.tiers.get("volumes", {}).get("members", {}).values()


def lacks_secret(own: recipe.Recipe) -> bool:
    """Tells whether the copy has a random value in place of a secret. The logins of its stores do not count."""
    texts = [json.dumps(own.service, ensure_ascii=False), *own.files.values()]
    return any(name != recipe.PASSWORD for text in texts for name in recipe.PLACEHOLDER.findall(text))


def worked_before(settings: Settings) -> set[str]:
    """Returns the applications that have worked in an earlier drill on this host."""
    drills = [(read(file) or {}).get("applications", {}) for file in settings.directory.glob("reports/*.json")]
    return {name for applications in drills for name, found in applications.items() if not found["problem"]}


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
    """By name, its `problem`, whether it was `checked`, and whether it `fails` the drill."""
    found, proven = {}, worked_before(settings)
    for name, entry in drill_recipes.remembered(settings).items():
        try:
            if not set(stores.backups_of(settings, recipe.read(entry["recipe"]))) <= set(restored):
                continue
            attempt = try_application(settings, entry, restored)
        except Exception as error:  # the drill has to go on and report it
            attempt = Attempt(problem=said(error))
        # Everyone on this host can read the report, so the application's output is left out.
        attempt = dataclasses.replace(attempt, problem=verdict.first_line(attempt.problem))
        found[name] = drill_verdict.evaluate(attempt, entry["required"], name in proven)
    return found
