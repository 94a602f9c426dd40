# SPDX-License-Identifier: GPL-3.0-or-later
"""What the tests of rollouts share: settings for a run, who was restarted in which order, and the probe's report."""

from __future__ import annotations

import contextlib
import csv
import dataclasses
import json
import pathlib
import subprocess
import typing as t

from harness import support

Member = tuple[str, str]
"""Tier and host."""
Found = t.TypeVar("Found")
PRESETS = ("api", "frontend", "applier", "worker", "scheduler")
ALL_TIERS = 2400  # seconds that a rollout of all of them may take on a busy machine


@dataclasses.dataclass(frozen=True)
class Running:
    """What a member runs: the names of its releases, and when the last of its containers was started."""

    releases: frozenset[str]
    started: str


def extra(**variables: t.Any) -> str:
    """Variables for the command line."""
    return json.dumps(variables)


def converge(log: str, tier: str = "", **variables: t.Any) -> support.Run:
    """site.yml, or the rollout of one tier, with other settings than the inventory has."""
    if tier:
        return support.playbook(log, "-e", extra(tier=tier, **variables), playbook="playbooks/tier.yml")
    return support.playbook(log, "-e", extra(**variables), timeout=ALL_TIERS)


def running() -> dict[Member, Running]:
    """All members as they run now."""
    found: dict[Member, list[tuple[str, str]]] = {}
    for host, container in support.all_containers():
        labels = container["Config"]["Labels"]
        if container["State"]["Running"] and "novacorrente.release" in labels:
            found.setdefault((labels["novacorrente.tier"], host), []).append((labels["novacorrente.release"], container["State"]["StartedAt"]))
    return {member: Running(frozenset(name for name, _when in rows), max(when for _name, when in rows)) for member, rows in found.items()}


def restarted_since(before: dict[Member, Running]) -> list[Member]:
    """Members with a container that was started since, in the order in which that happened."""
    now = running()
    changed = [member for member in now if member not in before or now[member].started != before[member].started]
    return sorted(changed, key=lambda member: now[member].started)


def releases(members: dict[Member, Running] | None = None) -> dict[Member, frozenset[str]]:
    """The releases that members run, now or as they were seen."""
    return {member: seen.releases for member, seen in (running() if members is None else members).items()}


def report() -> dict[str, t.Any]:
    """The report of the newest rollout."""
    newest = max(support.INVENTORY.glob("**/reports/*/report.json"))
    return dict(json.loads(newest.read_text()))


def assert_unnoticed() -> None:
    """The newest rollout stayed within its budget: no request to the API failed."""
    seen = report()
    for kind in seen["kinds"]:
        times = f"p99 {kind['p99']} s ({kind['p99_before']} before), slowest {kind['slowest']} s"
        print(f"{kind['title']}: {kind['failed']} of {kind['requests']} failed, longest gap {kind['longest_gap']} s, {times}")
    assert seen["ok"], seen["exceeded"]
    assert {kind["title"]: kind["unmeasured"] for kind in seen["kinds"] if kind["unmeasured"]} == {}


def lock_holder(host: str = "") -> str:
    """The run that holds the platform's lock; empty where none does."""
    held = support.ssh(host or support.group("ops")[0], "cat /srv/platform/journal/lock.json", check=False)
    return str(json.loads(held or "{}").get("run", ""))


def left_open(host: str) -> list[str]:
    """Names of the temporary changes that hold on a host."""
    return support.ssh(host, "ls /srv/platform/journal/open", check=False).split()


def drained(host: str) -> list[str]:
    """Servers that the HAProxy of an edge host keeps load from because it was told to, as it says itself."""
    table = support.ssh(host, f"curl --fail --silent --cacert /srv/platform/edge/live/tls/ca.crt 'https://{support.address(host)}:8404/stats;csv'")
    return [row["svname"] for row in csv.DictReader(table.splitlines()) if row["status"].startswith(("DRAIN", "MAINT"))]


class Step(t.NamedTuple):
    """A step of a member's critical section, as callback `progress` names it."""

    tier: str
    member: str
    name: str


@dataclasses.dataclass
class Rollout:
    """A run under way, and the tier that is watched."""

    log: str
    tier: str
    process: subprocess.Popen[bytes]
    progress: pathlib.Path

    def begun(self) -> list[Step]:
        """Steps that have begun, the oldest first."""
        lines = self.progress.read_text().splitlines() if self.progress.exists() else []
        return [Step(line["tier"], line["member"], line["step"]) for line in map(json.loads, lines) if line["event"] == "begin"]

    def await_one(self, what: str, found: t.Callable[[], list[Found]]) -> Found:
        support.wait_for(what, lambda: bool(found()) or self.process.poll() is not None, 900, 0.05)
        assert self.process.poll() is None, f"ended before {what}: see {self.log}.log"
        return found()[0]

    def reach(self, name: str, turn: int = 1) -> Step:
        """Wait until the member whose turn it is, counted from 1, begins a step."""

        def found() -> list[Step]:
            return [step for step in self.begun() if (step.tier, step.name) == (self.tier, name)][turn - 1 :]

        return self.await_one(f"{name} of member {turn}", found)

    def end(self, seconds: int = 600) -> support.Run:
        """Wait for its end."""
        code = self.process.wait(seconds)
        return support.Run(code, (support.OUTPUT / f"{self.log}.log").read_text(errors="replace"), 0)


@contextlib.contextmanager
def rolling(log: str, tier: str, whole: bool = False, **settings: t.Any) -> t.Iterator[Rollout]:
    """A rollout of a tier, or with ``whole`` site.yml, begun. It is killed when the block ends."""
    progress = support.OUTPUT / f"{log}.jsonl"
    progress.unlink(missing_ok=True)
    playbook, variables = ("site.yml", settings) if whole else ("playbooks/tier.yml", {"tier": tier, **settings})
    environment = {"PLATFORM_PROGRESS_PATH": str(progress), "PLATFORM_VAULT_PASSWORD_FILE": str(support.VAULT_PASSWORD)}
    process = support.start_playbook(log, "-e", extra(**variables), playbook=playbook, **environment)
    try:
        yield Rollout(log, tier, process, progress)
    finally:
        if process.poll() is None:
            support.kill(process)


def finish(log: str, tier: str, **settings: t.Any) -> support.Run:
    """A rollout of a tier that has to succeed."""
    run = converge(log, tier=tier, **settings)
    assert run.code == 0, run.text[-4000:]
    return run


def assert_nothing_left_open(besides: str = "", lock_host: str = "") -> None:
    """No host has anything drained, and nobody holds the lock."""
    assert {host: left_open(host) for host in support.hosts() if host != besides and left_open(host)} == {}
    assert [server for host in support.group("edge") if host != besides for server in drained(host)] == []
    assert lock_holder(lock_host) == ""
