# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which members of different tiers are updated at the same time. Pure.

Ansible runs a task on all hosts of a play before it begins the next. So turns can share their time only if they have
the same steps, on different hosts. New tiers need no task files and serve nobody yet, so they may share a host.
"""

from __future__ import annotations

import dataclasses
import itertools
import typing as t

from ..._catalog.sources import COLLECTION
from ..model import CLUSTER, START, Entry, Turn
from ..steps.steps import Step, is_canary

# Turns that are taken at the same time, except that those of one tier follow each other.
Turns = list[Turn]


def independent(entries: t.Iterable[Entry], new: t.Container[str] = ()) -> list[list[str]]:
    """Groups the tiers, in their order, so that a group needs no order. No member of a ``new`` tier runs yet."""

    def is_new_store(entry: Entry) -> bool:
        """Tells whether it is a new store of the collection. Their order is for updates. A user's tier may need it."""
        return entry["name"] in new and entry["kind"] == "data" and entry["role"].startswith(f"{COLLECTION}.")

    def is_ordered(entry: Entry, other: Entry) -> bool:
        if other["name"] in entry["uses"] or entry["name"] in other["uses"]:
            return True
        # Nobody reaches a new edge, so it can wait for its applications.
        if entry["kind"] == "edge" and other["kind"] == "application" and entry["name"] in new and other["name"] in new:
            return False
        return entry["order"] != other["order"] and not (is_new_store(entry) and is_new_store(other))

    groups: list[list[Entry]] = []
    for entry in entries:
        if groups and not any(is_ordered(entry, other) for other in groups[-1]):
            groups[-1].append(entry)
        else:
            groups.append([entry])
    return [[entry["name"] for entry in group] for group in groups]


def started_together(tiers: t.Iterable[t.Sequence[Turn]]) -> list[Turns]:
    """Orders the turns of independent new tiers. They start and are checked together, and migrate one at a time."""
    before: list[Turns] = []
    shared: Turns = []
    after: list[Turns] = []
    for turns in tiers:
        alone = before
        for turn in turns:
            if turn.kind in (START, CLUSTER):
                shared.append(turn)
                alone = after
            else:
                alone.append([turn])
    return [*before, shared, *after]


def may_share(turn: Turn) -> bool:
    """Tells whether the old release keeps serving in the turn. A canary is alone, so that a bad one never waits."""
    return turn.replaces and not any(map(is_canary, turn.steps))


def anonymous(steps: t.Iterable[Step]) -> list[Step]:
    """Returns the steps without what differs between two tiers with one role."""
    return [dataclasses.replace(step, tier="", prefix="") for step in steps]


def fits(turn: Turn, other: Turn) -> bool:
    return anonymous(turn.steps) == anonymous(other.steps) and not set(turn.hosts) & set(other.hosts)


def next_together(queues: t.Sequence[list[Turn]]) -> Turns:
    """Takes its turns from the queues. What has to be alone comes as early as it can."""
    for queue in queues:
        if not may_share(queue[0]):
            return [queue.pop(0)]
    chosen: Turns = []
    for queue in queues:
        if all(fits(queue[0], other) for other in chosen):
            chosen.append(queue.pop(0))
    return chosen


def interleaved(tiers: t.Iterable[t.Sequence[Turn]]) -> list[Turns]:
    """Returns the turns of independent tiers. Each tier keeps the order of its own."""
    queues = [list(turns) for turns in tiers]
    if sum(any(map(may_share, queue)) for queue in queues) < 2:
        return [[turn] for turn in itertools.chain(*queues)]
    found = []
    while queues := [queue for queue in queues if queue]:
        found.append(next_together(queues))
    return found
