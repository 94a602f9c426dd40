# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a rollout in the output of a playbook."""

from __future__ import annotations

import json
import pathlib
import time
import typing as t

from .._base import run_result, short_output, timeline
from .._rollout.calls import kinds
from .._rollout.model import HostStep, Plan
from .._rollout.steps import steps
from .._rollout.steps.calls import Call
from .display import Display, measured, measurement
from .driver import Driver
from .reports import archive_of
from .site import Site

# What a call does that may take long.
WORK: dict[type[Call], str] = {
    kinds.StageRelease: "staging the release, and pulling its image",
    kinds.Switch: "waiting for the new containers",
    kinds.Retire: "waiting for the old containers to stop",
    kinds.Drain: "waiting for the open requests",
    kinds.HandOver: "waiting for the open requests",
    kinds.AppCommand: "running a command of the release",
    kinds.AskGate: "waiting for the gate",
    kinds.Gate: "waiting for the gate",
}


class PlaybookDisplay(Display):
    """Prints the short output in a playbook that `corrente` has started. Also writes the plan to ``plan_file``."""

    plan_file = ""

    def plan(self, plan: Plan) -> None:
        super().plan(plan)
        if self.plan_file:
            text = json.dumps(plan, indent=4, sort_keys=True)
            pathlib.Path(self.plan_file).expanduser().write_text(f"{text}\n", encoding="utf-8")

    def show_plan(self, plan: Plan) -> None:
        if not self.is_short or self.run.dry or plan["refused"] or not plan["changes"]:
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
    """Prints the whole plan and a line for each step, for the log of ansible-playbook and AWX."""

    is_short = False

    def show_status(self, work: str) -> None:
        """Does nothing, since a log has no status line."""

    def show_step(self, at: HostStep, is_new: bool) -> None:
        step, place = at.step, self.place_of(at)
        if is_new and at.turn.goes_back:
            self.say(timeline.step_line(place, timeline.BACK))
        elif is_new and not isinstance(step, (steps.Retire, steps.Undrain)):
            self.say(timeline.step_line(place, step.step))
        elif not is_new and isinstance(step, steps.Migrate):
            self.say(timeline.step_line(place, step.key))

    def waits(self, calls: t.Iterable[Call]) -> None:
        for call in calls:
            work = WORK.get(type(call), "waiting")
            place = " ".join(filter(None, [call.arguments.get("tier"), call.host]))
            self.say(f"{place or 'the controller'}: still {work}")


def display_of(site: Site) -> PlaybookDisplay:
    """Returns the display of a playbook. Its clock begins with the rollout."""
    elapsed = time.time() - site.run.record.rollout.get("started", time.time())
    kind = PlaybookDisplay if short_output.is_on() else DetailedDisplay
    display = kind(site.controller, site.run, time.monotonic() - max(0.0, elapsed), "The next run")
    display.plan_file = site.value("plan_file", "")
    return display


def show_report(driver: Driver) -> None:
    """Shows what the probe has measured, and the last lines that failed members have logged."""
    site, report = driver.site, driver.engine.report
    run_result.note(probe=measurement(report))
    if short_output.is_on() and (lines := measured(report)):
        site.controller.echo("\n".join(lines))
    elif directory := report.get("directory"):
        site.controller.echo(pathlib.Path(str(directory), "report.md").read_text(encoding="utf-8"))
    for (tier, member), lines in site.run.record.logs.items():
        archive = archive_of(site.of_run().variables["rollout_reports"], tier, member)
        site.controller.echo("\n    ".join([f"Last lines of {tier} on {member} (more in {archive}):", *lines]))
