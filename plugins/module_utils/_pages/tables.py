# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the tables in which an application's proxy counts its answers and the visited paths.

Paths can be private, so the proxy shows them only on its own loopback.
"""

from __future__ import annotations

import re
import shlex
import subprocess

from .._base import docker
from .counts import Count, Pages

PAGES = "show table app; show table refusals"
PAGES_AND_VISITS = f"{PAGES}; show table visits"
BUSYBOX, ADMIN_SOCKET = "/.platform/busybox", ("nc", "127.0.0.1", "8406")
TIMEOUT = 10
# The answer to `show table`: https://docs.haproxy.org/3.0/management.html#9.3-show%20table
TABLE = re.compile(r"^# table: ([^,]+),", re.MULTILINE)
ROW = re.compile(r"^\S+ key=(\S+) .*\bgpc0=(\d+)(?: .*\bgpc1=(\d+))?", re.MULTILINE)
# A key of this length may have been cut.
LONGEST_KEY = 199


def rows_of(text: str) -> dict[str, dict[str, tuple[int, int]]]:
    """Returns the two counters of each key, by table."""
    parts = TABLE.split(text)
    found = {}
    for name, rows in zip(parts[1::2], parts[2::2]):
        found[name] = {key: (int(first), int(second or 0)) for key, first, second in ROW.findall(rows)}
    return found


def pages_in(text: str) -> Pages | None:
    """Returns the counts by page, or None if the proxy has no such table.

    A proxy that does not count refusals may have refused every request, so no release is held to it.
    """
    tables = rows_of(text)
    if "app" not in tables:
        return None
    found = {}
    for page, (answers, errors) in tables["app"].items():
        refusals = tables["refusals"].get(page, (0, 0))[0] if "refusals" in tables else answers
        found[page] = Count(answers, errors, min(refusals, answers - errors))
    return found


def visits_in(text: str) -> dict[str, int]:
    """Returns how often each host name with its public path got a good answer to a GET."""
    return {key: row[0] for key, row in rows_of(text).get("visits", {}).items() if len(key) < LONGEST_KEY}


class Proxy:
    """Asks the proxy of a Compose project. Its methods return nothing if it does not answer."""

    def __init__(self, project: str) -> None:
        self.container, self.process = f"{project}-proxy-1", ""

    def ask(self, command: str) -> str:
        """Enters the container's network, which is quicker than `docker exec`."""
        asked = ("container", "inspect", "--format", "{{.State.Pid}}", self.container)
        self.process = self.process or docker.run(*asked, timeout=TIMEOUT).out.strip()
        words = ["nsenter", "--net", "--target", self.process, "/usr/bin/busybox", *ADMIN_SOCKET]
        line = f"{command}\n".encode()
        try:
            done = subprocess.run(words, input=line, capture_output=True, timeout=TIMEOUT, check=True)
        except (OSError, subprocess.SubprocessError):
            self.process = ""
            return ""
        return done.stdout.decode("utf-8", "replace")

    def ask_engine(self, command: str) -> str:
        """Lets the engine ask, for a caller that lacks the capability to enter a network."""
        script = f"echo {shlex.quote(command)} | {BUSYBOX} {shlex.join(ADMIN_SOCKET)}"
        return docker.execute(self.container, [BUSYBOX, "sh", "-c", script], TIMEOUT)
