# SPDX-License-Identifier: GPL-3.0-or-later
"""The logs of an application on Kubernetes."""

from __future__ import annotations

import contextlib
import datetime
import heapq
import queue
import subprocess
import threading
import time
import typing as t

from corrente import processes
from corrente.log_lines import BUFFERED_LINES, BY_TIME, Line, Query, Source
from corrente.pods import Pods

POLL_SECONDS = 1
NANO = 10**9


def parsed(raw: bytes, origin: str) -> Line | None:
    """None for a message of the kubelet."""
    stamp, _blank, text = raw.decode(errors="replace").removesuffix("\n").partition(" ")
    try:
        whole = int(datetime.datetime.fromisoformat(stamp).replace(microsecond=0).timestamp())
        return Line(whole * NANO + int(stamp.partition(".")[2][:9]), origin, text)
    except ValueError:
        return None


class PodLogs:
    """An origin is POD/CONTAINER."""

    def __init__(self, pods: Pods, query: Query, only: str | None, stack: contextlib.ExitStack) -> None:
        self.pods, self.query, self.only, self.stack = pods, query, only, stack
        self.last: dict[str, int] = {}
        self.new: queue.Queue[Line] = queue.Queue(BUFFERED_LINES)

    def origins(self) -> dict[str, bool]:
        """The containers that have started, and whether each still runs."""
        found = {}
        for pod in self.pods.members(self.only):
            sidecars = pod["status"].get("initContainerStatuses", []) if self.query.proxy else []
            for status in [*pod["status"].get("containerStatuses", ()), *sidecars]:
                if "waiting" not in status["state"] or status.get("lastState"):
                    found[f"{pod['metadata']['name']}/{status['name']}"] = "running" in status["state"]
        return found

    def words(self, origin: str, since: float) -> list[str]:
        pod, container = origin.split("/")
        start = datetime.datetime.fromtimestamp(int(since), datetime.UTC).isoformat()
        return ["logs", pod, f"--container={container}", "--timestamps", f"--since-time={start}"]

    def read(self, origin: str, output: t.Iterable[bytes]) -> t.Iterator[Line]:
        seen = self.last.get(origin, 0)
        for raw in output:
            if (line := parsed(raw, origin)) and line.nanoseconds > seen:
                self.last[origin] = max(self.last.get(origin, 0), line.nanoseconds)
                if self.query.grep in line.text:
                    yield line

    def earlier(self, origin: str) -> list[Line]:
        # One line at least tells where to go on.
        tail = -1 if self.query.tail is None else max(1, self.query.tail)
        output = self.pods.call(*self.words(origin, self.query.since), f"--tail={tail}")
        found = list(self.read(origin, output.split(b"\n")))
        return [] if self.query.tail == 0 else found

    def follow(self, origin: str) -> None:
        since = max(self.query.since, self.last.get(origin, 0) // NANO)
        words = self.pods.kubectl(*self.words(origin, since), "--follow")
        process = self.stack.enter_context(processes.started(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL))
        with process:
            for line in self.read(origin, process.stdout or ()):
                self.new.put(line)

    def lines(self) -> Source:
        yield from heapq.merge(*map(self.earlier, self.origins()), key=BY_TIME)
        yield None
        readers: dict[str, threading.Thread] = {}
        while self.query.follow:
            for origin, runs in self.origins().items():
                if origin not in readers or (runs and not readers[origin].is_alive()):
                    readers[origin] = threading.Thread(target=self.follow, args=[origin], daemon=True)
                    readers[origin].start()
            deadline = time.monotonic() + POLL_SECONDS
            while (left := deadline - time.monotonic()) > 0:
                with contextlib.suppress(queue.Empty):
                    yield self.new.get(timeout=left)
