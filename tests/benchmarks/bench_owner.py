# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures inventories/prod on three new hosts, from the first deployment to a roll of all tiers. Prints Markdown.

    python tests/benchmarks/bench_owner.py [--versions last now] [--only ROW ...] [--one-host]

It removes the demo's hosts, unless E2E_KEEP=1. Without the row `first`, a version takes over the hosts that are there.
The row `idle` reads the hosts' cgroups, and needs root.
"""

import argparse
import dataclasses
import os
import pathlib
import subprocess
import sys
import time
import typing as t

import bench_idle
from plays import write_files

from harness import demo, lab_hosts, load, released, support, visitors

SETTLE_SECONDS, IDLE_SECONDS = 60, 60
# Requests a second during a restore.
RATE = 2
SINGLE = [f"{tier}_TOO_FEW_HOSTS" for tier in ("EDGE", "API", "WORKER", "SCHEDULER")]
SINGLE += ["REDIS_TOO_FEW_NODES", "MINIO_TOO_FEW_NODES", "MONGODB_TOO_FEW_MEMBERS", "NEO4J_SINGLE"]


class Platform(t.NamedTuple):
    """The demo's hosts, driven from a checkout."""

    checkout: pathlib.Path
    name: str

    def run(self, log: str, *words: str) -> float:
        environment = support.environment(**demo.DEMO.environment(), PYTHONPATH=str(self.checkout / "cli"))
        began, file = time.monotonic(), support.OUTPUT / f"bench-owner-{self.name}-{log}.log"
        with open(file, "w") as output:
            streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": subprocess.STDOUT}
            done = subprocess.run(words, cwd=self.checkout, env=environment, timeout=3600, **streams)
        assert done.returncode == 0, file.read_text()[-4000:]
        return time.monotonic() - began

    def play(self, log: str, playbook: str = "site.yml") -> float:
        return self.run(log, "ansible-playbook", playbook, "-i", "inventories/demo")

    def corrente(self, log: str, *words: str) -> float:
        return self.run(log, sys.executable, "-P", "-m", "corrente", "-e", "demo", *words)

    def under_load(self, log: str, variables: t.Mapping[str, object], *words: str) -> float:
        write_files(demo.DEMO.inventory, {f"group_vars/all/zz_{log}.yml": dict(variables)})
        with load.Load(load.token(), pause=1.5) as clients:
            seconds = self.corrente(log, "deploy", *words)
        print(f"{self.name}, {log}: {len(clients.failures)} of {clients.requests} requests failed", file=sys.stderr)
        assert (clients.failures, clients.lost()) == ([], [])
        return seconds


def first_deployment(platform: Platform) -> float:
    demo.DEMO.remove()
    alone = {"platform_accept_risks": SINGLE, "rollout_accept_outages": []} if demo.DEMO.groups else {}
    demo.create({**demo.own_settings(), **alone})
    if platform.checkout != support.REPO:
        demo.take_variables_of(platform.checkout)
    seconds = platform.play("first")
    platform.play("pipeline", "playbooks/run_pipeline.yml")
    return seconds


def second_run(platform: Platform) -> float:
    """The run before it upgrades the hosts of another version, or does the daily check of the certificates."""
    platform.play("before-second")
    return platform.play("second")


def idle(_platform: Platform) -> float:
    time.sleep(SETTLE_SECONDS)
    return sum(share for share, *_memory in bench_idle.measure(list(demo.DEMO.hosts), IDLE_SECONDS).values())


def release(platform: Platform) -> float:
    """Keeps its report, from which tools/docs_charts.py draws the timeline."""
    seconds = platform.under_load("release", {"api_version": time.strftime("bench-%H%M%S")}, "api")
    return seconds


def restore(platform: Platform) -> float:
    """Returns the seconds for which a reader of the graph gets no answer. Afterwards it gets that of the backup."""
    token = load.token()
    with load.Load(token, pause=0.2) as clients:
        time.sleep(5)
    path = f"/api/v1/insights/{clients.name(0)}/neighbours?depth=2"
    platform.corrente("backup", "backups", "mongodb", "--now")
    backed_up = load.ask(token, "GET", path)
    with visitors.traffic(lambda _number: load.ask(token, "GET", path), RATE) as traffic:
        seconds = platform.corrente("restore", "restore", "mongodb", "--to=newest", "--yes")
    print(f"{platform.name}: the restore took {seconds:.0f} s", file=sys.stderr)
    assert backed_up[0] == 200 and all(answer == backed_up[1] for answer in traffic.answers.values())
    assert all(": 503 " in failure for failure in traffic.failures), traffic.failures
    return len(traffic.failures) / RATE


def all_tiers(platform: Platform) -> float:
    """Each setting gives its tier another release, which is the same to those who use it."""
    step = int(time.time()) % 97 + 1
    changed = {
        "minio_stale_upload_hours": 168 + step,
        "redis_max_clients": 4000 + step,
        "mongodb_slow_ms": 150 + step,
        "neo4j_tx_log_size": f"{16 + step}m",
        "edge_haproxy_memory_mib": 256 + step,
    }
    for name, size in (("api", 1024), ("worker", 1024), ("frontend", 128)):
        changed[f"{name}_memory_mib"] = size + step
    return platform.under_load("tiers", changed)


ROWS = {
    "first": ("first deployment, s", first_deployment),
    "second": ("second run, s", second_run),
    "idle": ("idle, % of a core", idle),
    "release": ("a release of the API under load, s", release),
    "restore": ("the maintenance page of a restore of MongoDB, s", restore),
    "tiers": ("a roll of all tiers under load, s", all_tiers),
}


def measure(platform: Platform, rows: t.Sequence[str]) -> dict[str, float]:
    found = {}
    try:
        with support.using(demo.DEMO.inventory):
            for row in rows:
                found[row] = ROWS[row][1](platform)
                print(f"{platform.name}, {row}: {found[row]:.0f}", file=sys.stderr, flush=True)
    finally:
        if not support.KEEP:
            demo.DEMO.remove()
    return found


def earlier(commit: str) -> Platform:
    checkout = released.check_out(commit)
    for shared in (".lab", ".venv", "inventories/demo"):
        os.symlink(support.REPO / shared, checkout / shared)
    return Platform(checkout, commit)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--versions", nargs="+", choices=["last", "now"], default=["last", "now"])
    parser.add_argument("--only", nargs="+", choices=ROWS, default=list(ROWS))
    parser.add_argument("--one-host", action="store_true", help="for a machine that three idle hosts keep busy")
    given = parser.parse_args()
    if given.one_host:
        groups = {group: ["node1"] for group in (*demo.GROUPS, "scheduler", "registry", "backup", "ops")}
        demo.DEMO = dataclasses.replace(demo.DEMO, hosts={"node1": lab_hosts.DEMO["node1"]}, groups=groups)
    support.OUTPUT.mkdir(exist_ok=True)
    lab_hosts.shut_down(lab_hosts.SHARED - {*demo.DEMO.hosts})
    then = measure(earlier(released.LAST), given.only) if "last" in given.versions else {}
    now = measure(Platform(support.REPO, "now"), given.only) if "now" in given.versions else {}
    print(f"| one run | now | {released.LAST} | ratio |\n|---|--:|--:|--:|")
    for row, value in now.items():
        compared = f"{then[row]:.0f} | {value / then[row]:.2f}" if then else " | "
        print(f"| {ROWS[row][0]} | {value:.0f} | {compared} |")


if __name__ == "__main__":
    main()
