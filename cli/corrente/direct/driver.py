# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the engine's calls. The engine and all templates run in the main thread, and other threads only wait."""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import json
import os
import threading
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import notifications, silences
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import Call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.engine import (
    Engine,
    Flow,
    Planned,
    Progress,
    Together,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.reports import save_diagnostics
from corrente.direct.display import Display
from corrente.direct.probe import Probe
from corrente.direct.session import Answer, Session
from corrente.direct.site import Site

Returned = t.TypeVar("Returned")

# Seconds between two renewals of the lock, and between two lines about a call that takes long.
HEARTBEAT, SILENCE = 30, 15
AUDIT = "logger --tag platform-audit --priority authpriv.notice --size 8192"


class Driver:
    """``verb`` is the command's, for the audit trail."""

    def __init__(self, site: Site, engine: Engine, display: Display, verb: str) -> None:
        self.site, self.engine, self.display, self.verb = site, engine, display, verb
        self.probe, self.ended = Probe(site), threading.Event()
        # The calls that are under way, each with the flow that waits for it.
        self.waiting: dict[concurrent.futures.Future[Answer], tuple[Flow[t.Any], Call]] = {}

    def run(self, flow: Flow[Returned]) -> Returned:
        """Ctrl-C and other errors undo the temporary changes, and release the lock."""
        try:
            return t.cast(Returned, self.drive([flow])[0])
        except BaseException:
            self.abort()
            raise
        finally:
            self.ended.set()

    def load_probe(self) -> None:
        if self.engine.probes:
            self.probe.load()

    def abort(self) -> None:
        if self.site.run.dry:
            return
        # The terminal may be gone.
        with contextlib.suppress(OSError):
            again = self.site.project.command(self.verb)
            self.display.warn(f"\nUndoing temporary changes and releasing the lock. {again} finishes the rollout.")
        for future, (_flow, call) in self.waiting.items():
            if call.module == "rollout_lock" and call.arguments["state"] == "taken" and "since" in future.result():
                self.engine.note_lock(future.result())
        self.waiting = {}
        self.drive([self.engine.abort()])

    def drive(self, flows: t.Sequence[Flow[t.Any]]) -> list[t.Any]:
        """Returns what the flows return, in the order in which they end."""
        returned: list[t.Any] = []
        for flow in flows:
            self.advance(flow, None, returned)
        while own := [future for future, (flow, _call) in self.waiting.items() if flow in flows]:
            done, _others = concurrent.futures.wait(own, SILENCE, concurrent.futures.FIRST_COMPLETED)
            if not done:
                self.display.waits([self.waiting[future][1] for future in own])
            for future in done:
                answer = future.result()
                flow, call = self.waiting.pop(future)
                self.display.answered(call, answer)
                self.advance(flow, answer, returned)
        return returned

    def advance(self, flow: Flow[t.Any], answer: Values | None, returned: list[t.Any]) -> None:
        """Up to the flow's next call."""
        while True:
            try:
                request = next(flow) if answer is None else flow.send(answer)
            except StopIteration as ended:
                returned.append(ended.value)
                return
            match request:
                case Call():
                    self.waiting[self.site.threads.submit(self.prepare(request))] = flow, request
                    return
                case Together():
                    self.drive(request.flows)
                case Progress():
                    self.display.progress(request)
                case Planned():
                    self.display.plan(request.plan)
                    if request.plan["changes"] and not self.site.run.stopped():
                        self.notify("started", request.plan["text"])
            answer = {"time": time.time()}

    def prepare(self, call: Call) -> t.Callable[[], Answer]:
        arguments = plain(call.arguments)
        if call.module == "probe_program" and arguments["do"] == "start":
            return self.probe.starter()
        if call.module == "probe_program":
            return self.probe.stopper(probe_events=self.display.events, probe_journals=self.engine.journals)
        if call.module == "alert_silence":
            return functools.partial(silences.ask, {**arguments, **plain(silences.login_of(self.variables))})
        session = self.site.session(call.host)
        if call.command:
            return functools.partial(session.command, call.command)
        if call.module == "rollout_lock" and arguments["state"] == "taken":
            return functools.partial(self.take_lock, session, arguments)
        ask = functools.partial(session.module, call.module, arguments, call.dry)
        if call.module == "diagnostics":
            directory = self.site.of_run().variables["rollout_reports"]
            return lambda: dict(save_diagnostics(ask(), directory, call, call.host))
        return ask

    @property
    def variables(self) -> Values:
        return self.site.context().variables

    def take_lock(self, session: Session, arguments: dict[str, t.Any]) -> Answer:
        ask = functools.partial(session.module, "rollout_lock")
        own = {"holder": holder.described(os.getpid()), "run": holder.new_run(), "heartbeat": HEARTBEAT}
        answer = holder.ask_for_lock(ask, {**arguments, **own})
        if "since" not in answer:
            return answer
        renewal = {**arguments, "state": "renewed", "run": answer["run"]}
        threading.Thread(target=self.keep_lock, args=(session, renewal), daemon=True).start()
        if "logstore" in self.site.inventory.catalog:
            line = {"event": "playbook", "run": answer["run"], **holder.person(), "limit": ""}
            session.command(AUDIT, json.dumps({**line, "playbooks": [f"corrente {self.verb}"]}))
        return {**answer, "said": [answer["msg"]] if answer["taken_over"] else []}

    def keep_lock(self, session: Session, renewal: Values) -> None:
        """A gate may wait for longer than the lock lasts."""
        while not self.ended.wait(HEARTBEAT):
            if session.module("rollout_lock", renewal).get("refused"):
                return

    def notify(self, event: str, text: str) -> None:
        if failure := notifications.send(self.variables, self.site.run.record.rollout["run"], event, text):
            self.display.warn(failure)
