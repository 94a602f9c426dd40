# SPDX-License-Identifier: GPL-3.0-or-later
"""Records what has happened in the running rollout. It is one file, to which tasks add lines.

A killed run needs none of it: the next one plans from what the hosts run.
"""

from __future__ import annotations

import dataclasses
import json
import os
import typing as t

from ....module_utils._base.tree import read_file
from ....module_utils._desired.model import Desired, Host, as_json
from ..._backup.sharing import Group
from ..._base.inventory import run_directory
from ..._host.fingerprints import Unchanged
from ..model import Ending, Subject
from .place import Place

# The fields that an event replaces.
REPLACED = ("relatives", "orders")
# The fields whose keys are pairs with a host.
BY_SUBJECT, BY_TIER = ("begun", "outcomes"), ("gates", "logs", "kept")


@dataclasses.dataclass
class Record:
    # The variable `rollout`, with the plan once there is one.
    rollout: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    # Whether the run has taken the platform's lock. A dry run that goes on without it counts.
    has_lock: bool = False
    # By subject and host: when a turn began that has not ended.
    begun: dict[tuple[Subject, str], float] = dataclasses.field(default_factory=dict)
    # By subject and host.
    outcomes: dict[tuple[Subject, str], str] = dataclasses.field(default_factory=dict)
    # The last answer of each gate that was called without a task file, by tier and host.
    gates: dict[tuple[str, str], dict[str, t.Any]] = dataclasses.field(default_factory=dict)
    # By tier and host, the last lines that a member has logged before its first failure.
    logs: dict[tuple[str, str], list[str]] = dataclasses.field(default_factory=dict)
    # By application, what the plan says about the test of its release.
    tests: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)
    problems: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)
    times: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    # Hosts that an optional call did not reach. Each further try would cost the connection's timeout.
    silent: list[str] = dataclasses.field(default_factory=list)
    # The host in whose name the probe has to run, by the plan, and that in whose name it runs.
    watcher: str = ""
    prober: str = ""
    # Why it has not started. Empty if it has, and None before the first try.
    probe_failure: str | None = None
    # Whether validation has passed.
    is_valid: bool = False
    ending: Ending | None = None
    unchanged: Unchanged = dataclasses.field(default_factory=Unchanged)
    # The groups of applications that are one release, and the `order` that each application states.
    relatives: list[list[str]] = dataclasses.field(default_factory=list)
    orders: dict[str, int] = dataclasses.field(default_factory=dict)
    # By application, those that share its data.
    sharing: dict[str, Group] = dataclasses.field(default_factory=dict)
    # The answer of checkout.admit.
    admitted: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    # By tier and host, the images of the releases that are left after the last known good one was recorded.
    kept: dict[tuple[str, str], dict[str, list[str]] | None] = dataclasses.field(default_factory=dict)
    # By host, the facts that the engine has found. They come before those of Ansible.
    facts: dict[str, dict[str, t.Any]] = dataclasses.field(default_factory=dict)
    place: Place = dataclasses.field(default_factory=Place)
    # The record of what should run, as this run knows it and as the lock hosts have it, and what the hosts last had.
    is_loaded: bool = False
    desired: Desired = dataclasses.field(default_factory=Desired)
    written: Desired = dataclasses.field(default_factory=Desired)
    observed: dict[str, Host] = dataclasses.field(default_factory=dict)
    # By application, the name of the set that this run has announced.
    announced: dict[str, str] = dataclasses.field(default_factory=dict)
    # The applications that have got a recovery point, and those whose migration may have reached the data.
    pointed: list[str] = dataclasses.field(default_factory=list)
    migrated: list[str] = dataclasses.field(default_factory=list)
    # Those whose release has not begun for lack of a point.
    unpointed: list[str] = dataclasses.field(default_factory=list)
    # The applications that the run would have removed, and that nobody has confirmed.
    unconfirmed: list[str] = dataclasses.field(default_factory=list)
    # Whether its refusal names the command that goes on, so that the general advice would mislead.
    is_advised: bool = False
    # By application, the databases that have refused the login of its migration.
    locked_out: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    # What a restore or a rollback with data has achieved, which heads any failure that follows.
    done: str = ""
    # What a later run has to do although this one has done its work, and the command for that.
    left: list[str] = dataclasses.field(default_factory=list)
    # The applications that have to run at the end. None for a run that ends without a check of the hosts.
    checked: list[str] | None = None
    # Whether it is a deployment of all tiers, which removes what the inventory no longer has.
    deploys_all: bool = False
    # The commands that fix what the check has found, each as the words after `corrente`.
    advice: list[list[str]] = dataclasses.field(default_factory=list)
    # What a restore or a rollback with data returns to its playbook.
    result: dict[str, t.Any] = dataclasses.field(default_factory=dict)

    @property
    def findings(self) -> list[str]:
        """Returns why the run has failed, once it has ended."""
        return self.ending["findings"] if self.ending else []

    def apply(self, host: str, event: t.Mapping[str, t.Any]) -> None:
        for name in REPLACED:
            setattr(self, name, event.get(name, getattr(self, name)))
        if "facts" in event:
            self.facts.setdefault(host, {}).update(event["facts"])
        self.sharing.update(event.get("sharing", {}))
        self.locked_out.update(event.get("locked_out", {}))
        self.tests.update(event.get("tests", {}))
        for tier, lines in event.get("logs", {}).items():
            self.logs.setdefault((tier, host), lines)
        if "begins" in event:
            subject, began = event["begins"]
            self.begun[Subject.from_json(subject), host] = began
        if "ends" in event:
            self.begun.pop((Subject.from_json(event["ends"]), host), None)
        for subject, outcome in event.get("outcomes", ()):
            self.outcomes[Subject.from_json(subject), host] = outcome
        for tier, answer in event.get("gates", {}).items():
            self.gates[tier, host] = answer
        for name in ("problems", "notes", "times", "silent", "pointed", "unpointed", "migrated"):
            getattr(self, name).extend(event.get(name, ()))

    def as_dict(self) -> dict[str, t.Any]:
        found = {**vars(self), "unchanged": vars(self.unchanged), "place": self.place.as_dict()}
        found.update(desired=self.desired.as_dict(), written=self.written.as_dict())
        found["observed"] = {host: as_json(seen) for host, seen in self.observed.items()}
        return {**found, **{name: list(getattr(self, name).items()) for name in (*BY_SUBJECT, *BY_TIER)}}

    @classmethod
    def from_dict(cls, given: t.Mapping[str, t.Any]) -> Record:
        found = {**given, "unchanged": Unchanged(**given["unchanged"]), "place": Place.from_dict(given["place"])}
        found.update(desired=Desired.of(given["desired"]), written=Desired.of(given["written"]))
        found["observed"] = {host: Host.of(seen) for host, seen in given["observed"].items()}
        for name in BY_TIER:
            found[name] = {tuple(pair): value for pair, value in given[name]}
        for name in BY_SUBJECT:
            found[name] = {(Subject.from_json(subject), host): value for (subject, host), value in given[name]}
        return cls(**found)


def path() -> str:
    return os.path.join(run_directory(), "rollout.jsonl")


def read() -> Record:
    found = Record()
    # What follows the last line break is still being written.
    for line in (read_file(path()) or b"").split(b"\n")[:-1]:
        host, event = json.loads(line)
        if "whole" in event:
            found = Record.from_dict(event["whole"])
        else:
            found.apply(host, event)
    return found


def add(host: str, **event: t.Any) -> None:
    """One write, so that the lines of hosts that work at the same time do not mix."""
    with open(path(), "ab", buffering=0) as stream:
        line = json.dumps([host, event]).encode() + b"\n"
        if stream.write(line) != len(line):
            raise OSError(f"{path()} could not be written in full.")


def save(whole: Record) -> None:
    """After a phase of the engine, when no other task is running."""
    clear()
    add("", whole=whole.as_dict())


def clear() -> None:
    """A playbook may have several rollouts."""
    with open(path(), "wb"):
        pass
