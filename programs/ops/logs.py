# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the log of a tier, each line as JSON: [nanoseconds, service, text].

The lines up to now come first, in order, and then `null`. New lines follow, also of containers that start later.
"""

from __future__ import annotations

import collections
import functools
import heapq
import json
import queue
import subprocess
import sys
import threading
import time
import typing as t

from ...plugins.module_utils._base import docker, times
from ..ops_base.session import Refusal
from .members import HEALTH, PROXY, SERVICE, TIER, members
from .own_checks import is_passed_check

Line = tuple[int, str, str]
NANO = 10**9
BUFFERED_LINES = 10000
# The last is two days of checks.
FURTHER_LINES = (100, 5000, 100000)


def seconds(nanoseconds: int) -> str:
    return f"{nanoseconds // NANO}.{nanoseconds % NANO:09}"


@functools.cache
def own_addresses() -> list[str]:
    try:
        return subprocess.check_output(["hostname", "--all-ip-addresses"], text=True).split()
    except (OSError, subprocess.CalledProcessError):
        return []


def container_lines(output: t.Iterable[bytes], service: str) -> t.Iterator[Line]:
    for raw in output:
        stamp, _blank, text = raw.decode(errors="replace").removesuffix("\n").partition(" ")
        fraction = stamp.removesuffix("Z").partition(".")[2]
        # The others are messages of the command docker, such as that the container is gone.
        if len(fraction) == 9 and fraction.isdecimal():
            # The engine repeats the time for each 16 KiB of a line.
            yield times.nanoseconds(stamp), service, text.replace(f"{stamp} ", "")


def journal_lines(output: t.Iterable[bytes]) -> t.Iterator[Line]:
    for raw in output:
        if raw.startswith(b"{"):
            entry = json.loads(raw)
            text = entry.get("MESSAGE") or ""
            text = text if isinstance(text, str) else bytes(text).decode(errors="replace")
            yield int(entry["__REALTIME_TIMESTAMP"]) * 1000, str(entry.get("SYSLOG_IDENTIFIER", "")), text


class Reader:
    def __init__(self, since: int, tail: str, follow: bool, checks: bool = True) -> None:
        self.since, self.tail, self.follow, self.now = since, tail, follow, time.time_ns() // 1000 * 1000
        self.new: queue.Queue[Line | None] = queue.Queue(BUFFERED_LINES)
        self.children: list[subprocess.Popen[bytes]] = []
        # Released at each start of a container, since `docker logs` ends when it stops.
        self.starts: dict[str, threading.Semaphore] = {}
        self.checks = checks
        # The health path of each container.
        self.health: dict[str, str] = {}

    def output(self, *words: str) -> t.Iterator[bytes]:
        with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as child:
            self.children.append(child)
            yield from child.stdout or ()
        self.children.remove(child)

    def meanwhile(self, work: t.Callable[..., None], *arguments: t.Any) -> None:
        if self.follow:
            threading.Thread(target=work, args=arguments, daemon=True).start()

    def container(self, container: str, service: str, *options: str) -> t.Iterator[Line]:
        return container_lines(self.output(*docker.command("logs", "--timestamps", *options, container)), service)

    def is_shown(self, container: str, line: Line) -> bool:
        return self.checks or not is_passed_check(line[2], self.health[container], own_addresses())

    def earlier(self, container: str, service: str) -> t.Iterator[Line]:
        """The tail counts the lines that are shown, so it reads further back while too many are hidden."""
        period = [f"--since={seconds(self.since)}", f"--until={seconds(self.now)}"]
        if self.tail == "all":
            yield from (line for line in self.container(container, service, *period) if self.is_shown(container, line))
            return
        wanted, read_before = int(self.tail), -1
        for further in FURTHER_LINES:
            shown: collections.deque[Line] = collections.deque(maxlen=wanted)
            read = 0
            for line in self.container(container, service, *period, f"--tail={wanted + further}"):
                read += 1
                if self.is_shown(container, line):
                    shown.append(line)
            if len(shown) in (wanted, read) or read == read_before:
                break
            read_before = read
        yield from shown

    def follow_container(self, container: str, service: str) -> None:
        last = self.now
        while self.starts[container].acquire():
            for line in self.container(container, service, "--follow", f"--since={seconds(last + 1)}"):
                last = max(last, line[0])
                if self.is_shown(container, line):
                    self.new.put(line)

    def started(self, container: str, service: str, health: str) -> None:
        self.health[container] = health
        if container not in self.starts:
            self.starts[container] = threading.Semaphore(0)
            self.meanwhile(self.follow_container, container, service)
        self.starts[container].release()

    def follow_starts(self, tier: str, left_out: str) -> None:
        filters = [f"--filter=label={TIER}={tier}", "--filter=event=start", f"--since={seconds(self.now)}"]
        for raw in self.output(*docker.command("events", "--format={{json .Actor}}", *filters)):
            if raw.startswith(b"{"):
                actor = json.loads(raw)
                if (service := actor["Attributes"].get(SERVICE, "?")) != left_out:
                    self.started(actor["ID"], service, actor["Attributes"].get(HEALTH, ""))
        self.new.put(None)

    def of_containers(self, tier: str, left_out: str) -> t.Iterable[Line]:
        earlier = []
        for each in members(tier):
            if each["service"] != left_out:
                self.started(each["id"], each["service"], each["health_path"])
                earlier.append(self.earlier(each["id"], each["service"]))
        self.meanwhile(self.follow_starts, tier, left_out)
        return heapq.merge(*earlier, key=lambda line: line[0])

    def journal(self, units: list[str], since: int, *options: str) -> t.Iterator[Line]:
        chosen = [f"--since=@{seconds(since)[:-3]}"] if since else []
        chosen += [f"--unit={unit}" for unit in units]
        return journal_lines(self.output("journalctl", "--output=json", "--all", "--no-pager", *chosen, *options))

    def follow_units(self, units: list[str]) -> None:
        for line in self.journal(units, self.now + 1000, "--follow", "--lines=all"):
            self.new.put(line)
        self.new.put(None)

    def of_units(self, units: list[str]) -> t.Iterable[Line]:
        self.meanwhile(self.follow_units, units)
        return self.journal(units, self.since, f"--until=@{seconds(self.now)[:-3]}", f"--lines={self.tail}")


def logs(
    tier: str,
    units: list[str],
    since: float,
    tail: int | None,
    follow: bool,
    grep: str,
    proxy: bool,
    checks: bool = False,
) -> int:
    """With ``units`` it reads their journal, as every person may."""
    reader = Reader(int(float(since) * NANO), "all" if tail is None else str(int(tail)), follow, checks or bool(grep))

    def show(line: Line) -> None:
        if grep in line[2]:
            print(json.dumps(line))

    try:
        for line in reader.of_units(units) if units else reader.of_containers(tier, "" if proxy else PROXY):
            show(line)
        print("null", flush=True)
        if not follow:
            return 0
        while new := reader.new.get():
            show(new)
            sys.stdout.flush()
        raise Refusal("The container engine or the journal has stopped.")
    finally:
        for child in list(reader.children):
            child.kill()
