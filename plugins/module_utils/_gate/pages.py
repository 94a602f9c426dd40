# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the steps that hold a new release to the old one's pages: the sample, the replay, and the watch.

The canary in app.py takes the place of the watch where both releases serve at the same time.
"""

from __future__ import annotations

import dataclasses
import time
import typing as t

from .._base.files import Json
from .._pages import live, replay
from .._pages.baseline import Baseline
from .._pages.browser import Ask
from .._pages.counts import Pages
from .._pages.differences import Verdict
from .._pages.intent import Intent
from .._pages.site import Site
from . import contract
from .contract import FAIL, WAIT, Earlier, Evaluation, Question, Reason

ANSWERS_WORSE, ERRORS = "APP_PAGES_WORSE", "APP_CANARY_ERRORS"
TIMING = contract.Timing(successes=1, failures=1, interval=1, eager_interval=1, min_healthy_time=0)


class Clock(t.NamedTuple):
    now: t.Callable[[], float] = time.monotonic
    sleep: t.Callable[[float], None] = time.sleep


class Old(t.NamedTuple):
    """Describes the release that is to go. It cannot be asked if it takes no requests."""

    release: str
    ask: Ask | None
    counts: Pages
    visits: t.Mapping[str, int]


def sampled(site: Site, old: Old, new: str, settings: Json, stored: Baseline) -> Baseline:
    """Returns the baseline for the release ``new``. ``settings`` has `changed`, `exclude` and `include`."""
    intent = Intent(settings["changed"], stored.spent_by(old.release))
    if not old.ask:
        # A killed run may have asked it, and then stopped it.
        kept = stored if stored.old == old.release else Baseline(old.release)
        return dataclasses.replace(kept, new=new, intent=intent)
    pages, visits = replay.chosen(site, old.visits, settings, stored)
    return Baseline(old.release, new, old.counts, replay.sample(site, pages, old.ask), visits, intent)


def replayed(asking: replay.Replay, question: Question, warm_up: float, clock: Clock) -> contract.Outcome:
    """Asks the new release until it has answered all pages well, or is still worse after ``warm_up`` seconds."""
    warm = clock.now() + warm_up

    def evaluate(verdict: Verdict, _question: Question, _earlier: Earlier[Verdict]) -> Evaluation:
        reasons = []
        if verdict.is_worse:
            reasons = [Reason(ANSWERS_WORSE, FAIL if clock.now() >= warm else WAIT, verdict.failure, question.target)]
        elif asking.unasked:
            reasons = [Reason(ANSWERS_WORSE, WAIT, f"is too slow: {len(asking.unasked)} pages wait.", question.target)]
        return Evaluation(tuple(reasons), {"evidence": verdict.evidence, "remark": verdict.remark})

    return contract.wait_for(asking.next_round, evaluate, question, TIMING, *clock)


def watched(
    counts: t.Callable[[], Pages],
    baseline: Baseline,
    question: Question,
    seconds: float,
    clock: Clock,
) -> contract.Outcome:
    """Compares the new release's ``counts`` with the baseline. After a suspicion it goes on for ``seconds``."""

    def evaluate(new: Pages, _question: Question, _earlier: Earlier[Pages]) -> Evaluation:
        found = live.compare_with_history(new, baseline.counts, baseline.intent)
        reasons = (Reason(ERRORS, FAIL, found.failure, question.target),) if found.failure else ()
        return Evaluation(reasons, {"evidence": found.evidence}, watch=seconds if found.suspects else 0)

    return contract.wait_for(counts, evaluate, question, dataclasses.replace(TIMING, interval=2), *clock)
