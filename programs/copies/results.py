# SPDX-License-Identifier: GPL-3.0-or-later
"""The stored results of release tests, so that a plan and a rollback can show them."""

from __future__ import annotations

import dataclasses
import json
import time

from ...plugins.module_utils._base.locks import locked
from ..backup_base.settings import Json, Settings, read, write
from . import release_test, verdict
from .recipe import Recipe, as_running, running_release

KEPT = 20
VALID_SECONDS = 86400


@dataclasses.dataclass
class Result:
    """`releases` were tested by it. `alike` came after them, and differ in nothing that a copy gets."""

    fingerprint: str
    time: float
    measured: Json
    releases: list[str] = dataclasses.field(default_factory=list)
    alike: list[str] = dataclasses.field(default_factory=list)

    def answer(self, limits: verdict.Limits) -> Json:
        found = verdict.Measured(**self.measured)
        texts = {"report": verdict.report(found, limits), "summary": verdict.summary(found)}
        return {**self.measured, **texts, "findings": verdict.findings(found, limits)}


@dataclasses.dataclass(frozen=True)
class Question:
    """`current` and `staged` are the members' releases in a rollout. Without them the test always runs."""

    recipe: Recipe
    old: Recipe | None
    limits: verdict.Limits
    current: list[str]
    staged: list[str]
    dry: bool
    pages: Json = dataclasses.field(default_factory=dict)


def load(settings: Settings, app: str) -> list[Result]:
    """The newest first."""
    stored = read(settings.directory / "release-tests" / f"{app}.json") or {"results": []}
    return [Result(**each) for each in stored["results"]]


def save(settings: Settings, app: str, results: list[Result]) -> None:
    """Many manual tests do not push out those that a rollback shows."""
    deployed = [each for each in results if each.releases][:KEPT]
    kept = [dataclasses.asdict(each) for number, each in enumerate(results) if number < KEPT or each in deployed]
    write(settings.directory / "release-tests" / f"{app}.json", json.dumps({"results": kept}))


def reusable(results: list[Result], question: Question, old_image: str, now: float) -> Result | None:
    """A test that failed is repeated, since the data may have been corrected."""
    for result in results if question.staged else ():
        if (result.fingerprint, result.measured["old_image"]) == (question.recipe.fingerprint, old_image):
            has_passed = not result.answer(question.limits)["findings"]
            return result if abs(now - result.time) < VALID_SECONDS and (has_passed or question.dry) else None
    return None


def in_production(results: list[Result], question: Question) -> Result | None:
    """The test of a running release that has the same recipe, as after a change of a password."""
    for result in results:
        is_running = not set(question.current).isdisjoint([*result.releases, *result.alike])
        if is_running and result.fingerprint == question.recipe.fingerprint:
            return result
    return None


def test(settings: Settings, question: Question) -> Json:
    """Empty if a dry run has found no result."""
    recipe = question.recipe
    with locked(settings.directory / "release-tests" / f"{recipe.app}.lock"):
        results = load(settings, recipe.app)
        if result := in_production(results, question):
            result.alike = sorted({*result.alike, *question.staged})
            answer: Json = {"summary": "the same image and settings run already", "findings": {}}
        else:
            running = None if question.old else running_release(settings, recipe.app)
            old = as_running(recipe, running) if running else question.old
            result = reusable(results, question, old.image if old else "", time.time())
            if not result and question.dry:
                return {}
            if not result:
                found = release_test.measure(settings, old, recipe, running.since if running else 0, question.pages)
                result = Result(recipe.fingerprint, time.time(), dataclasses.asdict(found))
                results.insert(0, result)
            # Also of a failed one, which may be deployed without a test afterwards.
            result.releases = sorted({*result.releases, *question.staged})
            answer = result.answer(question.limits)
        if not question.dry:
            save(settings, recipe.app, results)
        return answer


def recall(settings: Settings, app: str, releases: list[str], images: list[str] | None = None) -> Json:
    """What the test of a running release has found about a rollback. A test outside a rollout knows only its image."""
    digests = {image.rpartition("@")[2] for image in images or ()}
    for result in load(settings, app):
        found = verdict.Measured(**result.measured)
        old, new = (image.rpartition("@")[2] for image in (found.old_image, found.new_image))
        if set(releases) & set(result.releases) or (new in digests and new != old and found.after):
            code, words = verdict.rollback_of(found)
            summary = f"a rollback to {verdict.short(found.old_image)} is {verdict.first_line(words)}"
            return {"summary": summary, "findings": {}, "unsafe": code == "ROLLBACK_UNSAFE"}
    return {}
