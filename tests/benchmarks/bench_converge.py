#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure everyday runs beside their floors: site.yml with nothing to do and plan.yml beside a ping, an API release beside its starts and waits.

    tests/benchmarks/bench_converge.py [--trials N] [--checkout FOLDER]

Needs the converged lab. With --checkout the playbooks and the inventory are those of another checkout, which must have converged it.
Prints Markdown.
"""

from __future__ import annotations

import argparse
import json
import pathlib
import statistics
import subprocess
import sys
import time
import typing as t

import yaml

REPO = pathlib.Path(__file__).resolve().parents[2]
BIN = pathlib.Path(sys.executable).parent


class Run(t.NamedTuple):
    seconds: float
    text: str


def run(checkout: pathlib.Path, program: str, *arguments: str, fails: bool = False) -> Run:
    begin = time.monotonic()
    done = subprocess.run(
        [str(BIN / program), *arguments, "-i", "inventories/lab"], cwd=checkout, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    if bool(done.returncode) != fails:
        sys.exit(f"{program} {' '.join(arguments)} has ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-1000:]}")
    return Run(time.monotonic() - begin, done.stdout)


def median(trials: int, checkout: pathlib.Path, program: str, *arguments: str) -> Run:
    runs = [run(checkout, program, *arguments) for _trial in range(trials)]
    return Run(statistics.median(each.seconds for each in runs), runs[-1].text)


def events_since(checkout: pathlib.Path, since: float) -> list[dict[str, t.Any]]:
    """From the journals of the API's hosts."""
    journals = run(checkout, "ansible", "api", "-m", "raw", "-a", "tail -n 50 /srv/platform/journal/journal.jsonl").text
    return [event for event in (json.loads(line) for line in journals.splitlines() if line.startswith("{")) if event["time"] >= since]


def floor_of_release(checkout: pathlib.Path, since: float) -> float:
    """The starts and stops of the API's members, as their hosts have timed them, and the waits that the inventory asks for."""
    lab, events = yaml.safe_load((checkout / "inventories/lab/group_vars/all/lab.yml").read_text()), events_since(checkout, since)
    starts, stops = ([event["seconds"] for event in events if event["event"] == name] for name in ("activated", "retired"))
    return float(sum(starts) + sum(stops) + lab["platform_canary_seconds"] + len(starts) * lab["rollout_gate_healthy_time"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--trials", type=int, default=3)
    parser.add_argument("--checkout", type=pathlib.Path, default=REPO)
    given = parser.parse_args()
    print("| run | seconds | floor | above it | ratio | lines |\n|---|--:|--:|--:|--:|--:|")

    def row(name: str, measured: Run, floor: float) -> None:
        times = f"{measured.seconds:.1f} | {floor:.1f} | {measured.seconds - floor:.1f} | {measured.seconds / floor:.2f}"
        print(f"| {name} | {times} | {len(measured.text.splitlines())} |", flush=True)

    ping = median(3, given.checkout, "ansible", "all", "-m", "ping").seconds
    for playbook in ("site.yml", "playbooks/plan.yml"):
        row(f"`{playbook}`, nothing to do", median(given.trials, given.checkout, "ansible-playbook", playbook), ping)
    # The second one returns to what the inventory says.
    for settings in ({"api_version": "bench"}, {}):
        begin = time.time()
        released = run(given.checkout, "ansible-playbook", "playbooks/rolling_update.yml", "-e", json.dumps({"tier": "api", **settings}))
        row("a release of the API", released, floor_of_release(given.checkout, begin))
    # The API ends at its start with this value. tier.yml does not validate it.
    begin = time.time()
    crashed = run(given.checkout, "ansible-playbook", "playbooks/tier.yml", "-e", "tier=api api_token_ttl=never", fails=True)
    times = {event["event"]: event["time"] for event in events_since(given.checkout, begin)}
    print(f"\nA release that crashes is rolled back {times['reverted'] - times['activating']:.1f} s after its start. The run takes {crashed.seconds:.1f} s.")


if __name__ == "__main__":
    main()
