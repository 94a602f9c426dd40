# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: progress
type: notification
short_description: Say where a rollout is
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Shows a line whenever a step of a member begins, with the time since the rollout began.
  - "An example: C([03:12] mongodb data2: gate after)."
  - A step is a task, or a block or an include of tasks, with the variable C(rollout_step), or a step of a rollout's turn.
    Runs without one are silent, and so are steps that are skipped.
  - In the short output of the command C(corrente) it only writes the file.
  - Names and times are all that is shown and written, so no secret can be among them.
options:
  path:
    description:
      - File that each begin and end of a step is added to, a JSON object a line. The picture in a rollout's report is drawn from it.
      - It has C(time) in seconds since the epoch, C(event) (V(begin) or V(end)), C(run) (the rollout's name), C(tier), C(member), C(step), and C(seconds)
        that it took at its end.
    type: path
    default: ~/.ansible/novacorrente-progress.jsonl
    env:
      - name: PLATFORM_PROGRESS_PATH
    ini:
      - section: callback_progress
        key: path
"""

import os
import time
import typing as t

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.callback import CallbackBase
from ansible.template import Templar

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import short_output, timeline


def step_of(task: t.Any) -> str:
    """Returns the step that a task belongs to, by its own variables or those of what it was included by."""
    variables = task.get_vars()
    if "rollout_planned" in variables:
        # Here rollout_step is a template. The loop's own variable has the name without the cost of templating.
        return str(variables.get("rollout_do", {}).get("step") or "")
    return str(variables.get("rollout_step") or "")


class CallbackModule(CallbackBase):
    """Tells the timeline which step each host's tasks belong to."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "novacorrente.platform.progress"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *args: t.Any, **kwargs: t.Any) -> None:
        super().__init__(*args, **kwargs)
        self.play: t.Any = None
        self.turn: t.Any = None
        self.timeline = timeline.Timeline()
        # By host: its place, its step, and when the last result of that step came.
        self.steps: dict[str, tuple[timeline.Place, str, float]] = {}
        # By rollout, when it began. A playbook may have several.
        self.started: dict[str, float] = {}

    def set_options(self, *args: t.Any, **kwargs: t.Any) -> None:
        super().set_options(*args, **kwargs)
        # The timelines of all processes write to this file, whatever named it.
        os.environ["PLATFORM_PROGRESS_PATH"] = self.get_option("path") or ""

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        self._end_all()
        self.play = play

    def v2_runner_on_start(self, host: t.Any, task: t.Any) -> None:
        name = step_of(task)
        turn = task.get_vars().get("rollout_planned") if name else self.turn
        if turn != self.turn:
            self._end_all()
            self.turn = turn
        # Tasks without a step are between steps, or within a rollback.
        if name and name != self._step_on(host.get_name()):
            self._begin(host, task, name)

    def v2_runner_on_ok(self, result: t.Any) -> None:
        host = result.host.get_name()
        if host in self.steps and step_of(result.task):
            self.steps[host] = (*self.steps[host][:2], time.time())

    v2_runner_on_unreachable = v2_runner_on_ok

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        self.v2_runner_on_ok(result)

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        self._end_all()

    def _step_on(self, host: str) -> str:
        return self.steps[host][1] if host in self.steps else ""

    def _begin(self, host: t.Any, task: t.Any, name: str) -> None:
        variables = self.play.get_variable_manager().get_vars(play=self.play, host=host, task=task)
        templar = Templar(variables=variables)

        def value(variable: str, default: t.Any) -> t.Any:
            try:
                return templar.resolve_variable_expression(variable)
            except AnsibleError:
                return default

        try:
            skipped = not all(templar.evaluate_conditional(condition) for condition in task.when)
        except AnsibleError:
            # The task itself will say what is wrong with its condition.
            skipped = False
        name = timeline.BACK if value("rollout_goes_back", False) else name
        member, rollout = str(host.get_name()), value("rollout", {})
        if skipped or name == self._step_on(member):
            return
        self._end(member)
        place = timeline.Place(str(rollout.get("run") or ""), str(value("rollout_tier", value("tier", ""))), member)
        self.timeline.begin(place, name)
        self.steps[member] = (place, name, time.time())
        started = self.started.setdefault(place.run, float(rollout.get("started") or time.time()))
        if not short_output.is_on():
            line = timeline.timed(timeline.step_line(place, name), time.time() - started)
            self._display.display(line, color=constants.config.get_config_value("COLOR_HIGHLIGHT"))

    def _end(self, host: str) -> None:
        if host in self.steps:
            place, _name, last_result = self.steps.pop(host)
            self.timeline.end(place, last_result)

    def _end_all(self) -> None:
        for host in list(self.steps):
            self._end(host)
