#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the parts of tests/parts.yml, and write their results as a table to tests/output/test-all.md.

Without names it runs each part that has not passed on the same sources, so an interrupted run goes on where it was.
A part that fails does not stop the others, and is not repeated until the next run.
"""

from __future__ import annotations

import argparse
import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import time
import typing as t

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[1]
RESULTS = ".cache/test-all.json"
TABLE = "tests/output/test-all.md"
PASSED, FAILED, TOO_LONG, INTERRUPTED = "passed", "failed", "too long", "interrupted"
# Seconds in which a part that is stopped may remove its hosts.
CLEANING = 120


@dataclasses.dataclass(frozen=True)
class Result:
    """``retries`` counts the runs since the part last passed that came before this one."""

    commit: str
    sources: str
    result: str
    seconds: int
    retries: int


def is_due(last: Result | None, sources: str) -> bool:
    return last is None or (last.result, last.sources) != (PASSED, sources)


def retries_after(last: Result | None) -> int:
    return 0 if last is None or last.result == PASSED else last.retries + 1


def clock(seconds: int) -> str:
    return f"{seconds // 3600}:{seconds // 60 % 60:02}:{seconds % 60:02}"


def table(parts: t.Collection[str], results: t.Mapping[str, Result]) -> str:
    lines = ["| part | commit | result | time | retries |", "|---|---|---|--:|--:|"]
    for name in parts:
        if last := results.get(name):
            lines.append(f"| {name} | {last.commit} | {last.result} | {clock(last.seconds)} | {last.retries} |")
        else:
            lines.append(f"| {name} | | not run | | |")
    known = [results[name] for name in parts if name in results]
    passed, seconds = sum(each.result == PASSED for each in known), sum(each.seconds for each in known)
    retries = sum(each.retries for each in known)
    lines.append(f"| all | | {passed} of {len(parts)} passed | {clock(seconds)} | {retries} |")
    return "\n".join(lines) + "\n"


def git(root: pathlib.Path, *words: str) -> str:
    return subprocess.run(["git", *words], cwd=root, capture_output=True, text=True, check=True).stdout


def sources_of(root: pathlib.Path) -> str:
    """A hash of the checkout's files as they are, without the documentation."""
    digest = hashlib.sha256()
    for name in sorted(git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")):
        if (root / name).is_file() and not name.startswith(("docs/", "changelogs/")) and not name.endswith(".md"):
            digest.update(name.encode() + hashlib.sha256((root / name).read_bytes()).digest())
    return digest.hexdigest()


def stop(process: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired, KeyboardInterrupt):
        os.killpg(process.pid, signal.SIGINT)
        process.wait(CLEANING)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def run(root: pathlib.Path, command: str, seconds: float) -> str:
    # In the background Ctrl-C is ignored, and a part would inherit that.
    words = ["env", "--default-signal=INT", "bash", "-euo", "pipefail", "-c", command]
    process = subprocess.Popen(words, cwd=root, stdin=subprocess.DEVNULL, start_new_session=True)
    try:
        return FAILED if process.wait(seconds) else PASSED
    except subprocess.TimeoutExpired:
        stop(process)
        return TOO_LONG
    except KeyboardInterrupt:
        stop(process)
        return INTERRUPTED


def replace(path: pathlib.Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.with_suffix(".new").open("w") as stream:
        stream.write(text)
        stream.flush()
        os.fsync(stream.fileno())
    path.with_suffix(".new").rename(path)


def load(root: pathlib.Path) -> dict[str, Result]:
    stored = json.loads((root / RESULTS).read_text()) if (root / RESULTS).exists() else {}
    return {name: Result(**values) for name, values in stored.items()}


def store(root: pathlib.Path, parts: t.Collection[str], results: t.Mapping[str, Result]) -> None:
    replace(root / RESULTS, json.dumps({name: dataclasses.asdict(each) for name, each in results.items()}))
    replace(root / TABLE, table(parts, results))


def run_parts(root: pathlib.Path, parts: t.Mapping[str, str], named: t.Sequence[str], seconds: float) -> bool:
    """Whether all passed that were ``named``, or without names all parts."""
    results = load(root)
    for name in named or parts:
        sources, last = sources_of(root), results.get(name)
        if not named and not is_due(last, sources):
            continue
        print(f"\n==== Part {name}: {parts[name]}", flush=True)
        commit = git(root, "describe", "--always", "--dirty", "--abbrev=8", "--exclude=*").strip()
        # This is what remains after kill -9 or a power cut.
        results[name] = Result(commit, sources, INTERRUPTED, 0, retries_after(last))
        store(root, parts, results)
        began, result = time.monotonic(), run(root, parts[name], seconds)
        results[name] = dataclasses.replace(results[name], result=result, seconds=round(time.monotonic() - began))
        store(root, parts, results)
        if result == INTERRUPTED:
            break
    print(f"\n{table(parts, results)}")
    return all(name in results and results[name].result == PASSED for name in named or parts)


def main() -> int:
    parts = yaml.safe_load((ROOT / "tests/parts.yml").read_text())
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="PART", help="Run these parts, also if they have passed.")
    parser.add_argument("--minutes", type=float, default=30, help="Stop a part after this time. Default: 30.")
    options = parser.parse_args()
    if unknown := [name for name in options.names if name not in parts]:
        parser.error(f"There is no part {', '.join(unknown)}. Accepted are {', '.join(parts)}.")
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    return 0 if run_parts(ROOT, parts, options.names, options.minutes * 60) else 1


if __name__ == "__main__":
    sys.exit(main())
