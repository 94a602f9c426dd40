# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the positions of Neo4j's members say about their appliers. The outbox ends at 500 unless a case says otherwise."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._gate.contract import Earlier, Question
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j import applier_gate
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.gate import Fault, Limits, Member, Snapshot


def seen(*members, newest=500):
    """Each member is a position, the kind of a fault, or a Member."""
    made = [Member(position=each, version="5.26.30") if isinstance(each, int) else each for each in members]
    made = [Member(fault=Fault(each, each)) if isinstance(each, str) else each for each in made]
    return Snapshot({f"data{number}": member for number, member in enumerate(made, 1)}, newest, True)


def ask(phase, now, first=None, target="data1", **limits):
    return applier_gate.evaluate(now, Question(phase, target if phase in ("before", "after") else ""), Earlier(first, first), Limits(**limits))


CASES = {
    "both follow": ("preflight", seen(500, 450), {}, "pass", []),
    "one is stuck": ("preflight", seen(500, 10), {}, "wait", ["NEO_LAG data2"]),
    "a member that is down is left to Neo4j's gate": ("preflight", seen(500, "tls"), {}, "pass", []),
    "the outbox is not seen": ("preflight", seen(500, 500, newest=None), {}, "unknown", ["NEO_OUTBOX_UNKNOWN"]),
    "one of two may go": ("before", seen(500, 500), {}, "pass", []),
    "the only one may go": ("before", seen(500), {}, "pass", []),
    "the last one that follows stays": ("before", seen(500, 10), {}, "wait", ["NEO_TOO_FEW"]),
    "the other member is down": ("before", seen(500, "refused"), {}, "wait", ["NEO_TOO_FEW"]),
    "the rollout repairs the other member": ("before", seen(500, "refused"), {"min_available": 0}, "pass", []),
    "stuck ones may be replaced": ("before", seen(10, 10), {}, "pass", []),
    "the new one has applied what was waiting": ("after", seen(495, 500), {"first": seen(480, 490, newest=490)}, "pass", []),
    "the new one applies nothing": ("after", seen(480, 500), {"first": seen(480, 490, newest=490)}, "wait", ["NEO_NOT_APPLIED data1"]),
    "the new one has not begun at the first poll": ("after", seen(499, 500), {}, "wait", ["NEO_NOT_APPLIED data1"]),
    "the new one falls behind": ("after", seen(300, 500), {"first": seen(200, 200, newest=200)}, "wait", ["NEO_LAG data1"]),
    "its member has diverged": ("after", seen(Member(position=500, diverged=True), 500), {}, "fail", ["NEO_DIVERGED data1"]),
    "its member is down": ("after", seen("refused", 500), {}, "pass", []),
    "its member's database is starting": ("after", seen(Member(), 500), {}, "pass", []),
    "its member is not seen": ("after", seen("unreachable", 500), {}, "unknown", ["NEO_UNREACHABLE data1"]),
    "no such target": ("after", seen(500), {"target": "data9"}, "fail", ["NEO_NO_SUCH_MEMBER data9"]),
    "Neo4j has not been started yet": ("final", seen("refused", "refused"), {}, "pass", []),
    "a new member has no login yet": ("final", seen(500, 0), {}, "pass", []),
    "a new member catches up": ("final", seen(500, 20), {"first": seen(500, 10)}, "pass", []),
    "one is stuck at the end": ("final", seen(500, 10), {"first": seen(500, 10)}, "wait", ["NEO_LAG data2"]),
}


@pytest.mark.parametrize("case", CASES)
def test_appliers(case):
    phase, now, options, verdict, keys = CASES[case]
    found = ask(phase, now, **options)
    assert (found.verdict, [reason.key() for reason in found.reasons]) == (verdict, keys)


def test_lag_is_the_progress_and_nothing_is_said_of_the_server():
    found = ask("after", seen(300, "refused"))
    assert (found.progress, found.margin) == (-200, None)
    assert found.observed["members"] == {"data1": {"lag": "200 records", "position": 300}, "data2": {"error": "refused"}}
