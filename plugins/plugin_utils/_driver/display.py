# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a rollout while it runs: the plan, the steps that are under way, and when a release has become live."""

from __future__ import annotations

import os
import time
import typing as t

from ...module_utils._base.inert import inert
from .._apps.tier import ROLE
from .._base import run_result, timeline
from .._base.status_line import STATUS
from .._rollout.calls.requests import Progress
from .._rollout.model import RESTART, HostStep, Plan, Values
from .._rollout.planning.plan_text import short_lines
from .._rollout.run.state import Run
from .._rollout.steps import steps
from .._rollout.steps.calls import Call
from .._validation.findings import Finding
from .._validation.first_run import is_asked_for
from .._validation.notices import DOCTOR, remember, warnings_text
from .._validation.report import for_scripts, report
from .controller import Controller, Inventory, Own  # pylint: disable=unused-import


def measurement(report: Values) -> dict[str, object] | None:
    """Sums up the probe's JSON report for scripts. None if the probe has not run."""
    if "kinds" not in report:
        return None
    kinds = [kind for kind in report["kinds"] if not kind["unmeasured"]]
    counts = {key: sum(kind[key] for kind in kinds) for key in ("requests", "failed", "announced")}
    page = os.path.abspath(os.path.join(report["directory"], "report.html"))
    counts["visitors"] = report.get("visitors")
    return {"measured": bool(kinds), **counts, "remarks": remarks_in(report), "report": page}


def remarks_in(report: Values) -> list[str]:
    return [*report["noticed"], *(f"Not measured from the beginning: {each}." for each in report["blind"])]


def measured(report: Values) -> list[str]:
    """Words the probe's JSON report: a line with its remarks if it has any, and one with its result."""
    found = measurement(report)
    if found is None:
        return []
    counted = f"{found['failed']} of {found['requests']} that the probe sent" if found["measured"] else "not measured"
    if found["announced"]:
        counted += f", {found['announced']} of them in the announced outage"
    sentences = [f"Failed requests: {counted}.", report.get("visitors_text", "")]
    result = " ".join([*filter(None, sentences), f"Report: {os.path.relpath(str(found['report']))}"])
    return list(filter(None, [" ".join(remarks_in(report)), result]))


def text_of(warning: object) -> str:
    """Returns the text of a module's warning, which may be one of Ansible's events."""
    if isinstance(warning, t.Mapping):
        return str(warning["event"]["msg"])
    return str(warning.event.msg if hasattr(warning, "event") else warning)


class Display:
    """Prints the short output: a line for each result, and on a terminal the steps that are under way.

    ``began`` is on the monotonic clock. The command ``again`` finishes an interrupted rollout.
    """

    is_short = True

    def __init__(self, controller: Controller[Own], run: Run, began: float, again: str) -> None:
        self.controller = t.cast("Controller[Inventory]", controller)
        self.run, self.began, self.again = run, began, again
        self.timeline = timeline.Timeline()
        self.warned: set[str] = set()
        # By tier and host, what the status line says of the member.
        self.working: dict[tuple[str, str], str] = {}

    @property
    def events(self) -> list[timeline.Event]:
        return timeline.events_of(self.run.record.rollout.get("run", ""))

    def place_of(self, at: HostStep) -> timeline.Place:
        return timeline.Place(self.run.record.rollout.get("run", ""), at.step.tier, at.host)

    def end_steps(self, at: HostStep, but: str = "") -> None:
        """Ends the turn's open step on this host, unless it is of the tier ``but``. A turn may have several tiers."""
        for tier in set(at.turn.tiers) - {but}:
            self.timeline.end(self.place_of(at)._replace(tier=tier), time.time())

    def show_status(self, work: str) -> None:
        STATUS.show(work)

    def refresh(self) -> None:
        self.show_status("; ".join(self.working.values()) or "Working")

    def say(self, text: str) -> None:
        self.controller.echo(timeline.timed(inert(text), time.monotonic() - self.began))
        self.refresh()

    def warn(self, text: str) -> None:
        self.controller.warn(inert(text))

    def interrupted(self) -> None:
        self.warn(f"\nUndoing temporary changes and releasing the lock. {self.again} finishes the rollout.")

    def findings(self, findings: t.Sequence[Finding], doctor: str = DOCTOR) -> None:
        """Shows the warnings of a validation that has passed. The command ``doctor`` explains all of them."""
        run_result.note(findings=for_scripts(finding.as_dict() for finding in findings))
        hosts = self.controller.inventory.groups["all"]
        inventory = str(self.controller.variables(hosts[0]).get("inventory_dir") or "")
        if is_asked_for():
            self.controller.echo(f"\n{report(findings, hosts)}\n")
        elif text := warnings_text(findings, inventory, self.is_short, doctor, hosts):
            self.controller.echo(text)
        if not self.run.dry:
            remember(findings, inventory)

    def plan(self, plan: Plan) -> None:
        run_result.note(plan=plan)
        self.show_plan(plan)

    def show_plan(self, plan: Plan) -> None:
        """Shows the changes in short. The caller of a dry run shows the whole plan."""
        if plan["changes"] and not plan["refused"] and not self.run.dry:
            for line in short_lines(plan):
                self.say(line)

    def waits(self, calls: t.Iterable[Call]) -> None:
        """Draws the status line again, since a warning may have erased it."""
        self.refresh()

    def answered(self, answer: Values) -> None:
        """Shows the lines and the warnings in a call's JSON answer."""
        for line in answer.get("said", ()):
            self.say(line)
        if "shown" in answer:
            self.controller.echo(inert("\n".join(answer["shown"])))
        for warning in answer.get("warnings", ()):
            text = text_of(warning)
            if text not in self.warned:
                self.warned.add(text)
                self.warn(f"Warning: {text}")

    def progress(self, progress: Progress) -> None:
        at, result = progress
        if result is None:
            if at.step.step:
                self.end_steps(at, but=at.step.tier)
            name = timeline.BACK if at.turn.goes_back else at.step.step
            self.show_step(at, bool(at.step.step) and self.timeline.begin(self.place_of(at), name))
            return
        # The report has the evidence of a canary that has passed.
        notes = () if self.is_short and isinstance(at.step, (steps.Gate, steps.Pages)) else result.get("notes", ())
        for line in [*result.get("said", ()), *notes]:
            self.say(line)
        if isinstance(at.step, steps.End):
            self.end_steps(at)
            self.working.pop((at.turn.tier, at.host), None)
        if isinstance(at.step, (steps.Configure, steps.ConfigureNew)) and result.get("changed"):
            is_job = self.run.catalog[at.step.tier]["role"] == ROLE
            subject, done = ("timer", "has changed") if is_job else ("users or settings", "have changed")
            self.say(f"{at.step.tier}: its {subject} {'would change' if self.run.dry else done}")
        if not result.get("failed") and self.is_live(at):
            self.say(f"{at.step.tier} {at.host}: {self.release_in(at)} is live")

    def release_in(self, at: HostStep) -> str:
        """Names the release that is live. A restore and a rollback also start the members that keep their release."""
        if at.turn.kind == RESTART:
            return "the member"
        if not self.run.back_to:
            return "the new release"
        staged = self.run.staged(at.step.tier, at.host)
        return "its unchanged release" if staged.get("release") == staged.get("current") else "the old release"

    def show_step(self, at: HostStep, is_new: bool) -> None:
        """Shows that a step begins. It ``is_new`` if it has begun an entry of the timeline."""
        if is_new and at.turn.goes_back:
            self.say(f"{at.step.tier} {at.host}: rolling back")
        if work := at.step.format(at.host):
            self.working[at.turn.tier, at.host] = work
            self.refresh()

    def is_live(self, at: HostStep) -> bool:
        """Tells whether from this step on only the wanted release gets requests."""
        taken = [step for step in at.turn.steps if step.step]
        drains = [step for step in taken if isinstance(step, steps.Drain) and at.turn.replaces]
        return bool(taken) and at.step is (drains or taken)[-1] and not at.turn.goes_back
