#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how long a rollout of the API takes beside what it cannot do without: the members' own stops and starts, and the waits that the dials ask for
(drain, healthy time, canary). Then what users notice of rollouts under load.

    tools/bench_roll.py [ROLLS] [REQUESTS A SECOND]     10 rolls at 200 requests a second by default, half of them writes

Needs the converged lab. Prints Markdown (docs/measurements.md holds the figures of a run). The load takes most of a machine with two processors, the
rollout's own work waits for the rest: the first roll, with the usual probe alone, tells what the rollout itself costs. What it "cannot do without"
are whole steps, with the time that Ansible takes to start their modules. Ends with 1 where a rollout or a request failed; times are figures only.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import time
import typing as t

REPO = pathlib.Path(__file__).resolve().parents[1]
INVENTORY = REPO / "inventories" / "lab"
PROGRESS = REPO / ".cache" / "bench_roll.jsonl"
HEALTHY = 3.0  # seconds, rollout_gate_healthy_time of the lab
BASELINE = 20  # seconds under load before each roll
ROLLS = int(sys.argv[1]) if len(sys.argv) > 1 else 10
RATE = int(sys.argv[2]) if len(sys.argv) > 2 else 200


def rollout(**wanted: t.Any) -> bool:
    """Whether a rollout of one tier succeeded. One that exceeds its budget fails, and is a figure all the same."""
    command = [str(REPO / ".venv/bin/ansible-playbook"), "playbooks/tier.yml", "-i", str(INVENTORY), "-e", json.dumps(wanted)]
    environment = {**os.environ, "PLATFORM_PROGRESS_PATH": str(PROGRESS)}
    done = subprocess.run(command, cwd=REPO, env=environment, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if done.returncode:
        print(done.stdout[-3000:], done.stderr[-1000:], file=sys.stderr)
    return done.returncode == 0


def spans() -> tuple[float, float]:
    """Seconds from the first member's first step to the last one's last, and those of them that no rollout could do without."""
    steps = [json.loads(line) for line in PROGRESS.read_text().splitlines()]
    ends = [step for step in steps if step["event"] == "end"]
    needed = sum(step["seconds"] for step in ends if step["step"] in ("switch", "drain", "canary"))
    return ends[-1]["time"] - steps[0]["time"], needed + HEALTHY * len({step["member"] for step in ends})


def roll(number: int) -> tuple[bool, float, dict[str, t.Any]]:
    """Bring the API to another release, the first time without load; whether it got there, seconds, and the probe's report."""
    rates = {"api_read": RATE / 2, "api_write": RATE / 2, "s3": 0, "mongodb": 0, "redis": 0, "neo4j": 0, "websocket": 1}
    PROGRESS.unlink(missing_ok=True)
    begin = time.time()
    level = ("info", "warning")[number % 2] if number else "error"
    good = rollout(tier="api", api_log_level=level, **({"probe_rates": rates, "probe_baseline_seconds": BASELINE} if number else {}))
    seconds = time.time() - begin
    return good, seconds, json.loads(max((INVENTORY / "reports").glob("*/report.json")).read_text())


def main() -> None:
    print("| roll | whole run | members | needed | ratio | requests | failed | p99 | p99 before |\n|--:|--:|--:|--:|--:|--:|--:|--:|--:|")
    failed = unfinished = 0
    for number in range(ROLLS + 1):
        good, seconds, report = roll(number)
        unfinished += not good
        kinds = [kind for kind in report["kinds"] if kind["kind"] in ("api_read", "api_write")]
        failed += sum(kind["failed"] for kind in kinds)
        members, needed = spans()
        times = f"{seconds:.0f} s | {members:.0f} s | {needed:.0f} s | {members / needed:.2f}"
        p99, before = (max((kind[name] or 0.0) for kind in kinds) * 1000 for name in ("p99", "p99_before"))
        requests, bad = (sum(kind[name] for kind in kinds) for name in ("requests", "failed"))
        print(f"| {number or 'no load'} | {times} | {requests} | {bad} | {p99:.0f} ms | {before:.0f} ms |", flush=True)
    print(f"\n{failed} requests and {unfinished} rollouts failed.")
    sys.exit(bool(failed or unfinished))


if __name__ == "__main__":
    main()
