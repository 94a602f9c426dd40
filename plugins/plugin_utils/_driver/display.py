# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a rollout while it runs: the plan, the steps that are under way, and when a release has become live."""

from __future__ import annotations

import json
import os
import pathlib
import re
import time
import typing as t

from ...module_utils._base.inert import inert
from .._base import run_result
from .._base.status_line import STATUS
from .._rollout.calls.requests import Progress
from .._rollout.model import RESTART, HostStep, Plan, Values
from .._rollout.run.state import Run
from .._rollout.steps import steps
from .._rollout.steps.calls import Call
from .._validation.findings import Finding
from .._validation.notices import CODE as SHOWN_ONCE
from .._validation.report import for_scripts, warning_line
from .controller import Controller

# The name of a rollback in stored timelines.
BACK = "take back"
# What the plan's reasons say that only the hosts need.
INTERNAL = re.compile(
    r"release \S+ -> \S+|back to release set \S+|(before_\w+|after_\w+|smoke_test|job)\.yml: .*|secrets/proxy/.*",
)
SHORTER = {
    r"(, )?proxy\.environment\.PLATFORM_IMAGE [^,]*": "",
    r"^compose\.yml: |\bapp\d*\.(environment\.)?|^secrets/shared/(env|files)/": "",
    r"^image app\d* ": "image ",
    r" \([0-9a-f]{12}\)": "",
}
LONGEST_CHANGE = 100


def in_short(why: str) -> str:
    """A member's change in the plan. `corrente plan` has all of it."""
    parts = []
    for part in why.split("; "):
        if not INTERNAL.fullmatch(part):
            for pattern, replacement in SHORTER.items():
                part = re.sub(pattern, replacement, part)
            # Each container has the same change.
            parts.append(", ".join(dict.fromkeys(filter(None, part.split(", ")))))
    text = "; ".join(dict.fromkeys(filter(None, parts))) or why
    return text if len(text) <= LONGEST_CHANGE else f"{text[: LONGEST_CHANGE - 3]}..."


def plan_lines(plan: Plan) -> list[str]:
    """One for each change, with the tiers that get it. Then what is to be known of the plan."""
    tiers_by_change: dict[str, list[str]] = {}
    for tier, planned in plan["tiers"].items():
        hosts = [*planned["new"], *planned["roll"]]
        changes = dict.fromkeys(in_short(planned["members"][host]["why"]) for host in planned["roll"])
        starts = [f"start on {', '.join(planned['new'])}" if planned["roll"] else "start"] if planned["new"] else []
        if hosts:
            tiers_by_change.setdefault(f"{', '.join(hosts)}: {'; '.join([*starts, *changes])}", []).append(tier)
    lines = [f"{', '.join(tiers)} on {change}" for change, tiers in tiers_by_change.items()]
    # The table's notes follow its heading and its rows.
    rows = sum(len(planned["new"]) + len(planned["roll"]) for planned in plan["tiers"].values())
    return [*lines, *plan["table"][rows + 1 if rows else 0 :]]


def measurement(report: Values) -> dict[str, t.Any] | None:
    """What the probe has counted and noticed, if it has run."""
    if "kinds" not in report:
        return None
    kinds = [kind for kind in report["kinds"] if not kind["unmeasured"]]
    found: dict[str, t.Any] = {"measured": bool(kinds)}
    for key in ("requests", "failed", "announced"):
        found[key] = sum(kind[key] for kind in kinds)
    found["remarks"] = [*report["noticed"], *(f"Not measured from the beginning: {each}." for each in report["blind"])]
    return {**found, "report": os.path.abspath(pathlib.Path(report["directory"], "report.html"))}


def measured(report: Values) -> list[str]:
    """A line with the probe's remarks if it has any, and one with its result."""
    found = measurement(report)
    if found is None:
        return []
    counted = f"{found['failed']} of {found['requests']} that the probe sent" if found["measured"] else "not measured"
    if found["announced"]:
        counted += f", {found['announced']} of them in the announced outage"
    result = f"Failed requests: {counted}. Report: {os.path.relpath(found['report'])}"
    return [" ".join(found["remarks"]), result] if found["remarks"] else [result]


def text_of(warning: t.Any) -> str:
    """A module's warning is a text, or one of Ansible's events."""
    if isinstance(warning, t.Mapping):
        return str(warning["event"]["msg"])
    return str(warning.event.msg if hasattr(warning, "event") else warning)


def member_of(at: HostStep) -> tuple[str, str]:
    return at.turn.tier, at.host


class Display:
    """The short output: a line for each result, and on a terminal the steps that are under way.

    ``began`` is on the monotonic clock. The command ``again`` finishes an interrupted rollout.
    """

    def __init__(self, controller: Controller[t.Any], run: Run, began: float, again: str) -> None:
        self.controller, self.run, self.began, self.again = controller, run, began, again
        # The timeline for the report, as the callback `progress` writes it.
        self.events: list[dict[str, t.Any]] = []
        # By tier and host, the first event of the step that the member is in.
        self.open: dict[tuple[str, str], dict[str, t.Any]] = {}
        self.warned: set[str] = set()
        # By tier and host, what the status line says of the member.
        self.working: dict[tuple[str, str], str] = {}

    def show_status(self, work: str) -> None:
        STATUS.show(work)

    def refresh(self) -> None:
        self.show_status("; ".join(self.working.values()) or "Working")

    def say(self, text: str) -> None:
        minutes, seconds = divmod(int(time.monotonic() - self.began), 60)
        self.controller.echo(f"[{minutes:02d}:{seconds:02d}] {inert(text)}")
        self.refresh()

    def warn(self, text: str) -> None:
        self.controller.warn(inert(text))

    def interrupted(self) -> None:
        self.warn(f"\nUndoing temporary changes and releasing the lock. {self.again} finishes the rollout.")

    def findings(self, findings: t.Sequence[Finding], doctor: str) -> None:
        """Those that each release repeats share one line."""
        run_result.note(findings=for_scripts(finding.as_dict() for finding in findings))
        others = []
        for finding in findings:
            if finding.accepted_risk:
                continue
            if str(finding.variable).startswith("platform_apps.") or finding.code == SHOWN_ONCE:
                self.controller.echo(inert(warning_line(finding)))
            else:
                others.append(finding.code)
        if others:
            self.controller.echo(f"Warnings: {', '.join(dict.fromkeys(others))}. {doctor} explains them.")

    def plan(self, plan: Plan) -> None:
        run_result.note(plan=plan)
        self.show_plan(plan)

    def show_plan(self, plan: Plan) -> None:
        """The caller of a dry run shows the whole plan."""
        if plan["changes"] and not plan["refused"] and not self.run.dry:
            for line in plan_lines(plan):
                self.say(line)

    def waits(self, calls: t.Iterable[Call]) -> None:
        """The status line counts the seconds. A warning may have erased it."""
        self.refresh()

    def answered(self, answer: Values) -> None:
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
            is_new = self.begin(at)
            self.show_step(at, is_new)
            return
        for line in [*result.get("said", ()), *self.notes_of(at.step, result)]:
            self.say(line)
        if isinstance(at.step, steps.End):
            self.end(member_of(at))
            self.working.pop(member_of(at), None)
        if isinstance(at.step, (steps.Configure, steps.ConfigureNew)) and result.get("changed"):
            self.say(f"{at.step.tier}: its users or settings {'would change' if self.run.dry else 'have changed'}")
        if not result.get("failed") and self.is_live(at):
            self.say(f"{at.step.tier} {at.host}: {self.release_in(at)} is live")

    def release_in(self, at: HostStep) -> str:
        """A restore and a rollback also start the members that keep their release."""
        if at.turn.kind == RESTART:
            return "the member"
        if not self.run.back_to:
            return "the new release"
        staged = self.run.staged(at.step.tier, at.host)
        return "its unchanged release" if staged.get("release") == staged.get("current") else "the old release"

    def notes_of(self, step: steps.Step, result: Values) -> t.Sequence[str]:
        """The report has the evidence of a canary that has passed."""
        return () if isinstance(step, steps.LocalCanary) else result.get("notes", ())

    def show_step(self, at: HostStep, is_new: bool) -> None:
        """A step ``is_new`` if it has begun an entry of the timeline."""
        if is_new and at.turn.goes_back:
            self.say(f"{at.step.tier} {at.host}: rolling back")
        if work := at.step.format(at.host):
            self.working[member_of(at)] = work
            self.refresh()

    def is_live(self, at: HostStep) -> bool:
        """Whether from this step on only the wanted release gets requests."""
        taken = [step for step in at.turn.steps if step.step]
        drains = [step for step in taken if isinstance(step, steps.Drain) and at.turn.replaces]
        return bool(taken) and at.step is (drains or taken)[-1] and not at.turn.goes_back

    def begin(self, at: HostStep) -> bool:
        """Returns whether the step begins an entry of the timeline."""
        name = BACK if at.turn.goes_back else at.step.step
        if not at.step.step or self.open.get(member_of(at), {}).get("step") == name:
            return False
        self.end(member_of(at))
        run = self.run.record.rollout.get("run", "")
        place = {"run": run, "tier": at.step.tier, "member": at.host, "step": name}
        self.open[member_of(at)] = {"time": round(time.time(), 3), "event": "begin", **place, "seconds": None}
        self.note(self.open[member_of(at)])
        return True

    def end(self, member: tuple[str, str]) -> None:
        if begun := self.open.pop(member, None):
            now = round(time.time(), 3)
            self.note({**begun, "time": now, "event": "end", "seconds": round(now - begun["time"], 3)})

    def note(self, event: dict[str, t.Any]) -> None:
        self.events.append(event)
        if path := os.environ.get("PLATFORM_PROGRESS_PATH"):
            with open(path, "a", encoding="utf-8") as stream:
                stream.write(json.dumps(event) + "\n")
