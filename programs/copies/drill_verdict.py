# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether an application's problem in a drill is one of the restored data, or may be one of its copy. Pure."""

from __future__ import annotations

import dataclasses

from ..backup_base.settings import Json


@dataclasses.dataclass(frozen=True)
class Attempt:
    """What happened when a drill started an application. It works if there is no ``problem``."""

    problem: str = ""
    # Whether the copy has got its stores and its image, and whether the application came to listen on its port.
    is_set_up: bool = False
    has_started: bool = False
    # Whether production has a release of it.
    serves: bool = True
    # Whether the copy is without a service, or a secret, that production has.
    lacks_service: bool = False
    lacks_secret: bool = False


def excuse_of(attempt: Attempt, has_worked: bool) -> str:
    """Returns why a problem says nothing about the data, or nothing if it does."""
    if not attempt.is_set_up:
        return "its copy could not be started"
    if not attempt.serves:
        return "it does not run in production"
    # What the copy lacks did not keep it from working then.
    if has_worked:
        return ""
    if attempt.lacks_service:
        return "its copy lacks a service of production"
    if attempt.lacks_secret and not attempt.has_started:
        return "its copy did not start, and may need a secret of production (copies.secrets, copies.keep)"
    return ""


def evaluate(attempt: Attempt, is_required: bool, has_worked: bool) -> Json:
    """Returns the application's entry in the report. Any problem of one that ``is_required`` fails the drill."""
    excuse = excuse_of(attempt, has_worked) if attempt.problem else ""
    problem = f"{excuse}: {attempt.problem}" if excuse else attempt.problem
    return {"problem": problem, "checked": not excuse, "fails": bool(problem) and (is_required or not excuse)}
