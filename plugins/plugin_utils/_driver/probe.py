# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the programs of the role probe."""

from __future__ import annotations

import shutil
import subprocess
import sys
import typing as t

from .._base.programs import PROBE_HERE
from .._base.values import plain
from .._rollout.inventory import probing
from .._rollout.inventory.inputs import Inputs
from .._rollout.lock import holder
from .._state import run
from .session import Answer
from .site import Site


class Probe:
    """Its client outlives the task that starts it. `starter` and `stopper` return what can run in another thread."""

    def __init__(self, site: Site) -> None:
        self.site, self.program = site, site.controller.program

    def unstarted(self) -> dict[str, dict[str, list[str]]]:
        """Returns what the plan will say of the applications that have no member yet. Their routes cannot answer."""
        if "plan" in self.site.run.record.rollout:
            return {}
        names = self.site.survey().unstarted(self.site.run.catalog)
        return {name: dict.fromkeys(("new", "members"), list(self.site.run.catalog[name]["hosts"])) for name in names}

    def starter(self) -> t.Callable[[], Answer]:
        inputs = self.site.of_run("probe", __probe_unstarted=self.unstarted())
        try:
            client = self.program("client", self.site.value("probe_python", ""))
        except OSError as error:
            failure: Answer = {"failed": True, "msg": f"probe_python is {error.filename!r}: {error.strerror}."}
            return lambda: failure
        plan = probing.plan_of(inputs)
        config = {**probing.config_of(inputs, plan), "parent": holder.process(self.site.controller.pid)}
        config["tunnel"] = self.site.value("__platform_tunnel", "")

        def start() -> Answer:
            answer = client.ask(config)
            del self.site.controller.programs["client"]
            if answer.get("failed"):
                return answer
            run.note("probe", {"plan": plan, "directory": config["directory"]})
            return {"said": probing.waiting_in(answer)}

        return start

    def baseline(self, hosts_change: bool) -> int:
        """Returns the seconds for which it measures before the first change, for the report to compare with."""
        more = {"__probe_hosts_change": True} if hosts_change else {}
        return int(self.site.of_run("probe", **more).variables["__probe_baseline"])

    def for_report(self, **variables: object) -> Inputs:
        """``variables`` are further ones of the role."""
        own = self.site.run
        return self.site.of_run("probe", __probe_outcome=own.verdict(), __probe_turns=own.record.times, **variables)

    def stopper(self, visitors: t.Sequence[object] = (), **variables: object) -> t.Callable[[], Answer]:
        """Returns what ends the client and writes the report. ``visitors`` has the counts of the edge's hosts."""
        question = {**run.recall("probe")["plan"], **plain(self.for_report(**variables).variables["__probe_question"])}
        question["visitors"] = list(visitors)

        def stop() -> Answer:
            problem = self.stop()
            return {"failed": True, "msg": problem} if problem else self.program("report").ask(question)

        return stop

    def stop(self) -> str:
        """Ends the client. Returns what went wrong."""
        directory = run.recall("probe")["directory"]
        run.note("probe", None)
        words = [sys.executable, "-I", "-S", PROBE_HERE, "stop", directory]
        return subprocess.run(words, capture_output=True, text=True, check=False).stderr.strip()

    def close(self) -> None:
        """Ends a client that still runs. If nothing has needed it, its samples are removed."""
        if started := run.recall("probe"):
            self.stop()
            if not self.site.run.record.prober and "probe_reports" not in self.site.context().raw:
                shutil.rmtree(started["directory"], ignore_errors=True)
