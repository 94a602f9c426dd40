# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether containers that were just started are healthy, will be, or never will. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

# What `docker inspect` is asked for.
TEMPLATE = "[{{json .Name}}, {{.RestartCount}}, {{json .State}}]"
# One crash may be bad luck.
CRASHES = 2
# A shell's exit codes for a command that cannot be executed, or does not exist.
NO_COMMAND = (126, 127)


@dataclasses.dataclass(frozen=True)
class Starting:
    """A container. ``health`` is empty without a health check; ``check_code`` and ``check_output`` are of the last one."""

    name: str
    status: str = "running"
    restarts: int = 0
    exit_code: int = 0
    out_of_memory: bool = False
    health: str = ""
    check_code: int = 0
    check_output: str = ""

    @property
    def healthy(self) -> bool:
        return self.status == "running" and self.health in ("", "healthy")

    @property
    def check(self) -> str:
        """A program's last line is the one that says why."""
        said = self.check_output.strip().splitlines()
        return f"its health check ends with {self.check_code}" + (f": {said[-1][:200]}" if said else "")


class Failure(t.NamedTuple):
    container: str
    cause: str


def parse(lines: str) -> list[Starting]:
    found = []
    for name, restarts, state in (json.loads(line) for line in lines.splitlines() if line.startswith("[")):
        health = state.get("Health") or {}
        last = (health.get("Log") or [{}])[-1]
        ended = (state["Status"], restarts, state.get("ExitCode", 0), bool(state.get("OOMKilled")))
        found.append(Starting(name.lstrip("/"), *ended, health.get("Status", ""), last.get("ExitCode", 0), last.get("Output", "")))
    return found


def hopeless(now: Starting, first: Starting) -> str:
    """Why waiting for a container is of no use; empty while it may be. ``first`` is the same one at the first poll."""
    down = now.status in ("restarting", "exited", "dead")
    if down and now.out_of_memory:
        return "was killed for lack of memory"
    if down and (now.status != "restarting" or now.restarts >= CRASHES):
        return f"{'keeps crashing' if now.restarts else 'has ended'} with exit code {now.exit_code}"
    if not now.healthy and now.restarts - first.restarts >= CRASHES:
        return "keeps crashing"
    # The engine also calls a container unhealthy while it waits to restart it.
    if now.status == "running" and (now.health == "unhealthy" or (now.health == "starting" and now.check_code in NO_COMMAND)):
        return f"is unhealthy: {now.check}"
    return ""


def failure(now: t.Sequence[Starting], first: t.Sequence[Starting], late: int | None = None) -> Failure | None:
    """The first container that ends the wait. ``late`` is the timeout in seconds, once it has passed."""
    before = {each.name: each for each in first}
    for each in now:
        cause = hopeless(each, before.get(each.name, each))
        if cause:
            return Failure(each.name, cause)
    for each in now if late is not None else ():
        if not each.healthy:
            return Failure(each.name, f"is not healthy after {late} s" + (f": {each.check}" if each.check_code else ""))
    return None
