# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets Ansible's tasks drive a turn. Each task is a new process, so it gives the engine all earlier results again.

Ansible has no `while`. So a host loops over the steps that follow if all goes well, and asks again after a failure.
"""

from __future__ import annotations

import hashlib
import json
import os
import typing as t

from ....module_utils._base.tree import read_file
from ..._base.inventory import run_directory
from ..model import REVERT, Entry, HostStep, Json, Turn
from ..planning.members import Reported
from ..steps import steps
from ..steps.steps import Step
from . import turns
from .release import Taker


def remaining(turn: Turn, host: str, results: t.Sequence[Json]) -> t.Iterator[HostStep]:
    """Yields the steps after those that have had ``results``, if each of them succeeds."""
    engine, position = Taker(turn, host).take(), 0
    # pylint: disable-next=stop-iteration-return
    at: HostStep | None = next(engine)
    while at:
        if position >= len(results):
            yield at
        try:
            at = engine.send(results[position] if position < len(results) else {})
        except StopIteration:
            at = None
        position += 1


def file_of(step: Step) -> str:
    """Returns the task file of the role rollout that takes a step."""
    if isinstance(step, steps.MeasuredCanary) and step.hook:
        return "canary.yml"
    if isinstance(step, steps.Work):
        return "work.yml"
    if step.hook:
        return "hook.yml"
    # Hooks can read the result of these as rollout_switched.
    return "step.yml" if isinstance(step, (steps.Begin, steps.Switch)) else "call.yml"


def item_of(step: Step, who: str) -> dict[str, object]:
    """Returns the variable `rollout_do`. Its `title` is that of its task and of its event in AWX."""
    name = step.name
    if isinstance(step, steps.Gate) and name == steps.Gate.name:
        name = step.step or f"gate {step.phase}"
    found = {**step.as_dict(), "file": file_of(step), "title": f"{who}: {name}"}
    # They may quote a log, and the engine has them anyway.
    found.pop("problems", None)
    return found


def items_of(turn: Turn, host: str, results: t.Sequence[Json]) -> list[Json]:
    """Returns the steps to loop over."""
    found: list[Json] = []
    for position, at in enumerate(remaining(turn, host, results), len(results)):
        item = item_of(at.step, f"{turn.who}, rollback" if at.turn.way == REVERT else turn.who)
        found.append({**item, "position": position, "back": at.turn.goes_back})
    return found


def questions(catalog: t.Mapping[str, Entry], reported: Reported) -> dict[str, list[Json]]:
    """Returns by host the steps with task files whose answers the plan needs."""
    found: dict[str, list[Json]] = {}
    for host, asked in turns.questions(catalog, reported).items():
        if items := [item_of(step, f"{step.tier} on {host}") for step in asked if step.hook]:
            found[host] = list(items)
    return found


def as_json(turn: Turn) -> Json:
    """Returns the variable `rollout_planned`."""
    return {"turn": turn.as_dict(), "title": turn.who}


def path_of(host: str) -> str:
    """Returns the file with the results of the host's turn."""
    return os.path.join(run_directory(), f"turn-{hashlib.sha256(host.encode()).hexdigest()[:16]}.json")


def results_of(host: str) -> list[Json]:
    return list(json.loads(read_file(path_of(host)) or b"[]"))


def set_results(host: str, results: t.Sequence[Json]) -> None:
    with open(f"{path_of(host)}.new", "w", encoding="utf-8") as stream:
        json.dump(results, stream, default=str)
    os.replace(stream.name, path_of(host))
