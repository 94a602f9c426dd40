# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a canary has seen enough requests to end before its time. Pure."""

from __future__ import annotations

from .._pages.counts import PROBE, Pages, path_of
from .._pages.live import Comparison

# The fewest answers of a new release, the probe's included, after which any gate may end early.
FEWEST_ANSWERS = 20
# The share of the old release's visits that must be for pages which the new release has answered, also to a replay.
COVERAGE = 0.99
# Visits in an hour below which a page, or a whole site, is unlikely to get one while a canary waits.
RARE_PAGE, QUIET_SITE = 10, 100


def visits_of(counts: Pages) -> dict[str, int]:
    return {name: count.answers for name, count in counts.items() if not name.startswith(PROBE)}


def replayed(comparison: Comparison) -> set[str]:
    """Returns the pages that the new release has always answered well to the replay and the probe."""
    own = [page for page in comparison.pages if page.name.startswith(PROBE)]
    return {f"GET:{path_of(page.name)}" for page in own if page.new.good == page.new.answers}


def is_enough(comparison: Comparison, old_first: Pages, old: Pages, wanted_visits: int) -> bool:
    """``old_first`` and ``old`` have the old release's pages of the last hour, at the canary's start and now."""
    if comparison.suspects or sum(page.new.answers for page in comparison.pages) < FEWEST_ANSWERS:
        return False
    old_visits, earlier_visits = visits_of(old), visits_of(old_first)
    is_visited = comparison.visits or any(count > earlier_visits.get(name, 0) for name, count in old_visits.items())
    # A few visits in an hour, such as the operator's own, are no reason to wait for the next one.
    if not is_visited and sum(old_visits.values()) < max(wanted_visits, QUIET_SITE):
        return True
    usual = {name: count for name, count in old_visits.items() if count >= RARE_PAGE}
    # A page that has refused its only visitors stays open, even if it has answered the replay.
    visited = {page.name for page in comparison.visited}
    shown = {page.name for page in comparison.shown} | (replayed(comparison) - visited)
    covered = sum(usual.get(name, 0) for name in shown)
    return comparison.visits >= wanted_visits and covered >= COVERAGE * sum(usual.values())
