# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the programs of the role probe."""

from __future__ import annotations

import shutil
import subprocess
import sys
import time
import typing as t

from .._base.programs import PROBE_HERE
from .._base.values import plain
from .._rollout.inventory import probing
from .._rollout.inventory.inputs import Inputs
from .session import Answer
from .site import Site


class Probe:
    """`starter`, `waiter` and `stopper` resolve variables, and return what can run in another thread."""

    def __init__(self, site: Site) -> None:
        self.site, self.program = site, site.controller.program
        self.plan: dict[str, t.Any] = {}
        # Where the client writes, while it runs.
        self.directory = ""

    def starter(self) -> t.Callable[[], Answer]:
        inputs = self.site.of_run("probe")
        client = self.program("client", self.site.value("probe_python", ""))
        self.plan = probing.plan_of(inputs)
        config = {**probing.config_of(inputs, self.plan), "parent": self.site.controller.pid}
        config["tunnel"] = self.site.value("__platform_tunnel", "")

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

        def wait() -> Answer:
            time.sleep(seconds)
            return {}

        return wait

    def for_report(self, **variables: t.Any) -> Inputs:
        """``variables`` are further ones of the role."""
        run = self.site.run
        return self.site.of_run("probe", __probe_outcome=run.verdict(), __probe_turns=run.record.times, **variables)

    def stopper(self, **variables: t.Any) -> t.Callable[[], Answer]:
        question = {**self.plan, **plain(self.for_report(**variables).variables["__probe_question"])}

        def stop() -> Answer:
            problem = self.stop()
            return {"failed": True, "msg": problem} if problem else self.program("report").ask(question)

        return stop

    def stop(self) -> str:
        """Ends the client. Returns what went wrong."""
        directory, self.directory = self.directory, ""
        words = [sys.executable, "-I", "-S", PROBE_HERE, "stop", directory]
        return subprocess.run(words, capture_output=True, text=True, check=False).stderr.strip() if directory else ""

    def close(self) -> None:
        unused = "" if self.site.run.record.prober else self.directory
        self.stop()
        if unused and "probe_reports" not in self.site.context().raw:
            shutil.rmtree(unused, ignore_errors=True)
