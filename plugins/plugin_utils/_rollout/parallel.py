# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members of different tiers are updated at the same time. Pure.

Ansible runs a task on all hosts of a play before it begins the next. So turns can share their time only where they have the same steps, on different hosts.

Private to this collection.
"""

from __future__ import annotations

import itertools
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.members import Values

Turn = dict[str, t.Any]

# What differs between the steps of two tiers with one role. A step without these keys has those of its turn.
OWN = ("tier", "prefix")


def independent(entries: t.Iterable[Values]) -> list[list[str]]:
    """The tiers in their order, in groups that need no order among them."""
    groups: list[list[Values]] = []
    for entry in entries:
        last = groups[-1] if groups else []
        if last and all(other["order"] == entry["order"] and not uses(entry, other) and not uses(other, entry) for other in last):
            last.append(entry)
        else:
            groups.append([entry])
    return [[entry["name"] for entry in group] for group in groups]


def uses(entry: Values, other: Values) -> bool:
    return other["name"] in entry["uses"]


def may_share(turn: Values) -> bool:
    """The old release keeps serving in such a turn, so it takes nothing from others. A canary is alone: a bad one must not wait for anybody's task."""
    return bool(turn.get("replaces")) and all(step["step"] != "canary" for step in turn["steps"])


def anonymous(turn: Values) -> Turn:
    steps = [{key: value for key, value in step.items() if key not in OWN or not value} for step in turn["steps"]]
    return {**turn, "steps": steps}


def joined(turns: t.Sequence[Turn]) -> Turn:
    """One turn for the play. ``parallel`` has each host's own."""
    if len(turns) == 1:
        return turns[0]
    own = {host: anonymous(turn) for turn in turns for host in turn["hosts"]}
    return {"parallel": own, "hosts": list(own), "tier": "", "way": turns[0]["way"], "title": "; ".join(turn["title"] for turn in turns)}


def interleaved(tiers: t.Iterable[t.Sequence[Turn]]) -> list[Turn]:
    """The turns of independent tiers. Each tier keeps the order of its own, and what has to be alone comes as early as it can."""
    queues, found = [list(turns) for turns in tiers], []
    if sum(any(map(may_share, queue)) for queue in queues) < 2:
        return list(itertools.chain(*queues))
    while queues := [queue for queue in queues if queue]:
        chosen = [queue for queue in queues if not may_share(queue[0])][:1]
        for queue in [] if chosen else queues:
            if all(anonymous(queue[0])["steps"] == anonymous(other[0])["steps"] and not {*queue[0]["hosts"]} & {*other[0]["hosts"]} for other in chosen):
                chosen.append(queue)
        found.append(joined([queue.pop(0) for queue in chosen]))
    return found
