# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts or stops the probe."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
import sys
import time

from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.programs import COLLECTION, PROBE, PROBE_HERE, sources_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.probing import config_of, plan_of, waiting_in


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
        file = PROBE_HERE if self._task.delegate_to == "localhost" else f"{directory}/{PROBE}"
        return [self.variables["probe_python"], file, name]

    def do_start(self, directory: str, baseline: int) -> Result:
        if self._task.check_mode:
            return {"skipped": True}
        if self._task.delegate_to != "localhost":
            sources = sources_of(["probe/run.py", "probe/client.py", "probe/stop.py"])
            self.shell(["mkdir", "-p", *(f"{directory}/{path.parent}" for path in sources)])
            for path in sources:
                self._transfer_file(str(COLLECTION / path), f"{directory}/{path}")
        config = config_of(self.inputs, plan_of(self.inputs))
        answer = self.shell([*self.program("client", directory), "start"], config)
        for line in waiting_in(json.loads(answer)):
            self._display.display(line)
        time.sleep(baseline)
        return {"changed": True}

    def do_stop(self, directory: str, question: Result) -> Result:
        """Returns the report."""
        if self._task.check_mode:
            return {"skipped": True}
        self.shell([*self.program("stop", directory), directory])
        if self._task.delegate_to != "localhost":
            os.makedirs(question["directory"], exist_ok=True)
            self._connection.fetch_file(f"{directory}/samples.jsonl", f"{question['directory']}/samples.jsonl")
        words, text = [sys.executable, PROBE_HERE, "report"], json.dumps(plan_of(self.inputs) | question)
        done = subprocess.run(words, input=text, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise AnsibleActionFail(done.stderr.strip())
        return {**json.loads(done.stdout), "changed": True}
