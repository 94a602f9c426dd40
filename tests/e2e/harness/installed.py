# SPDX-License-Identifier: GPL-3.0-or-later
"""The command `corrente` as a user has it: installed, and with nothing of the checkout in its environment."""

import contextlib
import json
import os
import subprocess
import time

import pexpect
import projects

from harness import support, user_project

# With this environment ansible-playbook refuses to start.
WITHOUT_PLAYBOOKS = {"ANSIBLE_FORKS": "0"}


class Installed:
    """``ways`` says for each of the project's environments whether its command comes from a `wheel` or from `git`."""

    def __init__(self, project, ways, install=True):
        self.project, self.machine, self.directory = project, project.machine, project.machine.project
        self.programs = {environment: self.machine.home / f"{way}-bin/corrente" for environment, way in ways.items()}
        for way in ways.values() if install else ():
            self.machine.install_command(way)
        support.OUTPUT.mkdir(exist_ok=True)
        self.variables = self.machine.variables()
        for name in ("ANSIBLE_COLLECTIONS_PATH", "PYTHONPATH"):
            self.variables.pop(name, None)
        of_checkout = (str(projects.BIN), str(support.REPO / ".cache/bin"))
        self.variables["PATH"] = ":".join(path for path in os.environ["PATH"].split(":") if path not in of_checkout)

    def words(self, *words, environment="prod"):
        # A test run in the background ignores Ctrl-C.
        return ["env", "--default-signal=INT", str(self.programs[environment]), "-e", environment, *map(str, words)]

    def corrente(self, *words, given=b"", environment="prod", status=0, **variables):
        command, began = self.words(*words, environment=environment), time.monotonic()
        done = subprocess.run(command, input=given, capture_output=True, cwd=self.directory, env=self.variables | variables, timeout=user_project.SECONDS)
        shown = (done.stdout[-5000:] + done.stderr[-3000:]).decode(errors="replace")
        with (support.OUTPUT / f"{self.project.log}.log").open("a") as log:
            print("$ corrente", *command[3:], f"\n{shown}({time.monotonic() - began:.0f} s)", file=log)
        assert status in (None, done.returncode), shown
        return done

    @contextlib.contextmanager
    def started(self, *words, **streams):
        streams = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, **streams}
        with subprocess.Popen(self.words(*words), cwd=self.directory, env=self.variables, start_new_session=True, **streams) as process:
            try:
                yield process
            finally:
                process.terminate()

    def terminal(self, *words, environment="prod"):
        program, *rest = self.words(*words, environment=environment)
        return pexpect.spawn(program, rest, cwd=self.directory, env=self.variables, encoding="utf-8", timeout=300)

    def kill_at(self, step, *words, end=support.kill):
        """Run the command, and ``end`` it when a rollout begins ``step``. By default all its processes get SIGKILL."""
        progress = self.machine.home / "progress.jsonl"
        progress.write_text("")

        def is_there():
            return any(json.loads(line).get("step") == step for line in progress.read_text().split("\n")[:-1])

        with (support.OUTPUT / f"{self.project.log}.log").open("ab") as log:
            options = {"cwd": self.directory, "stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            variables = {**self.variables, "PLATFORM_PROGRESS_PATH": str(progress)}
            process = subprocess.Popen(self.words(*words), env=variables, start_new_session=True, **options)
        try:
            support.wait_for(step, lambda: process.poll() is not None or is_there(), user_project.SECONDS, 0.1)
            assert process.poll() is None, f"The command ended before its {step}."
        finally:
            end(process)
