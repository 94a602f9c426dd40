#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure what users notice of rollouts of the API under load.

    tests/benchmarks/bench_roll.py [ROLLS] [REQUESTS A SECOND]     10 rolls at 40 requests a second by default, beside a writer

Needs the converged lab with the example as platform_apps.
Prints Markdown. Choose a rate that leaves the machine at least half idle before
each roll: otherwise requests wait for a processor whenever Ansible works. Ends with 1 where a rollout or a request failed; times are figures only.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import threading
import time
import typing as t

REPO = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(REPO / "tests" / "e2e"))

from harness import load  # noqa: E402

INVENTORY = REPO / "inventories" / "lab"
PROGRESS = REPO / ".cache" / "bench_roll.jsonl"
BASELINE = 20  # seconds under load before each roll
ROLLS = int(sys.argv[1]) if len(sys.argv) > 1 else 10
RATE = int(sys.argv[2]) if len(sys.argv) > 2 else 40


def rollout(**wanted: t.Any) -> bool:
    """Whether a rollout of one tier succeeded. One that exceeds its budget fails, and is a figure all the same."""
    command = [str(REPO / ".venv/bin/ansible-playbook"), "playbooks/tier.yml", "-i", str(INVENTORY), "-e", json.dumps(wanted)]
    environment = {**os.environ, "PLATFORM_PROGRESS_PATH": str(PROGRESS)}
    done = subprocess.run(command, cwd=REPO, env=environment, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False)
    if done.returncode:
        print(done.stdout[-3000:], done.stderr[-1000:], file=sys.stderr)
    return done.returncode == 0


def count_ticks(samples: list[tuple[float, int, int]]) -> None:
    """Each second: the time, the processors' idle ticks, and all their ticks (man 5 proc_stat)."""
    while True:
        ticks = [int(word) for word in pathlib.Path("/proc/stat").read_text().split()[1:9]]
        samples.append((time.time(), ticks[3] + ticks[4], sum(ticks)))
        time.sleep(1)


def idle_before(samples: list[tuple[float, int, int]]) -> float:
    """The idle share of the machine under load, before Ansible began to work on the first member."""
    begun = json.loads(PROGRESS.read_text().splitlines()[0])["time"]
    first, *_between, last = (sample for sample in samples if begun - BASELINE <= sample[0] <= begun - BASELINE / 2)
    return (last[1] - first[1]) / (last[2] - first[2])


def roll(number: int) -> tuple[bool, dict[str, t.Any]]:
    """Bring the API to another release; whether it got there, and the probe's report."""
    rates = {"api": RATE, "s3": 0, "mongodb": 0, "redis": 0}
    changed = {"api_version": "bench"} if number % 2 else {}
    PROGRESS.unlink(missing_ok=True)
    good = rollout(tier="api", probe_rates=rates, probe_baseline_seconds=BASELINE, **changed)
    return good, json.loads(max(INVENTORY.glob("**/reports/*/report.json")).read_text())


def main() -> None:
    samples: list[tuple[float, int, int]] = []
    threading.Thread(target=count_ticks, args=(samples,), daemon=True).start()
    print("| roll | idle before | requests | failed | p99 | p99 before | ratio |\n|--:|--:|--:|--:|--:|--:|--:|")
    failed = unfinished = 0
    for number in range(1, ROLLS + 1):
        with load.Load(load.token(), pause=0.2) as writer:
            good, report = roll(number)
        unfinished += not good
        kinds = [kind for kind in report["kinds"] if kind["kind"] == "api"]
        p99, before = (max((kind[name] or 0.0) for kind in kinds) * 1000 for name in ("p99", "p99_before"))
        requests, bad = (sum(kind[name] for kind in kinds) for name in ("requests", "failed"))
        bad += len(writer.failures)
        failed += bad
        print(f"| {number} | {idle_before(samples):.0%} | {requests} | {bad} | {p99:.0f} ms | {before:.0f} ms | {p99 / before:.2f} |", flush=True)
    print(f"\n{failed} requests and {unfinished} rollouts failed.")
    sys.exit(bool(failed or unfinished))


if __name__ == "__main__":
    main()
