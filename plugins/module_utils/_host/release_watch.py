# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application's release does in its first minutes after the run, compared with the release before.

The healer keeps that in a file of the member, and `status` reads it. Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib

from .._base import files
from .._pages import live
from .._pages.baseline import Baseline
from .._pages.counts import PROBE, Pages

FILE, KNOWN_GOOD = "watch.json", "proven.json"
RESTARTS, ERRS, REFUSES = "restarts", "errs", "refuses"
WORDS = {RESTARTS: "has restarted", ERRS: "has answered with server errors", REFUSES: "has refused pages"}
# How long after the run a release is watched, and for how long what it did then is reported.
WATCHED_SECONDS, REPORTED_SECONDS = 600, 3600
# As for the canary.
LEAST_ERRORS, LEAST_SHARE = 5, 0.02


@dataclasses.dataclass(frozen=True)
class Sight:
    """One check of a member. Its last known good release has been that of the ``set`` from the time ``since``."""

    set: str
    since: float
    # When a container of that release was last restarted, by the engine or by the healer.
    restarted: float = 0
    requests: int = 0
    errors: int = 0
    # Whether pages that worked in the release before fail or are refused now. Each is a comparison by itself.
    worse: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Watch:
    """``shown`` has the troubles of this release, and ``before`` those of the last. ``found`` are the new ones."""

    set: str = ""
    since: float = 0
    # Whether it has replaced an older release that was checked too. So a rollback is not watched.
    is_new: bool = False
    shown: tuple[str, ...] = ()
    before: tuple[str, ...] = ()
    found: tuple[str, ...] = ()

    def reported(self, now: float) -> tuple[str, ...]:
        return self.found if now < self.since + REPORTED_SECONDS else ()


def updated(watch: Watch, sight: Sight, now: float) -> Watch:
    """Returns what is known after one more check. Pure."""
    if sight.set != watch.set:
        # The name of a set begins with its time.
        watch = Watch(sight.set, sight.since, is_new="" < watch.set < sight.set, before=watch.shown)
    is_watched, shown = now < watch.since + WATCHED_SECONDS, set(watch.shown)
    if is_watched and sight.restarted > watch.since:
        shown.add(RESTARTS)
    # Later errors count too, since a release may have had no visitors at first. They are not held against the next.
    if sight.errors >= max(LEAST_ERRORS, LEAST_SHARE * sight.requests):
        shown.add(ERRS)
    new = {*watch.found, *sight.worse, *(shown - set(watch.before))}
    found = tuple(sorted(new)) if is_watched and watch.is_new else watch.found
    return dataclasses.replace(watch, shown=tuple(sorted(shown)), found=found)


def with_pages(sight: Sight, pages: Pages, before: Baseline) -> Sight:
    """Adds the comparison of a release's ``pages`` with those of the one before. Pure."""
    found = live.compare_with_history(pages, before.counts, before.intent)
    worse = (ERRS,) if found.has_more_errors else (REFUSES,) if found.failure else ()
    # The first tries of a replay may fail while the release is cold.
    own = sum(count.errors for name, count in pages.items() if name.startswith(PROBE))
    return dataclasses.replace(sight, errors=sight.errors - own, worse=worse)


def last_known_good(root: str, app: str) -> tuple[str, Sight]:
    """Returns the member's last known good release, and its set. Both are empty before the first one."""
    path = pathlib.Path(root, app, KNOWN_GOOD)
    try:
        newest = json.loads(path.read_bytes())[0]
        return newest["release"], Sight(newest["set"], path.stat().st_mtime)
    except (FileNotFoundError, ValueError, LookupError):
        return "", Sight("", 0)


def read(root: str, app: str) -> Watch:
    """Returns what the healer has stored. A file that cannot be read counts as none."""
    try:
        stored = files.read_json(pathlib.Path(root, app, FILE), {})
        stored.update({key: tuple(value) for key, value in stored.items() if isinstance(value, list)})
        return Watch(**stored)
    except (ValueError, TypeError):
        return Watch()


def write(root: str, app: str, watch: Watch) -> None:
    files.write_json(pathlib.Path(root, app, FILE), dataclasses.asdict(watch))


def reports(root: str, now: float) -> dict[str, str]:
    """Returns a sentence for each application whose new release is worse than the one before."""
    found = {}
    for app in sorted(path.parent.name for path in pathlib.Path(root).glob(f"*/{FILE}")):
        watch = read(root, app)
        # The healer may not have seen a rollback yet.
        if (troubles := watch.reported(now)) and watch.set == last_known_good(root, app)[1].set:
            did = " and ".join(WORDS[each] for each in troubles)
            found[app] = f"The new release of {app} {did} in its first ten minutes, and the one before did not."
    return found
