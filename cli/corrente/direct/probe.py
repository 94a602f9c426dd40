# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the programs of the role probe. Each is started early, so that its imports overlap with other work."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import probing
from corrente.direct.session import Answer
from corrente.direct.site import Site


class Program:
    """It waits for its input. Passwords go that way, to no file."""

    def __init__(self, words: list[str], environment: t.Mapping[str, str]) -> None:
        pipes: dict[str, t.Any] = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        self.process = subprocess.Popen(words, env={**os.environ, **environment}, start_new_session=True, **pipes)

    def ask(self, given: t.Mapping[str, t.Any]) -> Answer:
        output, errors = self.process.communicate(json.dumps(given).encode())
        if self.process.returncode:
            return {"failed": True, "msg": errors.decode(errors="replace").strip() or "It has ended without a word."}
        return dict(json.loads(output))

    def cancel(self) -> None:
        if self.process.returncode is None:
            self.process.kill()
            self.process.wait()


class Probe:
    """`starter`, `waiter` and `stopper` resolve variables, and return what can run in another thread."""

    def __init__(self, site: Site) -> None:
        self.site, self.programs = site, dict[str, Program]()
        self.plan: dict[str, t.Any] = {}
        # Where the client writes, while it runs.
        self.directory = ""

    def program(self, name: str, *words: str) -> Program:
        if name not in self.programs:
            python, environment = sys.executable, {}
            if name == "client":
                python = self.site.value("probe_python") or python
                environment = self.site.value("__platform_tunnel_environment", {})
            self.programs[name] = Program([python, probing.RUN_HERE, name, *words], environment)
        return self.programs[name]

    def load(self) -> Program:
        return self.program("client", "start")

    def starter(self) -> t.Callable[[], Answer]:
        inputs, client = self.site.of_run("probe"), self.load()
        self.plan = probing.plan_of(inputs)
        config = {**probing.config_of(inputs, self.plan), "parent": os.getpid()}

        def start() -> Answer:
            answer = client.ask(config)
            if answer.get("failed"):
                return answer
            self.directory = config["directory"]
            return {"said": probing.waiting_in(answer)}

        return start

    def waiter(self) -> t.Callable[[], Answer]:
        """Where members stop, the report compares the latency with that before."""
        seconds = int(self.site.of_run("probe").variables["__probe_baseline"])
        self.program("report")

        def wait() -> Answer:
            time.sleep(seconds)
            return {}

        return wait

    def stopper(self, **variables: t.Any) -> t.Callable[[], Answer]:
        """``variables`` are those that playbooks/internal/close.yml gives to the role."""
        run = self.site.run
        inputs = self.site.of_run("probe", __probe_outcome=run.verdict(), __probe_turns=run.record.times, **variables)
        question = {**self.plan, **plain(inputs.variables["__probe_question"])}

        def stop() -> Answer:
            problem = self.stop()
            return {"failed": True, "msg": problem} if problem else self.program("report").ask(question)

        return stop

    def stop(self) -> str:
        """Ends the client. Returns what went wrong."""
        directory, self.directory = self.directory, ""
        words = [sys.executable, "-I", "-S", probing.RUN_HERE, "stop", directory]
        return subprocess.run(words, capture_output=True, text=True, check=False).stderr.strip() if directory else ""

    def close(self) -> None:
        unused = "" if self.site.run.record.prober else self.directory
        self.stop()
        if unused and "probe_reports" not in self.site.context().raw:
            shutil.rmtree(unused, ignore_errors=True)
        for program in self.programs.values():
            program.cancel()
