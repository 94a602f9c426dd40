# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import FAIL
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import calls, outcome, record, tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import Call


class ActionModule(RolloutAction):
    """The steps of a turn. Its begin, its switch and its end are registered as `rollout_switched`."""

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

    def do_silence(self) -> Result:
        """Each Prometheus has its own Alertmanager. The silence of a run that dies ends by itself."""
        step, made = self.inputs.step, {}
        if step.state == "made":
            for url in self.variables["platform_alertmanager_urls"]:
                made[url] = self.action("alert_silence", url=url, **calls.silence(step, self.host, self.variables)).get("id")
        else:
            for url, name in self.inputs.run.record.silences.get(self.host, {}).items():
                self.action("alert_silence", url=url, id=name, **calls.silence(step, self.host, self.variables))
        record.add(self.host, silences={url: name for url, name in made.items() if name})
        return {}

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
