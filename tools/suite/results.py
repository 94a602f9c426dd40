# SPDX-License-Identifier: GPL-3.0-or-later
"""The last result of each part, which outlasts a killed run, and their table."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import typing as t

RESULTS = ".cache/test-all.json"
TABLE = "tests/output/test-all.md"
PASSED, FAILED, TOO_LONG, INTERRUPTED = "passed", "failed", "too long", "interrupted"
SKIPPED = "skipped an unlisted test"


@dataclasses.dataclass(frozen=True)
class Result:
    """``retries`` counts the runs since the part last passed that came before this one."""

    commit: str
    sources: str
    result: str
    seconds: int
    retries: int
    skipped: int = 0


def is_due(last: Result | None, sources: str) -> bool:
    return last is None or (last.result, last.sources) != (PASSED, sources)


def retries_after(last: Result | None) -> int:
    return 0 if last is None or last.result == PASSED else last.retries + 1


def clock(seconds: int) -> str:
    return f"{seconds // 3600}:{seconds // 60 % 60:02}:{seconds % 60:02}"


def table(parts: t.Collection[str], results: t.Mapping[str, Result]) -> str:
    lines = ["| part | commit | result | time | retries | skipped |", "|---|---|---|--:|--:|--:|"]
    for name in parts:
        if last := results.get(name):
            cells = (name, last.commit, last.result, clock(last.seconds), last.retries, last.skipped)
            lines.append(f"| {' | '.join(map(str, cells))} |")
        else:
            lines.append(f"| {name} | | not run | | | |")
    known = [results[name] for name in parts if name in results]
    passed, seconds = sum(each.result == PASSED for each in known), sum(each.seconds for each in known)
    retries, skipped = sum(each.retries for each in known), sum(each.skipped for each in known)
    lines.append(f"| all | | {passed} of {len(parts)} passed | {clock(seconds)} | {retries} | {skipped} |")
    return "\n".join(lines) + "\n"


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
