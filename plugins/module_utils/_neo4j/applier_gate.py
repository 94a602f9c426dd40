# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gate of the appliers: whether the members of Neo4j, in either edition, follow the outbox.

Appliers are rolled before Neo4j. A member that is down says nothing about its applier, so it is left to Neo4j's own gate. Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._gate import contract
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.availability import too_few
from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import UNKNOWN, WAIT, Evaluation, Question, Reason
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j import gate
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.gate import Limits, Snapshot


def evaluate(snapshot: Snapshot, question: Question, earlier: contract.Earlier[Snapshot], limits: Limits) -> Evaluation:
    """Pure. There is no margin: a restart of an applier delays changes for seconds, and takes no member away."""
    target, members = question.target, snapshot.members
    observed = observed_of(snapshot, limits)
    if target and target not in members:
        return Evaluation((gate.no_such_member(target, members),), observed)
    serving = {name: gate.lag_reasons(name, member, snapshot, limits) for name, member in members.items() if member.position is not None}
    if question.phase == contract.BEFORE:
        awaited = [name for name in serving if name != target]
        reasons = before_reasons(target, snapshot, serving, limits)
    elif question.phase == contract.AFTER:
        awaited = [target]
        reasons = (serving[target] or unapplied(target, snapshot, earlier.first or snapshot)) if target in serving else unseen(target, snapshot)
    else:
        awaited = [name for name in serving if question.phase != contract.FINAL or not is_being_built(name, snapshot, earlier.first)]
        reasons = [reason for name in awaited for reason in serving[name]]
    lags = [lag for lag in (gate.lag_of(members[name], snapshot) for name in awaited) if lag is not None]
    return Evaluation(tuple(dict.fromkeys(reasons)), observed, None, -float(sum(lags)) if lags else None)


def before_reasons(target: str, snapshot: Snapshot, serving: t.Mapping[str, list[Reason]], limits: Limits) -> list[Reason]:
    """A new applier may not work. So the last of several members that follows the outbox keeps the one that it has."""
    others = [name for name in snapshot.members if name != target]
    if not others or target not in serving or serving[target]:
        return []
    faults = {name: serving[name] if name in serving else [down(name, snapshot)] for name in others}
    return too_few("NEO_TOO_FEW", others, faults, 1 if limits.min_available is None else limits.min_available)


def down(name: str, snapshot: Snapshot) -> Reason:
    fault = snapshot.members[name].fault or gate.Fault("unavailable", "does not tell which record it has reached")
    return fault.reason(name)


def unseen(name: str, snapshot: Snapshot) -> list[Reason]:
    """A member that only the gate cannot see may be serving with an applier that does not work."""
    reason = down(name, snapshot)
    return [reason] if reason.verdict == UNKNOWN else []


def unapplied(name: str, snapshot: Snapshot, first: Snapshot) -> list[Reason]:
    """A new applier has to apply what was waiting when the gate began, even where that is within the allowed lag."""
    position = snapshot.members[name].position or 0
    if first.newest is None or position >= first.newest:
        return []
    return [Reason("NEO_NOT_APPLIED", WAIT, f"has reached record {position}; its applier has not applied the records up to {first.newest}", name)]


def is_being_built(name: str, snapshot: Snapshot, first: Snapshot | None) -> bool:
    """An empty member gets the applier's login only in Neo4j's turn, and then needs time for a long outbox."""
    member = snapshot.members[name]
    return not member.diverged and (member.position == 0 or gate.catches_up(name, snapshot, first))


def observed_of(snapshot: Snapshot, limits: Limits) -> dict[str, t.Any]:
    """What Neo4j's gate observes, without the facts of the server."""
    observed = gate.observed_of(snapshot, limits)
    members = {name: {key: facts[key] for key in ("lag", "position", "error") if key in facts} for name, facts in observed["members"].items()}
    return {**observed, "members": members}
