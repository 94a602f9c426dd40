# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs parts in their lanes, and records each result."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import pathlib
import signal
import subprocess
import time
import typing as t

import yaml

from suite import checkout, disk, results
from suite.parts import ALONE, FILE, SIDE_BY_SIDE, Part, unlisted

LOGS = "tests/output/parts"
PLUGIN = pathlib.Path(__file__).parents[1] / "pytest_plugin"
# Seconds in which a part that is stopped may remove its hosts.
CLEANING = 120
SHOWN_LINES = 60


@dataclasses.dataclass
class Started:
    part: Part
    process: subprocess.Popen[bytes]
    began: float


def stop(process: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired, KeyboardInterrupt):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(CLEANING)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


class Run:
    """``names`` are the rows of the table. With ``live``, the output of a part is shown in place of its log."""

    def __init__(self, root: pathlib.Path, names: t.Collection[str], live: bool = False, limit: float = 0) -> None:
        self.root, self.names, self.live, self.limit = root, names, live, limit
        self.results, self.began = results.load(root), time.monotonic()

    def file(self, part: Part, suffix: str) -> pathlib.Path:
        (self.root / LOGS).mkdir(parents=True, exist_ok=True)
        return self.root / LOGS / f"{part.name}.{suffix}"

    def say(self, text: str) -> None:
        print(f"==== {results.clock(round(time.monotonic() - self.began))}  {text}", flush=True)

    def record(self, name: str, result: results.Result) -> None:
        self.results[name] = result
        results.store(self.root, self.names, self.results)

    def start(self, part: Part) -> Started:
        self.say(f"{part.name}: {part.run}")
        # This is what remains after kill -9 or a power cut.
        retries = results.retries_after(self.results.get(part.name))
        sources = part.sources(checkout.hashes_of(self.root))
        self.record(part.name, results.Result(checkout.commit_of(self.root), sources, results.INTERRUPTED, 0, retries))
        self.file(part, "skips").write_text("")
        path = os.pathsep.join(filter(None, [os.environ.get("PYTHONPATH"), str(PLUGIN)]))
        plugin = {"PYTHONPATH": path, "PYTEST_PLUGINS": "record_skips", "TEST_SKIPS": str(self.file(part, "skips"))}
        # In the background Ctrl-C is ignored, and a part would inherit that.
        words = ["env", "--default-signal=INT", "bash", "-euo", "pipefail", "-c", part.run]
        with self.file(part, "log").open("wb") as log:
            process = subprocess.Popen(
                words,
                cwd=self.root,
                env={**os.environ, **plugin},
                stdin=subprocess.DEVNULL,
                stdout=None if self.live else log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
        return Started(part, process, time.monotonic())

    def end(self, started: Started, result: str) -> None:
        part, seconds = started.part, round(time.monotonic() - started.began)
        skipped = dict(map(json.loads, self.file(part, "skips").read_text().splitlines()))
        refused = unlisted(skipped, yaml.safe_load((self.root / "tests/skips.yml").read_text()))
        if result == results.PASSED and refused:
            result = results.SKIPPED
        ended = dataclasses.replace(self.results[part.name], result=result, seconds=seconds, skipped=len(skipped))
        self.record(part.name, ended)
        if result in (results.FAILED, results.TOO_LONG):
            print(*self.file(part, "log").read_text(errors="replace").splitlines()[-SHOWN_LINES:], sep="\n")
        for test, reason in skipped.items():
            print(f"{'Not in tests/skips.yml' if test in refused else 'Skipped'}: {test}: {reason}")
        self.say(f"{part.name}: {result} in {seconds / 60:.1f} minutes, of {part.minutes} that {FILE} states")

    def outcome(self, started: Started) -> str:
        """Empty while the part runs."""
        code = started.process.poll()
        if code is not None:
            return results.FAILED if code else results.PASSED
        if time.monotonic() - started.began < (self.limit or started.part.time_limit):
            return ""
        stop(started.process)
        return results.TOO_LONG

    def lanes(self, waiting: dict[str, list[Part]]) -> None:
        """Runs one part of each lane at a time. One that fails does not stop the others."""
        running: dict[str, Started] = {}
        try:
            while running or any(waiting.values()):
                for lane, parts in waiting.items():
                    if lane in running and (result := self.outcome(running[lane])):
                        self.end(running.pop(lane), result)
                    if lane not in running and parts:
                        running[lane] = self.start(parts.pop(0))
                time.sleep(0.1)
        finally:
            for started in running.values():
                stop(started.process)
                self.end(started, results.INTERRUPTED)

    def passes(self, parts: t.Sequence[Part]) -> bool:
        try:
            for lanes in (SIDE_BY_SIDE, [ALONE]):
                with disk.leaving_no_volumes():
                    self.lanes({lane: [part for part in parts if part.lane == lane] for lane in lanes})
        except KeyboardInterrupt:
            return False
        finally:
            print(f"\n{results.table(self.names, self.results)}")
            self.say(f"The logs are in {LOGS}.")
        return all(self.results[part.name].result == results.PASSED for part in parts)
