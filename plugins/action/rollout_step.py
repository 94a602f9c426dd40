# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import module_cache
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.silences import login_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import calls, outcome, record, results, steps, tasks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import Call
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.reports import save_diagnostics
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.staging import staging_call


class Progress(t.NamedTuple):
    """Of a step: all its calls, the engine that gives them out, and the one that is due."""

    calls: list[Call]
    engine: t.Generator[Call, Values, Values]
    due: Call


class ActionModule(RolloutAction):
    """Ansible's driver of the engine. It makes the calls of a step, and hands over the result."""

    # All items of a loop run in one process.
    progress: t.ClassVar[dict[str, Progress]] = {}

    def do_stage(self) -> Result:
        """In the role app."""
        call = staging_call(self.inputs, self._loader, self.variables["tier"], self.variables.get("rollout", {}))
        return self.execute(call)

    def do_call(self, number: int = 0) -> Result:
        """The item ``number`` of a loop over the step's calls, delegated to that call's host."""
        try:
            if number == 0:
                made = calls.of(self.inputs.task, self.inputs)
                engine = results.perform(self.inputs.task, made)
                self.progress[self.host] = Progress(made, engine, next(engine))
            progress = self.progress.get(self.host)
            if not progress or progress.calls[number] is not progress.due:
                return {"skipped": True}
            answer = self.make(progress.due)
            self.progress[self.host] = progress._replace(due=progress.engine.send(answer))
        except StopIteration as ended:
            self.progress.pop(self.host, None)
            return self.finish(ended.value)
        return {"changed": bool(answer.get("changed"))}

    def make(self, call: Call) -> Values:
        if call.command and self._task.check_mode:
            return {}
        if call.module == "alert_silence":
            return self.action(call.module, **call.arguments, **login_of(self.variables))
        if call.module == "rollout_lock":
            return self.action(call.module, **call.arguments)
        if call.module == "diagnostics":
            return save_diagnostics(self.execute(call), self.variables["rollout_reports"], call, self.host)
        return self.execute(call)

    def do_finish(self) -> Result:
        """After a hook. The play ignores an unreachable host, so only registered results tell of one."""
        step = self.inputs.task.step
        if not step.unchecked and self.is_unreachable(step):
            return dict(module_cache.LOST)
        found = {}
        if isinstance(step, steps.Switch):
            found = plain(self.variables["rollout_switched"])
        elif isinstance(step, steps.Work):
            found["waits"] = str(self.variables.get("host_waits") or "")
            if self.variables.get("host_reboot", {}).get("rebooted"):
                found["rebooted"] = self.variables["host_maintained"]["time"]
        self.finish(found)
        return {}

    def is_unreachable(self, step: steps.Step) -> bool:
        names = ["rollout_switched", "host_maintained", "host_reboot"]
        names += [f"{step.prefix}_{hook}" for hook in ("gate", "drain", "trial")]
        lost = any((self.variables.get(name) or {}).get("unreachable") for name in names)
        return lost or bool((self.variables.get("host_reboot") or {}).get("failed"))

    def finish(self, result: Values) -> Result:
        """A failure reaches the engine by the rescue, as that of a hook does."""
        task = self.inputs.task
        for line in [*result.get("said", ()), *result.get("notes", ())]:
            self._display.display(line)
        if events := results.events(task, result, record.read(), time.time()):
            record.add(self.host, **events)
        if "position" in self.inputs.raw["rollout_do"]:
            tasks.set_results(self.host, [*self.inputs.results, *([] if result.get("failed") else [result])])
        return dict(result)

    def do_failed(self) -> Result:
        """In the rescue of a turn."""
        earlier = tasks.results_of(self.host)
        failure = outcome.Failure(plain(self.variables["ansible_failed_result"]))
        task = next(tasks.remaining(self.inputs.turn, self.host, earlier), None)
        if task is None:
            return {"failed": True, "msg": failure.cause}
        lost = any(answer.get("lost") for answer in failure.answers)
        if task.step.hook or isinstance(task.step, steps.Work):
            lost = lost or self.is_unreachable(task.step)
        result = {**failure.answers[0], "results": failure.answers, "failed": True, "lost": lost}
        tasks.set_results(self.host, [*earlier, result])
        return {}
