# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points as people read and name them. Pure."""

from __future__ import annotations

import math
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from corrente.errors import Failure
from corrente.text import seconds_of

SHOWN = 5


def points_of(spans: t.Iterable[t.Sequence[float]], replays: bool) -> list[dict[str, str]]:
    """The newest first, joined where they overlap. Each second is one that selects its snapshot in a restore."""
    joined: list[list[float]] = []
    for begin, end in sorted(map(tuple, spans)):
        if joined and begin <= joined[-1][1]:
            joined[-1][1] = max(joined[-1][1], end)
        else:
            joined.append([begin, end])
    found = []
    for begin, end in reversed(joined):
        last = math.floor(end) if replays else math.ceil(end)
        found.append({"from": iso(min(math.ceil(begin), last)), "to": iso(last)})
    return found


def summary_of(answer: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    found = {}
    for tier, state in answer.items():
        found[tier] = {
            "points": points_of(state["spans"], state["replays"]),
            "verified": iso(state["verified"]) if state["verified"] else None,
            "problems": state["problems"],
        }
    return found


def lines_of(summary: t.Mapping[str, t.Any], everything: bool) -> t.Iterator[str]:
    for tier, state in summary.items():
        yield f"{tier} (last verified by a drill: {state['verified'] or 'never'})"
        points = state["points"]
        for point in points if everything else points[:SHOWN]:
            is_span = point["from"] != point["to"]
            yield f"  any second from {point['from']} to {point['to']}" if is_span else f"  {point['to']}"
        if not everything and points[SHOWN:]:
            yield f"  and {len(points) - SHOWN} more, back to {points[-1]['from']} (--all)"
        if not points:
            yield "  no recovery point"
        for problem in state["problems"]:
            yield "  Problem: " + "".join(each if each.isprintable() else " " for each in problem)


def moment_of(text: str) -> str:
    """The value of restore_to. A time without a zone is in UTC."""
    if text == "newest":
        return text
    try:
        return iso(seconds_of(text if re.search(r"\d:\d", text) else ""))
    except ValueError:
        raise Failure(f"--to is {text!r}.", "Accepted is a time such as 2026-12-17T14:30:00Z, or newest.") from None
