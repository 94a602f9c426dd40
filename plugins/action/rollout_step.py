# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import pathlib
import shlex
import time
import typing as t

from ansible.errors import AnsibleConnectionFailure

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import CachedModuleAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import COLLECTION
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import calls, outcome, record, tasks, turns
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import Call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inputs import Inputs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.state import UNCLEAR

Result = dict[str, t.Any]
LOST = {"failed": True, "lost": True, "msg": "It cannot be reached any more."}


class ActionModule(CachedModuleAction):
    """Each method `do_<name>` is one task of a rollout. A lost connection is an answer, and never ends the play."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: Result | None = None) -> Result:
        result = super().run(tmp, task_vars)
        self.inputs = Inputs(task_vars or {}, self._templar)
        self.variables, self.host = self.inputs.variables, self.inputs.host
        arguments = dict(self._task.args)
        return {**result, "changed": False, **getattr(self, f"do_{arguments.pop('do')}")(**arguments)}

    def execute(self, call: Call) -> Result:
        try:
            if call.module:
                name = f"{COLLECTION}.{call.module}"
                return dict(self._execute_module(name, dict(call.arguments), task_vars=self.inputs.raw))
            return dict(self._low_level_execute_command(call.command, executable="/bin/sh"))
        except AnsibleConnectionFailure:
            return dict(LOST)

    def lock(self, **arguments: t.Any) -> Result:
        """The task has to be delegated to the lock host."""
        task = self._task.copy()
        task.action, task.args = f"{COLLECTION}.rollout_lock", arguments
        given = (task, self._connection, self._play_context, self._loader, self._templar, self._shared_loader_obj)
        action = self._shared_loader_obj.action_loader.get(task.action, *given)
        try:
            return dict(action.run(task_vars=self.inputs.raw))
        except AnsibleConnectionFailure:
            return dict(LOST)

    # Before the turns

    def do_open(self, root: str, heartbeat: float) -> Result:
        """Returns the variable `rollout`."""
        keeper, answer = self._task.delegate_to, self.lock(root=root, heartbeat=heartbeat)
        if answer.get("lost"):
            answer["msg"] = (
                f"{keeper} keeps the platform's lock and cannot be reached. Nothing was changed. Bring it back. If it "
                "is lost and nobody else can be at work, choose another lock host by -e rollout_keeper=<host>, in all "
                "runs until it is back."
            )
        if answer.get("failed"):
            return {"failed": True, "msg": answer["msg"]}
        record.clear()
        for warning in answer.get("warnings", ()):
            self._display.warning(str(warning))
        named = {"run": answer["run"], "started": answer.get("since") or time.time()}
        return {**named, "keeper": keeper, "keeper_root": root, "taken_over": bool(answer.get("taken_over"))}

    def do_repair(self, root: str) -> Result:
        """Undoes what a dead rollout left open. A host that does not answer is left to the plan."""
        # What validation saw is old if a rollout has died since.
        left = self.variables["rollout"]["taken_over"] or self.variables.get("validate_asked", {}).get("left_open")
        if left is None and self.host in self.inputs.concerned:
            listed = self.execute(Call(command=f"ls -A {shlex.quote(root)}/journal/open"))
            left = listed.get("stdout", "").strip()
            if listed.get("lost"):
                self._display.warning(f"{self.host} cannot be reached.")
        answer = self.execute(Call("journal", {"state": "repaired", "root": root})) if left else {}
        if answer.get("failed") and not answer.get("lost"):
            problem = f"{self.host}: what a dead rollout left open could not be undone. {answer['msg']}"
            record.add(self.host, problems=[problem])
        return {} if answer.get("failed") else answer

    def do_renew(self) -> Result:
        """A lock host that cannot be reached is no reason to end without notifying anybody."""
        rollout = self.variables["rollout"]
        answer = self.lock(state="renewed", root=rollout["keeper_root"], run=rollout["run"])
        return {"failed": True, "msg": answer["msg"]} if answer.get("failed") and not answer.get("lost") else {}

    def do_plan(self, file: str) -> Result:
        """Returns the variable `rollout`, with the plan."""
        rollout = {**self.variables.get("rollout", {}), "plan": self.inputs.plan()}
        self.inputs.run.record.rollout = rollout
        present = [host for host in self.inputs.managed if host in self.variables["ansible_play_hosts"]]
        prober = turns.prober(self.inputs.run, present) if self.inputs.flag("rollout_probe", True) else ""
        record.add(self.host, rollout=rollout, prober=prober)
        self._display.display("\n".join(rollout["plan"]["table"]))
        if file:
            text = json.dumps(rollout["plan"], indent=4, sort_keys=True)
            pathlib.Path(file).expanduser().write_text(f"{text}\n", encoding="utf-8")
        return rollout

    def do_record(self, problem: str, stops: str = "") -> Result:
        """``stops`` is a subject whose failure keeps all turns from beginning."""
        record.add(self.host, problems=[problem], outcomes={stops: UNCLEAR} if stops else {})
        return {}

    # A turn. Its begin, its switch and its end are registered as `rollout_switched`.

    def do_begin(self) -> Result:
        record.add(self.host, begins=[self.inputs.turn.subject, time.time()])
        return {"begins": True}

    def do_lock(self) -> Result:
        return {**self.do_begin(), **self.do_renew()}

    def do_switch(self) -> Result:
        return self.execute(calls.switch(self.inputs.step, self.variables))

    def do_call(self, call: Result) -> Result:
        made, step = Call(**call), self.inputs.step
        gate = self.inputs.gate(step.tier, self.host) if made.after_failure else None
        if (made.after_failure and (gate or {}).get("verdict") != FAIL) or (made.command and self._task.check_mode):
            return {"skipped": True}
        answer = self.execute(made)
        if made.module == "app_gate":
            self.note_gate(answer)
        if answer.get("lost") and (made.host or made.optional or step.unchecked):
            record.add(self.host, silent=[made.host or self.host])
            self._display.warning(f"{made.host or self.host} cannot be reached. The rollout goes on without it.")
            return {}
        if made.command and (said := answer["stdout"].strip()):
            self._display.display(said)
        return {"changed": bool(answer.get("changed"))} if made.optional else answer

    def note_gate(self, answer: Result) -> None:
        step, notes = self.inputs.step, []
        if step.hook == "local_canary" and not answer.get("failed"):
            canary = f"{step.tier} on {self.host}, canary of {round(answer['elapsed'])} s"
            notes.append(f"{canary}: {answer['observed']['evidence']}")
            self._display.display(notes[0])
        kept = {name: answer[name] for name in ("verdict", "reasons", "margin", "observed", "msg") if name in answer}
        record.add(self.host, gates={step.tier: kept}, notes=notes)

    def do_end(self) -> Result:
        self.end(outcome.after_success(self.inputs.turn, self.host, self.variables))
        return {"begins": True}

    def do_decide(self, checked: t.Sequence[Result]) -> Result:
        """After a failure. Returns the steps that follow, and whether the member is then reverted."""
        turn, silent = self.inputs.turn, [each["item"] for each in checked if each.get("unreachable")]
        decision = outcome.after_failure(turn, self.host, self.inputs.failure(silent))
        self.end(decision)
        found = {"diagnose": decision.diagnose, "undrain": decision.undrain, "always": turn.always}
        return {**{name: tasks.titled(steps, turn.who) for name, steps in found.items()}, "revert": decision.revert}

    def end(self, decision: outcome.Decision) -> None:
        turn, now = self.inputs.turn, time.time()
        _subject, begun = self.inputs.run.record.begun.get(self.host, ("", now))
        outcomes = {turn.subject: decision.outcome} if decision.outcome else {}
        times = outcome.timed(turn, begun, now)
        record.add(self.host, ends=True, outcomes=outcomes, problems=list(decision.problems), times=times)

    # After the turns

    def do_finish(self, root: str) -> Result:
        """Records the releases that passed, which a rollback leads to. Returns the host's journal for the report."""
        run, changed = self.inputs.run, False
        for tier in run.passed(self.host):
            if not run.catalog[tier]["remote"]:
                name = run.back_to or self.variables["rollout"]["run"]
                answer = self.execute(Call("release", {"state": "proven", "tier": tier, "root": root, "set": name}))
                changed = changed or bool(answer.get("changed"))
                if answer.get("failed") and not answer.get("lost"):
                    self.do_record(f"{tier} on {self.host} was not recorded as last known good: {answer['msg']}")
        if not run.record.prober or self.host not in run.witnesses():
            return {"changed": changed}
        # A large journal is rotated, also during a rollout.
        command = f"cd {shlex.quote(root)}/journal && cat journal.jsonl.1 journal.jsonl 2>/dev/null | tail -n 1000"
        return {"changed": changed, "stdout": self.execute(Call(command=command)).get("stdout", "")}

    def do_close(self, report: Result) -> Result:
        """Shows the probe's report. Returns what people are notified of."""
        if report:
            self._display.display(pathlib.Path(report["directory"], "report.md").read_text(encoding="utf-8"))
        return self.inputs.run.ending(report)
