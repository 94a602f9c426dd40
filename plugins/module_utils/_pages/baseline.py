# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores what the old release has answered, for the comparisons that follow when it may be gone."""

from __future__ import annotations

import dataclasses
import json
import pathlib
import typing as t

from .._base import files
from .browser import Visit
from .counts import Count, Pages
from .differences import Asked
from .intent import Intent

FILE = "pages.json"


@dataclasses.dataclass(frozen=True)
class Baseline:
    """Holds the answers of the release ``old``, from before ``new`` began to replace it."""

    old: str = ""
    new: str = ""
    # Its answers to visitors, and the pages that it has answered well when it was asked.
    counts: Pages = dataclasses.field(default_factory=dict)
    answers: t.Mapping[Asked, Visit] = dataclasses.field(default_factory=dict)
    # The visits to all pages, also to those that must not be asked.
    visits: int = 0
    intent: Intent = dataclasses.field(default_factory=Intent)
    # When the new release passed the replay.
    passed: float = 0

    def spent_by(self, release: str) -> t.Sequence[str]:
        """Returns the patterns of changed_pages with which a release was deployed."""
        return self.intent.declared if release == self.new else self.intent.spent if release == self.old else ()


def path_of(root: str, app: str) -> pathlib.Path:
    return pathlib.Path(root, app, FILE)


def read(path: pathlib.Path) -> Baseline:
    """Returns what is stored. A file that cannot be read counts as none."""
    try:
        stored = files.read_json(path)
        stored["counts"] = {page: Count(*count) for page, count in stored["counts"].items()}
        stored["answers"] = {Asked(**page): Visit(**visit) for page, visit in stored["answers"]}
        return Baseline(**{**stored, "intent": Intent(**stored["intent"])})
    except (FileNotFoundError, ValueError, LookupError, TypeError):
        return Baseline()


def write(path: pathlib.Path, baseline: Baseline) -> None:
    """Stores it for root alone, since paths can be private."""
    answers = [[page._asdict(), visit._asdict()] for page, visit in baseline.answers.items()]
    with files.replaced(path, mode=0o600) as stream:
        stream.write(json.dumps({**vars(baseline), "answers": answers, "intent": vars(baseline.intent)}).encode())
