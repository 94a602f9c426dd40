#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how offline validation grows with the number of hosts: `tests/benchmarks/bench_validation.py [HOSTS...]`.

The production inventory runs examples/pipeline, and gets more members of the API and the worker.
No host is contacted. Prints Markdown.
"""

from __future__ import annotations

import ipaddress
import os
import pathlib
import sys
import tempfile
import typing as t

from ansible.plugins.loader import init_plugin_loader

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/standins"), str(ROOT / "cli")]
init_plugin_loader([str(ROOT / ".ansible/collections")])

from inventories import Inventory  # noqa: E402


def grow(content: t.Any, count: int) -> None:
    hosts, groups = content["all"]["hosts"], content["all"]["children"]
    for number in range(len(hosts), count):
        hosts[f"more{number}"] = {"ansible_host": str(ipaddress.ip_address("10.20.0.0") + number), "platform_zone": "abc"[number % 3]}
        for group in ("api", "worker"):
            groups[group]["hosts"][f"more{number}"] = {}


def processor_seconds(count: int) -> float:
    with tempfile.TemporaryDirectory() as folder:
        inventory = Inventory(pathlib.Path(folder))
        inventory.run("secrets").check_returncode()
        inventory.change("hosts.yml", lambda content: grow(content, count))
        before = os.times()
        code, output = inventory.validate(timeout=3600)
        after = os.times()
    if code:
        raise SystemExit(output[-3000:])
    return after.children_user + after.children_system - before.children_user - before.children_system


def main() -> None:
    counts = [int(word) for word in sys.argv[1:]] or [13, 100, 400]
    print("| hosts | processor seconds | times the first row: hosts | seconds |\n|--:|--:|--:|--:|")
    seconds: list[float] = []
    for count in counts:
        seconds.append(processor_seconds(count))
        print(f"| {count} | {seconds[-1]:.1f} | {count / counts[0]:.1f} | {seconds[-1] / seconds[0]:.1f} |", flush=True)


if __name__ == "__main__":
    main()
