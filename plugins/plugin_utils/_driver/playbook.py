# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives the engine in a task of a playbook, with Ansible's connections. playbooks/internal/run.yml has the loop."""

from __future__ import annotations

import contextlib
import typing as t

from .._base.values import plain
from .._rollout.calls import kinds
from .._rollout.run import record
from .._rollout.steps.calls import Call
from .action import RolloutAction
from .connections import InTask
from .driver import Driver, Work, done
from .playbook_display import display_of, show_report
from .session import Answer
from .site import Site


class TaskDriver(Driver):
    """Also reaches clusters and `probe_host`, through the collection's actions."""

    def __init__(self, site: Site, controller: InTask, invocation: Answer) -> None:
        super().__init__(site, display_of(site), invocation)
        self.controller, task = controller, controller.action._task
        self.engine.compares_all, self.engine.shows_differences = True, bool(task.diff)
        self.engine.gone = set(site.hosts) - set(controller.action.variables["ansible_play_hosts"])
        self.diffs: list[object] = []

    def prepare(self, call: Call) -> Work:
        if isinstance(call, kinds.ClusterRelease):
            variables = self.site.variables(call.host, "platform", "rollout")
            return done(self.controller.run_action(call.module, call.arguments, call.host, variables))
        if isinstance(call, kinds.Publish):
            show_report(self)
        work = super().prepare(call)
        if call.secret and self.site.context().flag("platform_secure_logging", True):
            return work

        def with_diff() -> Answer:
            answer = work()
            self.diffs += filter(None, [answer.get("diff")])
            return answer

        return with_diff

    def for_probe(self, do: str, hosts_change: bool) -> Work:
        host = self.site.value("probe_host", "localhost")
        if host == "localhost" or do == "baseline":
            return super().for_probe(do, hosts_change)
        inputs = self.site.of_run("probe") if do == "start" else self.probe.for_report(**self.evidence())
        value = inputs.variables
        given = {"baseline": 0} if do == "start" else {"question": plain(value["__probe_question"])}
        arguments = {"do": do, "directory": value["__probe_directory"], **given}
        return done(self.controller.run_action("_probe_program", arguments, host, inputs.raw))


@contextlib.contextmanager
def driver_in(action: RolloutAction, kept: record.Record, invocation: Answer | None = None) -> t.Iterator[TaskDriver]:
    """``kept`` is what the run has recorded so far."""
    with InTask(action) as controller, Site(controller, {}, kept) as site:
        if kept.rollout:
            site.use_tunnel()
        yield TaskDriver(site, controller, invocation or {})
