# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: stdout
short_description: Show the plan, changes, errors and the recap
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Shows the messages of a playbook as plain lines, one line for each task that changes something, each error once, and the recap.
  - Under the command C(corrente) it leaves out the changes and the recap, except with C(--check).
    A terminal then gets one line with the running task, which is rewritten.
  - With C(-v) or C(--diff) the output is that of P(ansible.builtin.default#callback).
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
"""

import os
import typing as t

from ansible import constants, context
from ansible.plugins.callback.default import CallbackModule as Default

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.module_utils._base.processes import COMMAND
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals, failed_commands, run_result, short_output
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.advice import for_this_user
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps

SILENT = (
    "v2_playbook_on_play_start",
    "v2_playbook_on_task_start",
    "v2_playbook_on_handler_task_start",
    "v2_playbook_on_include",
    "v2_playbook_on_no_hosts_matched",
    "v2_playbook_on_no_hosts_remaining",
    "v2_runner_on_start",
    "v2_runner_on_skipped",
    "v2_runner_item_on_ok",
    "v2_runner_item_on_skipped",
    "v2_runner_retry",
    "v2_runner_on_async_poll",
    "v2_runner_on_async_ok",
    "v2_runner_on_async_failed",
)


def lines_of(message: t.Any) -> list[str]:
    lines: list[str] = []
    for part in message if isinstance(message, list) else [message]:
        lines += inert(str(part)).splitlines() or [""]
    return lines


def causes_of(result: t.Mapping[str, t.Any], step: str, delegate: str) -> list[str]:
    """Returns the lines that say why a task, or one item of a loop, has failed. A command has them in its output."""
    if "censored" in result or failed_commands.lacks_cause(result):
        return lines_of(failed_commands.explained(failed_commands.step_named(step), result, delegate))
    return [*lines_of(result.get("msg") or "No reason is known."), *failed_commands.last_lines(result.get("stderr"))]


def is_step(task: t.Any) -> bool:
    """The callback `progress` shows the steps of a rollout. Their dry run before it is of no interest."""
    step = task.get_vars().get("rollout_do", {})
    return bool(step.get("step") or step.get("dry"))


def show_task(task: t.Any, is_conditional: bool = False) -> None:
    """In the status line. A name that is still a template says nothing to a person."""
    step = task.get_vars().get("rollout_do")
    work = steps.from_dict(step).format("") if isinstance(step, t.Mapping) and "do" in step else task.name
    if work and "{{" not in work:
        STATUS.show(work)


class CallbackModule(Default):
    """See DOCUMENTATION."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "novacorrente.platform.summary"

    def __init__(self) -> None:
        super().__init__()
        self.brief = not (self._display.verbosity or context.CLIARGS.get("diff"))
        self.said: set[tuple[str, ...]] = set()
        for name in SILENT if self.brief else ():
            setattr(self, name, lambda *_args, **_kwargs: None)
        self.failures: list[str] = []
        # By host and task, why items have failed. The loop's result tells neither which have, nor where they ran.
        self.item_causes: dict[tuple[str, str], list[str]] = {}
        if self.brief and COMMAND in os.environ and not context.CLIARGS.get("check"):
            short_output.turn_on()
            for name in ("v2_playbook_on_task_start", "v2_playbook_on_handler_task_start"):
                setattr(self, name, show_task)

    def v2_playbook_on_vars_prompt(self, *arguments: t.Any, **options: t.Any) -> None:
        STATUS.clear()
        super().v2_playbook_on_vars_prompt(*arguments, **options)

    def say(self, lines: t.Sequence[str], colour: str = "") -> None:
        """What several hosts or tasks say alike is shown once."""
        if tuple(lines) not in self.said:
            self.said.add(tuple(lines))
            text = "\n".join(map(for_this_user, lines))
            self._display.display(text, color=constants.config.get_config_value(colour) if colour else None)

    def v2_runner_on_ok(self, result: t.Any) -> None:
        if not self.brief:
            super().v2_runner_on_ok(result)
            return
        self._handle_warnings(result.result)
        action, task = result.task.action.rpartition(".")[2], result.task
        if action == "debug" or (action == "assert" and "success_msg" in task.args):
            for each in result.result.get("results") or [result.result]:
                if "msg" in each:
                    self.say(lines_of(each["msg"]))
        elif result.is_changed() and not is_step(task) and not short_output.is_on():
            dry = context.CLIARGS.get("check") or task.check_mode is True or task.get_vars().get("plan_only") is True
            self.say([f"{'would change' if dry else 'changed'}: {result.host.name}: {task.name or action}"], "COLOR_CHANGED")

    def v2_runner_item_on_failed(self, result: t.Any) -> None:
        if self.brief:
            causes = causes_of(result.result, result.task.name, result.task.delegate_to or "")
            self.item_causes.setdefault((result.host.name, ansible_internals.id_of(result.task)), []).extend(causes)
        else:
            super().v2_runner_item_on_failed(result)

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        if not self.brief:
            super().v2_runner_on_failed(result, ignore_errors)
        # The cause of a step that hides its result comes at the end of the rollout.
        elif not ignore_errors and not (is_step(result.task) and "censored" in result.result):
            self.failure("failed", result)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        if self.brief:
            self.failure("unreachable", result)
        else:
            super().v2_runner_on_unreachable(result)

    def failure(self, word: str, result: t.Any) -> None:
        of_items = self.item_causes.pop((result.host.name, ansible_internals.id_of(result.task)), [])
        first, *others = of_items or causes_of(result.result, result.task.name, result.task.delegate_to or "")
        details = [line for line in dict.fromkeys(others) if ("detail", line) not in self.said]
        self.said.update(("detail", line) for line in details)
        lines = [f"{word}: {result.host.name}: {first}", *(f"    {line}" for line in details)]
        self.say(lines, "COLOR_ERROR")
        self.failures += lines
        run_result.note(failed_tasks=self.failures)

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        if short_output.is_on():
            STATUS.clear()
            return
        if self.brief:
            self.set_option("show_custom_stats", False)
        super().v2_playbook_on_stats(stats)
