# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver in a playbook, where each task takes one phase of the run, or one step of a turn."""

from __future__ import annotations

import contextlib
import os
import time
import typing as t

from ...module_utils._host import moves
from .._base.values import plain
from .._rollout.model import Values
from .._rollout.run import record
from .._rollout.steps.calls import Call
from .action import RolloutAction
from .connections import InTask
from .driver import Driver, Work
from .playbook_display import display_of
from .session import Answer
from .site import Site


def done(answer: Values) -> Work:
    return lambda: dict(answer)


class PhaseDriver(Driver):
    """The lock's heartbeat and the probe have to outlive the task, so the collection's actions start them."""

    def __init__(self, site: Site, controller: InTask) -> None:
        super().__init__(site, display_of(site), {})
        self.controller, self.action = controller, controller.action
        self.engine.hands_over = self.engine.compares_all = True
        self.diffs: list[t.Any] = []

    def prepare(self, call: Call) -> Work:
        if call.module == "kubernetes_release":
            variables = self.site.variables(call.host, "platform", "rollout")
            return done(self.controller.run_action(call.module, call.arguments, call.host, variables))
        if call.module == "checkout" and (objection := self.objection()):
            return done({"refusal": objection})
        if call.module == "alert_silence" and self.site.checks:
            return dict
        work = super().prepare(call)
        if call.secret and self.action.inputs.flag("platform_secure_logging", True):
            return work

        def with_diff() -> Answer:
            answer = work()
            self.diffs += filter(None, [answer.get("diff")])
            return answer

        return with_diff

    def objection(self) -> str:
        """A move that has failed early has left no record on its new server."""
        inputs = self.action.inputs
        members = inputs.inspected(inputs.host).get("applications", {}).get("tiers")
        if members == [] and (source := inputs.variables.get("move_from")):
            return f"Nothing was changed. {moves.objection_of({}, {'phase': moves.WAITING, 'source': source})}"
        return ""

    def for_taking_lock(self, keeper: str, roots: t.Mapping[str, str]) -> Work:
        inputs = self.action.inputs
        options = {"heartbeat": inputs.variables.get("lock_heartbeat", 30), "arriving": inputs.flag("rollout_moves")}
        answer = self.action.action("rollout_lock", lock_hosts=roots, **options)
        # A dry run goes on without the lock.
        return done(answer if answer.get("failed") else {"since": time.time(), **answer})

    def for_probe(self, do: str) -> Work:
        if do == "baseline":
            return self.probe.waiter()
        # The callback `progress` sets this to the file that it writes.
        more = {"probe_events": os.environ.get("PLATFORM_PROGRESS_PATH", ""), "probe_journals": self.engine.journals}
        inputs = self.site.of_run("probe") if do == "start" else self.probe.for_report(**more)
        value = inputs.variables
        given = {"baseline": 0} if do == "start" else {"question": plain(value["__probe_question"])}
        arguments = {"do": do, "directory": value["__probe_directory"], **given}
        environment = value["__platform_tunnel_environment"] if value["probe_host"] == "localhost" else {}
        os.environ.update(environment)
        return done(self.controller.run_action("probe_program", arguments, value["probe_host"], inputs.raw))


@contextlib.contextmanager
def driver_in(action: RolloutAction, kept: record.Record) -> t.Iterator[PhaseDriver]:
    """``kept`` is what the run has recorded so far."""
    kept.rollout = kept.rollout or plain(action.variables.get("rollout", {}))
    with InTask(action) as controller, Site(controller, {}, kept) as site:
        site.use_tunnel()
        yield PhaseDriver(site, controller)
