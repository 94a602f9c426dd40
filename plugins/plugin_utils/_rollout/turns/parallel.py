# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which tiers are updated at the same time. Pure.

Only turns that the engine takes by itself run together. Ansible runs a task on all hosts before it begins the next.
"""

from __future__ import annotations

import collections
import typing as t

from ..._apps.tier import ROLE
from ..._catalog.sources import COLLECTION
from ..model import CLUSTER, MEMBER, RESTART, START, Entry, Turn
from ..run.place import needs_tasks
from ..run.state import Run
from ..steps.steps import Switch

# Turns that are taken at the same time, except that those of one tier follow each other.
Turns = list[Turn]
# More applications than these would slow each other's start, and the visitors' requests.
MOST_AT_ONCE = 4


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


def may_share(turn: Turn) -> bool:
    """Tells whether a turn starts or checks members. Migrations and other commands on the data are alone."""
    starts = turn.kind == RESTART and any(isinstance(step, Switch) for step in turn.steps)
    return (starts or turn.kind in (START, MEMBER, CLUSTER)) and not needs_tasks(turn)


def side_by_side(tiers: t.Iterable[t.Sequence[Turn]]) -> list[Turns]:
    """Orders the turns of independent tiers. Each keeps the order of its own, and shares one stretch of them."""
    before: list[Turns] = []
    shared: Turns = []
    after: list[Turns] = []
    for turns in tiers:
        begin = next((place for place, turn in enumerate(turns) if may_share(turn)), len(turns))
        end = next((place for place in range(begin, len(turns)) if not may_share(turns[place])), len(turns))
        before += [[turn] for turn in turns[:begin]]
        shared += turns[begin:end]
        after += [[turn] for turn in turns[end:]]
    return [*before, *filter(None, [shared]), *after]


def second_releases(run: Run, turns: t.Iterable[Turn]) -> collections.Counter[str]:
    """Returns by host the memory in MiB that a tier may need beside its old release. No host's size provides for it."""
    members = [(turn.tier, host) for turn in turns if turn.kind == MEMBER and turn.replaces for host in turn.hosts]
    return collections.Counter({host: run.catalog[tier]["memory_mib"] for tier, host in members})


def waves(run: Run, own: t.Mapping[str, t.Sequence[Turn]]) -> list[list[str]]:
    """Divides independent tiers into those that go together: a few applications, if the hosts have the memory."""
    found: list[list[str]] = []
    needed: collections.Counter[str] = collections.Counter()
    for tier in [tier for tier in own if own[tier]]:
        wave, more = found[-1] if found else [], second_releases(run, own[tier])
        fits = all(needed[host] + more[host] <= run.staged(tier, host).get("available_mib", 0) for host in more)
        are_applications = all(run.catalog[name]["role"] == ROLE for name in (*wave, tier))
        # Others only configure their timer.
        starting = [name for name in (*wave, tier) if any(turn.kind != CLUSTER for turn in own[name])]
        if wave and len(starting) <= MOST_AT_ONCE and are_applications and fits:
            wave.append(tier)
            needed += more
        else:
            found.append([tier])
            needed = more
    return found


def arranged(run: Run, own: t.Mapping[str, t.Sequence[Turn]]) -> list[Turns]:
    """Orders the turns of independent tiers that have members already."""
    found = []
    for wave in waves(run, own):
        found += side_by_side(own[tier] for tier in wave) if len(wave) > 1 else [[turn] for turn in own[wave[0]]]
    return found
