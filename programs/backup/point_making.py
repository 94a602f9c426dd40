# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the recovery point of a rollout in the background. The rollout repeats its request until it has the point.

Only the request that returns a point lists it. So one that ends after its rollout has given up, and that may have a
part of a later migration, is never used.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import math
import threading
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.points import Point
from ..backup_base.settings import Json, Settings, read, write
from . import background, points
from .jobs import backed_up, said, source_of
from .retention_rules import DAY
from .together import ROLLOUT, Together

POLL = 0.05


def has_ended(state: Json) -> bool:
    return "point" in state or "problem" in state


class Making:
    """The process that makes one point. Its file has when it `began`, its `work` by store, and at last its result."""

    def __init__(self, settings: Settings, asked: Point) -> None:
        self.settings, self.asked = settings, asked
        name = hashlib.sha256(json.dumps(asked, sort_keys=True).encode()).hexdigest()[:16]
        self.file = settings.directory / "making" / f"{name}.json"
        # The process holds it as long as it lives.
        self.lock = self.file.with_suffix(".lock")
        # Data without backups are left out.
        own = [tier for tier in backed_up(settings) if source_of(settings, tier) == tier]
        self.data = {tier: asked["data"][tier] for tier in own if tier in asked["data"]}

    def start(self) -> None:
        """Does nothing if an earlier request has started it."""
        with locked(self.lock, wait=False) as is_free:
            if is_free and not self.file.exists():
                state: Json = {"began": time.time(), "work": {}}
                write(self.file, json.dumps(state))
                background.detach(lambda: self.serve(state))

    def serve(self, state: Json) -> None:
        writing = threading.Lock()

        def note(tier: str = "", work: str = "", **result: object) -> None:
            # A full disk fails the backup by itself, and the request then finds this process gone.
            with writing, contextlib.suppress(OSError):
                # The file of a result may have been removed already.
                if not has_ended(state):
                    state["work"][tier] = work
                    state.update(result)
                    write(self.file, json.dumps(state))

        try:
            together = Together(self.settings, self.data, ROLLOUT, self.asked.get("apps", ()), note)
            together.take(lambda point: note(point=point))
        except Exception as exc:  # each client has its own errors
            note(problem=said(exc)[:2000])

    def state(self) -> Json:
        with locked(self.lock, wait=False) as is_gone:
            found = read(self.file) or {"began": time.time(), "work": {}}
        return {"problem": background.KILLED, **found} if is_gone else found

    def follow(self, seconds: float, interval: float) -> Json:
        """Returns the state once it has a result, or after ``interval``. After ``seconds`` in all, it is too late."""
        asked = time.monotonic()
        while not has_ended(state := self.state()):
            if time.time() - state["began"] >= seconds:
                return {**state, "problem": f"it was not ready within {seconds:g} s"}
            if time.monotonic() - asked >= interval:
                break
            time.sleep(POLL)
        return state

    def forget(self) -> None:
        """Removes its files, and those that interrupted rollouts have left."""
        for file in self.file.parent.iterdir():
            with contextlib.suppress(FileNotFoundError):
                if file in (self.file, self.lock) or time.time() - file.stat().st_mtime > DAY:
                    file.unlink()


def make(
    settings: Settings,
    asked: Point,
    seconds: float,
    required: bool = False,
    interval: float = math.inf,
) -> t.Mapping[str, t.Any]:
    """Returns the point, or after ``interval`` what it is `working` on.

    If it is ``required``, its failure stops the rollout before the migration.
    """
    making = Making(settings, asked)
    making.start()
    state = making.follow(seconds, interval)
    if not has_ended(state):
        work = "; ".join(f"{tier}: {each}" for tier, each in state["work"].items() if each)
        return {"working": f"{time.time() - state['began']:.0f} s so far. {work}".rstrip()}
    making.forget()
    point: Point = {**asked, "data": {}, "moments": {}, "problems": [], "began": state["began"], "time": time.time()}
    if "point" in state:
        point.update(state["point"])
    else:
        point["problems"] = [f"{', '.join(making.data)}: {state['problem']}"]
    # A failed one tells a rollback that the point of a later attempt has a part of the migration.
    if not (required and point["problems"]):
        points.add(settings, point)
    return point
