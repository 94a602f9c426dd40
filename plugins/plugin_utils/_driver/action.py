# SPDX-License-Identifier: GPL-3.0-or-later
"""What the actions of a rollout share."""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ...module_utils._base.inert import inert
from .._base.module_cache import LOST
from .._catalog.sources import COLLECTION, ROLES, role_variables
from .._rollout.inventory.inputs import Inputs
from .._rollout.steps import calls
from .._rollout.steps.calls import Call

Result = dict[str, t.Any]
# The roles whose defaults these actions have without an include, which takes longer than most of them.
DEFAULTS = ("platform", "rollout")


class InertDisplay:
    """Ansible's display for text that may quote an application, a migration or a commit."""

    def display(self, msg: str, **options: t.Any) -> None:
        Display().display(inert(msg), **options)

    def warning(self, msg: str, **options: t.Any) -> None:
        Display().warning(inert(msg), **options)

    def __getattr__(self, name: str) -> t.Any:
        return getattr(Display(), name)


class RolloutAction(ActionBase):
    """Each method `do_<name>` is one task. A lost connection is an answer, and never ends the play."""

    def run(self, tmp: str | None = None, task_vars: Result | None = None) -> Result:
        result = super().run(tmp, task_vars)
        self._display = t.cast(Display, InertDisplay())
        variables: Result = {}
        for role in DEFAULTS:
            variables.update(role_variables(self._loader, os.path.join(ROLES, role)))
        self.given = task_vars or {}
        variables.update(self.given)
        self.inputs = Inputs(variables, self._templar.copy_with_new_env(available_variables=variables), self._loader)
        self.variables, self.host = self.inputs.variables, self.inputs.host
        arguments = dict(self._task.args)
        result = {**result, "changed": False, **getattr(self, f"do_{arguments.pop('do')}")(**arguments)}
        if isinstance(result.get("msg"), str):
            result["msg"] = inert(result["msg"])
        return result

    def execute(self, call: Call) -> Result:
        try:
            if call.module:
                name = f"{COLLECTION}.{call.module}"
                return dict(self._execute_module(name, dict(call.arguments), task_vars=self.inputs.raw))
            answer = self._low_level_execute_command(call.command, executable="/bin/sh")
            return {"failed": answer["rc"] != 0, "stdout": answer["stdout"], "msg": answer["stderr"]}
        except AnsibleConnectionFailure:
            return dict(LOST)

    def action(self, name: str, **arguments: t.Any) -> Result:
        """Runs another action of the collection. Its arguments are in no log, since they are not the task's."""
        return self.action_by(self, self.inputs.raw, name, arguments)

    def action_by(self, other: t.Any, variables: t.Any, name: str, arguments: t.Mapping[str, t.Any]) -> Result:
        """The same, with the task and the connection of an ``other`` action."""
        task = other._task.copy(exclude_tasks=True)
        task.action, task.args = f"{COLLECTION}.{name}", dict(arguments)
        templar = self._templar.copy_with_new_env(available_variables=variables)
        given = (task, other._connection, other._play_context, self._loader, templar, self._shared_loader_obj)
        try:
            answer = dict(self._shared_loader_obj.action_loader.get(task.action, *given).run(task_vars=variables))
        except AnsibleConnectionFailure:
            return dict(LOST)
        except AnsibleError as error:
            return {"failed": True, "msg": str(error)}
        for warning in answer.pop("warnings", ()):
            self._display.warning(str(warning))
        return answer

    def lock(self, rollout: t.Mapping[str, t.Any], state: str, **more: t.Any) -> Result:
        return self.action("_rollout_lock", **calls.lock_of(rollout, state, **more).arguments)

    def do_renew(self) -> Result:
        """On the lock host. If that cannot be reached, the run still has to come to its end and notify people."""
        answer = self.lock(self.inputs.raw["rollout"], "renewed")
        return {"failed": True, "msg": answer["msg"]} if answer.get("failed") and not answer.get("lost") else {}
