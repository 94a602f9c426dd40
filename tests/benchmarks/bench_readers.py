#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure how the imports grow with their input, and how soon they refuse input beyond a limit.

`tests/benchmarks/bench_readers.py [RUNS]` prints Markdown. Times are processor seconds, the least of three runs by
default. No host or registry is contacted. It ends with status 1 if ten times the input takes more than 15 times as
long, or if a refusal takes more than 2 s or 200 MiB.
"""

from __future__ import annotations

import pathlib
import subprocess
import sys
import tempfile
import typing as t

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/standins"), str(ROOT / ".ansible/collections")]

import large_inputs as inputs  # noqa: E402
from ansible.parsing.vault import VaultLib, VaultSecret  # noqa: E402

RUNS = int(sys.argv[1]) if sys.argv[1:] else 3
MOST_GROWTH, MOST_SECONDS, MOST_MIB = 15, 2, 200
APPS = "inventories/prod/group_vars/all/apps.yml"
PROJECT = {
    "ansible.cfg": "[defaults]\nvault_password_file = password\n",
    "password": "password",
    "inventories/prod/hosts.yml": "app: {hosts: {one: {}}}\n",
    "inventories/prod/group_vars/all/vault.yml": VaultLib().encrypt("a: b\n", VaultSecret(b"password")).decode(),
    APPS: "platform_apps: {}\n",
}
COMPOSE, ENV = "import compose compose.yaml", "env import .env --app shop"
# Runs the command, and then prints its time with and without the imports, and its memory.
MEASURED = f"""
import atexit, pathlib, re, sys, time
sys.path.insert(0, {str(ROOT / "cli")!r})
from corrente import installation, main
installation.prepare(pathlib.Path.cwd())
main.corrente.get_command(None, sys.argv[1])
started = time.process_time()
peak = lambda: re.search(r"VmHWM:\\s*(\\d+)", pathlib.Path("/proc/self/status").read_text())[1]
atexit.register(lambda: print(time.process_time(), time.process_time() - started, peak()))
main.main()
"""


class Cost(t.NamedTuple):
    seconds: float
    without_start: float
    mib: float


def with_env(variables: int, applications: int = 1) -> inputs.Files:
    return {APPS: inputs.entries(applications), ".env": inputs.variables(variables)}


# The usual count, the files for a count, and the commands, of which the last is measured.
GROWTH: dict[str, tuple[int, t.Callable[[int], inputs.Files], list[str]]] = {
    "Compose, services": (20, inputs.services, [COMPOSE]),
    "Compose, services that are replaced": (20, inputs.services, [COMPOSE, f"{COMPOSE} --replace"]),
    "Compose, variables": (40, inputs.one_service, [COMPOSE]),
    "Compose, many variables": (400, inputs.one_service, [COMPOSE]),
    ".env, variables": (40, with_env, [ENV]),
    ".env, many variables": (400, with_env, [ENV]),
    ".env, variables that become secrets": (40, with_env, [ENV, f"{ENV} --all-secret"]),
    "apps.yml, entries": (20, lambda count: with_env(40, count), [ENV]),
}


def once(files: inputs.Files, commands: list[str], refusal: str) -> Cost:
    with tempfile.TemporaryDirectory() as folder:
        for name, text in {**PROJECT, **files}.items():
            path = pathlib.Path(folder, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
        for command in commands:
            words = [sys.executable, "-c", MEASURED, *command.split()]
            done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
            if bool(done.returncode) != bool(refusal) or refusal not in done.stderr:
                raise SystemExit(f"corrente {command} has ended with {done.returncode}: {done.stderr[-2000:]}")
    seconds, without_start, kib = map(float, done.stdout.splitlines()[-1].split())
    return Cost(seconds, without_start, kib / 1024)


def cost(files: inputs.Files, commands: list[str], refusal: str = "") -> Cost:
    return min(once(files, commands, refusal) for _run in range(RUNS))


def growth() -> bool:
    print("| input | counts | seconds | times | times, without the start |\n|---|--:|--:|--:|--:|")
    ratios = []
    for name, (count, files_for, commands) in GROWTH.items():
        usual, large = cost(files_for(count), commands), cost(files_for(10 * count), commands)
        ratios.append(large.without_start / usual.without_start)
        seconds = f"{usual.seconds:.2f}, {large.seconds:.2f} | {large.seconds / usual.seconds:.1f}"
        print(f"| {name} | {count}, {10 * count} | {seconds} | {ratios[-1]:.1f} |", flush=True)
    return max(ratios) <= MOST_GROWTH


def beyond() -> t.Iterator[tuple[str, inputs.Files, str, str]]:
    for name, (text, refusal) in inputs.BEYOND_IN_YAML.items():
        yield f"Compose, {name}", {"compose.yaml": inputs.SERVICE + text()}, COMPOSE, refusal
        yield f"apps.yml, {name}", {**with_env(1), APPS: inputs.entries(1) + text()}, ENV, refusal
    for name, (files, refusal) in inputs.BEYOND_IN_COMPOSE.items():
        yield f"Compose, {name}", files(), COMPOSE, refusal
    for name, (text, refusal) in inputs.BEYOND_IN_ENV.items():
        yield f".env, {name}", {**with_env(1), ".env": text()}, ENV, refusal


def refusals() -> bool:
    print("\n| refused input | seconds | MiB |\n|---|--:|--:|")
    costs = []
    for name, files, command, refusal in beyond():
        costs.append(cost(files, [command], refusal))
        print(f"| {name} | {costs[-1].seconds:.2f} | {costs[-1].mib:.0f} |", flush=True)
    return all(each.seconds <= MOST_SECONDS and each.mib <= MOST_MIB for each in costs)


if __name__ == "__main__":
    sys.exit(0 if all([growth(), refusals()]) else 1)
