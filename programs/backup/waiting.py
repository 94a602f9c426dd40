# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore that is prepared while the applications serve, and waits in the background until they are stopped.

The controller starts it, follows it, stops the applications, and gives the order. If the process has ended by then,
the restore prepares itself again. So nothing but time is lost with it, and any other restore or drill may cancel it.
"""

from __future__ import annotations

import json
import pathlib
import shutil
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup_base.settings import Failure, Json, Settings, read, write
from . import background
from .jobs import said

# Seconds for which it waits for the order, and after which `follow` answers even without news.
TIMEOUT, SILENCE = 1800, 30
POLL = 0.05
# Seconds for which `follow` collects lines, since each of its calls starts the program.
GATHERING = 3
PREPARING, READY, BEGUN, ENDED = "preparing", "ready", "begun", "ended"

Say = t.Callable[[str], None]
# Prepares the restore, and gives the function that takes the order and exchanges the data.
Prepare = t.Callable[[Say], t.ContextManager[t.Callable[[Json], Json]]]


class Cancelled(Exception):
    pass


class Waiting:
    def __init__(self, settings: Settings) -> None:
        self.folder = settings.directory / "waiting"
        # The process holds it as long as it lives.
        self.lock = self.folder.with_suffix(".lock")

    def file(self, name: str) -> pathlib.Path:
        return self.folder / f"{name}.json"

    def state(self) -> Json:
        return read(self.file("state")) or {"phase": ENDED, "lines": [], "problem": "No restore is being prepared."}

    def is_alive(self) -> bool:
        with locked(self.lock, wait=False) as is_free:
            return not is_free

    def cancel(self) -> None:
        """Returns once the process has removed what it had prepared, or has ended an exchange that it had begun."""
        if self.is_alive():
            write(self.file("cancel"), "{}")
        with locked(self.lock):
            shutil.rmtree(self.folder, ignore_errors=True)

    def start(self, request: Json, prepare: Prepare) -> Json:
        """Answers as `follow` does. Only an order for the same ``request`` is taken."""
        self.cancel()
        with locked(self.lock):
            state = {"request": request, "phase": PREPARING, "lines": []}
            write(self.file("state"), json.dumps(state))
            background.detach(lambda: self.serve(state, prepare))
        return self.follow()

    def serve(self, state: Json, prepare: Prepare) -> None:
        def note(**news: object) -> None:
            state.update(news)
            write(self.file("state"), json.dumps(state))

        def say(line: str) -> None:
            if self.file("cancel").exists():
                raise Cancelled
            note(lines=[*state["lines"], line])

        try:
            with prepare(say) as exchange:
                note(phase=READY)
                order = self.await_order()
                note(phase=BEGUN, has_begun=True)
                # The temporary servers are removed after the answer, while the applications start.
                note(answer=exchange(order), phase=ENDED)
        except Cancelled:
            note(phase=ENDED, problem="The preparation was cancelled by another command.")
        except Exception as exc:  # each client has its own errors
            note(phase=ENDED, problem=said(exc))

    def await_order(self) -> Json:
        deadline = time.monotonic() + TIMEOUT
        while (order := read(self.file("order"))) is None:
            if self.file("cancel").exists() or time.monotonic() > deadline:
                raise Cancelled
            time.sleep(POLL)
        return order

    def follow(self) -> Json:
        """Returns the new `lines` of progress, whether it is still `working`, and any `problem`."""
        shown, began = (read(self.file("shown")) or {}).get("lines", 0), time.monotonic()
        while True:
            is_alive, state = self.is_alive(), self.state()
            is_working, lines = is_alive and state["phase"] == PREPARING, state["lines"][shown:]
            if not is_working or (lines and time.monotonic() - began > GATHERING):
                break
            if time.monotonic() - began > SILENCE:
                return {"lines": [f"Still at it: {line}" for line in state["lines"][-1:]], "working": True}
            time.sleep(POLL * 4)
        write(self.file("shown"), json.dumps({"lines": len(state["lines"])}))
        problem = state.get("problem") or ("" if is_alive else "KILLED: The process that prepared the restore is gone.")
        return {"lines": lines, "working": is_working, "problem": problem}

    def finish(self, request: Json, order: Json) -> Json | None:
        """Has the process exchange the data. Returns None if none has this request ready. Raises Failure."""
        state = self.state()
        if state["phase"] == READY and state["request"] == json.loads(json.dumps(request)):
            write(self.file("order"), json.dumps(order))
            while self.is_alive() and self.state()["phase"] != ENDED:
                time.sleep(POLL)
            state = self.state()
            if "answer" in state:
                return dict(state["answer"])
            if state.get("has_begun"):
                code, _colon, text = state.get("problem", "KILLED: The restore was killed.").partition(": ")
                raise Failure(code, text)
        self.cancel()
        return None
