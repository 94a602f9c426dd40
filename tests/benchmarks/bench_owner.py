# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the first deployment of inventories/prod on three new hosts, and a second run. Prints Markdown.

    python tests/benchmarks/bench_owner.py [--beside COMMIT]

It removes the demo's hosts. The commit has to accept today's inventory and images.
"""

from __future__ import annotations

import argparse
import pathlib
import time

from harness import demo, lab_hosts, released, support


def deploy(checkout: pathlib.Path, log: str) -> tuple[float, support.Run]:
    began = time.monotonic()
    process = support.start_playbook(log, inventory=demo.DEMO.inventory, checkout=checkout, **demo.DEMO.environment())
    run = support.Run(process.wait(2400), (support.OUTPUT / f"{log}.log").read_text(), 0)
    assert run.code == 0, run.text[-4000:]
    return time.monotonic() - began, run


def measure(checkout: pathlib.Path, name: str) -> float:
    demo.DEMO.remove()
    try:
        demo.create(demo.own_settings())
        first, _run = deploy(checkout, "bench-owner-first")
        second, run = deploy(checkout, "bench-owner-second")
    finally:
        if not support.KEEP:
            demo.DEMO.remove()
    changed = sum(host["changed"] for host in run.recap().values())
    print(f"| {name} | {first:.0f} | {second:.0f} | {changed} |", flush=True)
    return first


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--beside", metavar="COMMIT")
    commit = parser.parse_args().beside
    lab_hosts.shut_down_shared()
    print("| | first deployment, s | second run, s | its changes |\n|---|--:|--:|--:|")
    then = measure(released.check_out(commit), commit) if commit else 0
    now = measure(support.REPO, "now")
    if then:
        print(f"| ratio | {now / then:.2f} | | |")


if __name__ == "__main__":
    main()
