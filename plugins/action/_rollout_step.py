# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes one step of a turn that has task files."""

from __future__ import annotations

import time

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import failed_commands, module_cache
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import playbook
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls import requests
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import hooks, results, steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps.context import Unresolved
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import by_ansible, outcome


class ActionModule(RolloutAction):
    """The steps of a turn that has task files. The engine has handed it to Ansible."""

    def do_stage(self) -> Result:
        """In the role app."""
        try:
            return self.execute(self.inputs.app_staging(self.variables["tier"]))
        except Unresolved as error:
            return {"failed": True, "msg": str(error)}

    def do_call(self) -> Result:
        """A step that has no task file."""
        at = self.inputs.at
        with playbook.driver_in(self, self.inputs.run.record) as driver:
            return self.finish(driver.drive(requests.on_host(self.host, hooks.perform(at, self.inputs))))

    def do_finish(self) -> Result:
        """After a hook. The play ignores an unreachable host, so only registered results tell of one."""
        step = self.inputs.at.step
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
        at = self.inputs.at
        for line in [*result.get("said", ()), *result.get("notes", ())]:
            self._display.display(line)
        if events := results.events(at, result, record.read(), time.time()):
            record.add(self.host, **events)
        if "position" in self.inputs.raw["rollout_do"]:
            by_ansible.set_results(self.host, [*self.inputs.results, *([] if result.get("failed") else [result])])
        return dict(result)

    def do_failed(self) -> Result:
        """In the rescue of a turn."""
        earlier = by_ansible.results_of(self.host)
        failure = outcome.Failure(plain(failed_commands.in_rescue(self.inputs.raw)))
        at = next(by_ansible.remaining(self.inputs.turn, self.host, earlier), None)
        if at is None:
            return {"failed": True, "msg": failure.cause}
        lost = any(answer.get("lost") for answer in failure.answers)
        if at.step.hook or isinstance(at.step, steps.Work):
            lost = lost or self.is_unreachable(at.step)
        result = {**failure.answers[0], "results": failure.answers, "failed": True, "lost": lost}
        by_ansible.set_results(self.host, [*earlier, result])
        return {}
