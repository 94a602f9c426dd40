# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a release test."""

from __future__ import annotations

import contextlib
import pathlib
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup.waiting import Waiting
from ..backup_base.settings import Json, Settings
from . import companions, gateway, locks, pages, place, stores
from .recipe import Recipe, with_requests
from .release import Release
from .source import Source
from .verdict import Checked, Measured
from .visited import Found, Visited

REQUEST_PAUSE = 0.1


def check(release: Release, visit: t.Callable[[pathlib.Path], Found] | None = None) -> Checked | None:
    """Start it, and request its pages. A scheduled job is never started."""
    if release.recipe.kind == "job":
        return None
    if problem := release.start():
        return Checked(problem=problem, answers={})
    checked = Checked(problem="", answers=release.answers())
    if visit:
        found = visit(release.socket)
        checked["visited"], checked["advice"] = found["visited"], found["advice"]
    return checked


def under_load(old: Release | None, found: Measured) -> t.ContextManager[None]:
    if not old or not found.before or found.before["problem"]:
        return contextlib.nullcontext()
    before = found.before["answers"]

    def request_all() -> None:
        for request in old.recipe.requests:
            answer = pages.ask(old.socket, request)
            found.requests += 1
            found.failed_requests += pages.is_worse(before[request["path"]], answer)
            found.slowest_request = max(found.slowest_request, answer["seconds"])

    return locks.repeated(request_all, REQUEST_PAUSE)


def deploy(old: Release | None, new: Release, found: Measured, visited: Visited) -> None:
    """As a rollout does it. Many applications migrate when they start, so the start is watched too."""
    with contextlib.ExitStack() as load:
        load.enter_context(under_load(old, found))
        if new.recipe.before_deploy:
            began = time.monotonic()
            found.migration_problem = new.run(new.recipe.before_deploy)
            found.migration_seconds = time.monotonic() - began
        if found.migration_problem:
            return
        if old and new.recipe.stops_first:
            load.close()
            old.stop()
        found.new = check(new, visited.of_later)


def measure(
    settings: Settings,
    running: Recipe | None,
    recipe: Recipe,
    released: float,
    asked: Json | None = None,
) -> Measured:
    began, outgoing = time.monotonic(), gateway.outgoing_ways(recipe)
    found = Measured(recipe.app, running.image if running else "", recipe.image)
    visited = Visited(asked or {})
    with place.made(settings, f"test-{recipe.app}", [recipe, running or recipe]) as copy:
        source = Source(copy)
        # The rollout has the platform's lock, so a restore that still waits has lost its controller.
        Waiting(settings).cancel()
        with locked(settings.directory / "restore.lock"):
            watchers = stores.provide(source, recipe, released, containers=2)
        companions.start(copy, recipe)
        found.backup, found.restore_seconds = source.moment(), time.monotonic() - began
        found.notes = [*recipe.notes, *source.notes]
        found.notes += [f"Locks in {each.app} are not measured." for each in recipe.companions if each.stops_first]
        gateway.open_outgoing(copy, recipe, outgoing)

        old = Release(copy, with_requests(running, copy.seed), gateway.OLD) if running else None
        new = Release(copy, with_requests(recipe, copy.seed), gateway.NEW)
        if old:
            old.prepare()
            found.before = check(old, visited.of_first)
        new.prepare()
        with locks.watched(watchers) as watch:
            deploy(old, new, found, visited)
        if watch.longest:
            found.lock = {**watch.longest, "statement": new.redacted(watch.longest["statement"])}

        # A rollback starts the old release again, and it may refuse a newer schema.
        if old and found.before and not found.before["problem"] and not found.migration_problem:
            new.stop()
            old.stop()
            found.after = check(old, visited.of_later)
    found.seconds = time.monotonic() - began
    return found
