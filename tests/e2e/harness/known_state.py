# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that every test file starts from: the lab runs what its inventory says, all is healthy, and no run has left anything open."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess

from harness import rollouts, support

# What the lab ran when it was last known to be converged. It outlives a session, so that the next one notices what a killed test has left.
RECORD = support.REPO / ".lab" / "e2e-known-state.json"
CONTAINER = '{{.Label "novacorrente.tier"}}|{{.Label "com.docker.compose.service"}}|{{.Label "novacorrente.release"}}|{{.Status}}'
INSPECT = (
    f"docker ps --filter label=novacorrente.release --format '{CONTAINER}'; "
    # A reload leaves the containers' labels as they are.
    "readlink /srv/platform/edge/loaded/config | sed 's/.*/edge|loaded|&|Up/'; "
    "ls /srv/platform/journal/open 2>/dev/null | sed 's/^/||open|/'; "
    "grep -qs '\"run\": *\"[^\"]' /srv/platform/journal/lock.json && echo '||lock|held'; true"
)
PLATFORM = ""  # in place of a tier: the journal and the lock

State = dict[str, list[str]]
"""What runs, by tier."""


def observe() -> tuple[State, set[str]]:
    """What runs, and the tiers that are not healthy. One SSH connection a host."""
    state: State = {}
    unhealthy = set()
    for host, text in support.on_all_hosts(INSPECT).items():
        for tier, service, release, status in sorted(line.split("|") for line in text.splitlines()):
            state.setdefault(tier, []).append(f"{host} {service} {release}")
            if tier == PLATFORM or not status.startswith("Up") or any(word in status for word in ("unhealthy", "starting", "Paused")):
                unhealthy.add(tier)
    return state, unhealthy


def differing(wanted: State, found: State) -> set[str]:
    return {tier for tier in {*wanted, *found} if wanted.get(tier) != found.get(tier)}


def stopped_hosts() -> list[str]:
    running = subprocess.run(["docker", "ps", "--format", "{{.Names}}"], capture_output=True, text=True, check=True, timeout=60).stdout.split()
    return [host for host in support.hosts() if f"{support.LAB}-{host}" not in running]


def record() -> None:
    """Call it after a converge with the lab's own inventory."""
    RECORD.write_text(json.dumps(observe()[0]))


def converge(tier: str = "") -> None:
    run = rollouts.converge("known-state", tier=tier)
    assert run.code == 0, f"the lab does not converge; `make demo` may bring it back: {run.text[-4000:]}"


def require_roles() -> None:
    """The long tests set variables of the deprecated roles, and need two members of Neo4j."""
    advice = "run `make demo EXAMPLE=roles` first, or set EXAMPLE=apps to try this test on the entries"
    assert support.on_roles() or os.environ.get("EXAMPLE") == "apps", advice


def restore() -> None:
    """Converge what an earlier test has left otherwise. Without a record, a healthy lab counts as converged: `make demo` has just made it."""
    support.boot(*stopped_hosts())
    found, unhealthy = observe()
    if unhealthy - {PLATFORM}:
        # A container that has just started needs no converge.
        with contextlib.suppress(AssertionError):
            support.wait_for("healthy containers", lambda: not observe()[1] - {PLATFORM}, 45, 2)
        found, unhealthy = observe()
    wanted = json.loads(RECORD.read_text()) if RECORD.exists() else found
    tiers = differing(wanted, found) | unhealthy
    if tiers or not found:
        print(f"an earlier test has left {', '.join(sorted(tier or 'the journal' for tier in tiers)) or 'empty hosts'}: converging")
        one_running_tier = len(tiers) == 1 and tiers <= wanted.keys() & found.keys()
        converge(tiers.pop() if one_running_tier else "")
        record()
    elif not RECORD.exists():
        RECORD.write_text(json.dumps(found))
