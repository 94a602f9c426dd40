# SPDX-License-Identifier: GPL-3.0-or-later
"""The driver in a playbook, where each task takes one phase of the run, or one step of a turn."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import time
import typing as t

from ...module_utils._host import moves
from .._base import run_result, short_output
from .._base.values import plain
from .._rollout import record, steps
from .._rollout.action import RolloutAction
from .._rollout.calls import Call
from .._rollout.model import Plan, Task, Values
from .._rollout.reports import archive_of
from .connections import InTask
from .display import Display, measured, measurement
from .driver import Driver, Work
from .session import Answer
from .site import Site

# What a call does that may take long.
WORK = {
    "staged": "staging the release, and pulling its image",
    "active": "waiting for the new containers",
    "retired": "waiting for the old containers to stop",
    "drained": "waiting for the open requests",
    "app_command": "running a command of the release",
    "gate": "waiting for the gate",
}


class PlaybookDisplay(Display):
    """The short output, in a playbook that `corrente` has started. The plan is also written to ``plan_file``."""

    plan_file = ""

    def plan(self, plan: Plan) -> None:
        super().plan(plan)
        if self.plan_file:
            text = json.dumps(plan, indent=4, sort_keys=True)
            pathlib.Path(self.plan_file).expanduser().write_text(f"{text}\n", encoding="utf-8")

    def show_plan(self, plan: Plan) -> None:
        if self.run.dry or plan["refused"] or not plan["changes"]:
            self.controller.echo("\n".join(plan["table"]))
        else:
            super().show_plan(plan)

    def live(self, domain: str) -> None:
        has_routes = any(entry["routes"] for entry in self.run.catalog.values())
        what = f"{domain} is live" if has_routes and domain else "All members are running"
        if self.run.outcomes:
            self.say(f"{what}. Monitoring and backups are set up next.")

    def show_status(self, work: str) -> None:
        short_output.show_status(work)


class DetailedDisplay(PlaybookDisplay):
    """For the log of ansible-playbook and AWX: the whole plan, and a line for each step."""

    def show_plan(self, plan: Plan) -> None:
        self.controller.echo("\n".join(plan["table"]))

    def show_status(self, work: str) -> None:
        """It has no status line."""

    def notes_of(self, step: steps.Step, result: Values) -> t.Sequence[str]:
        return list(result.get("notes", ()))

    def show_step(self, task: Task, is_new: bool) -> None:
        step, place = task.step, f"{task.step.tier} {task.host}"
        if is_new and task.turn.goes_back:
            self.say(f"{place}: roll back")
        elif is_new and not isinstance(step, (steps.Retire, steps.Undrain)):
            self.say(f"{place}: {step.step}")
        elif not is_new and isinstance(step, steps.Migrate):
            self.say(f"{place}: {step.key}")

    def waits(self, calls: t.Iterable[Call]) -> None:
        for call in calls:
            kind = "gate" if call.module.endswith("_gate") else call.arguments.get("state", call.module)
            work = WORK.get(kind, "waiting")
            self.say(f"{' '.join(filter(None, [call.arguments.get('tier'), call.host]))}: still {work}")


def display_of(site: Site) -> PlaybookDisplay:
    """Its clock begins with the rollout."""
    elapsed = time.time() - site.run.record.rollout.get("started", time.time())
    kind = PlaybookDisplay if short_output.is_on() else DetailedDisplay
    display = kind(site.controller, site.run, time.monotonic() - max(0.0, elapsed), "The next run")
    display.plan_file = site.value("plan_file", "")
    return display


def show_report(driver: Driver) -> None:
    """What the probe has measured, and the last lines that failed members have logged."""
    site, report = driver.site, driver.engine.report
    run_result.note(probe=measurement(report))
    if short_output.is_on() and (lines := measured(report)):
        site.controller.echo("\n".join(lines))
    elif directory := report.get("directory"):
        site.controller.echo(pathlib.Path(directory, "report.md").read_text(encoding="utf-8"))
    for (tier, member), lines in site.run.record.logs.items():
        archive = archive_of(site.of_run().variables["rollout_reports"], tier, member)
        site.controller.echo("\n    ".join([f"Last lines of {tier} on {member} (more in {archive}):", *lines]))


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
