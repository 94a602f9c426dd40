# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import time

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.probing import PROGRAMS, config_of, plan_of, waiting_in


class ActionModule(RolloutAction):
    """Runs the programs of the role probe on `probe_host`, without the start of a module before each."""

    def shell(self, words: list[str], given: Result | None = None) -> str:
        """Passwords go by standard input, to no file."""
        command = f"{self._compute_environment_string()} {shlex.join(words)}"
        try:
            answer = self._low_level_execute_command(command, in_data=json.dumps(given).encode() if given else None)
        except AnsibleConnectionFailure:
            raise AnsibleActionFail(f"{self._task.delegate_to} cannot be reached.") from None
        if answer["rc"] != 0:
            raise AnsibleActionFail(answer["stderr"].strip() or f"The program has ended with {answer['rc']}.")
        return str(answer["stdout"])

    def program(self, name: str, directory: str) -> list[str]:
        folder = PROGRAMS if self._task.delegate_to == "localhost" else directory
        return [self.variables["probe_python"], f"{folder}/{name}"]

    def do_start(self, directory: str, baseline: int) -> Result:
        if self._task.check_mode:
            return {"skipped": True}
        if self._task.delegate_to != "localhost":
            self.shell(["mkdir", "-p", directory])
            for name in ("client.py", "assets.py", "content.py", "stop.py"):
                self._transfer_file(f"{PROGRAMS}/{name}", f"{directory}/{name}")
        config = config_of(self.inputs, plan_of(self.inputs))
        answer = self.shell([*self.program("client.py", directory), "start"], config)
        for line in waiting_in(json.loads(answer)):
            self._display.display(line)
        time.sleep(baseline)
        return {"changed": True}

    def do_stop(self, directory: str, question: Result) -> Result:
        """Returns the report."""
        if self._task.check_mode:
            return {"skipped": True}
        self.shell([*self.program("stop.py", directory), directory])
        if self._task.delegate_to != "localhost":
            os.makedirs(question["directory"], exist_ok=True)
            self._connection.fetch_file(f"{directory}/samples.jsonl", f"{question['directory']}/samples.jsonl")
        words, text = [sys.executable, f"{PROGRAMS}/report.py"], json.dumps(plan_of(self.inputs) | question)
        done = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise AnsibleActionFail(done.stderr.strip())
        return {**json.loads(done.stdout), "changed": True}
