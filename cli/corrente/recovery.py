# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points as people read and name them. Pure."""

from __future__ import annotations

import math
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base import moments
from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from corrente.errors import Failure
from corrente.text import seconds_of

SHOWN = 5


def points_of(spans: t.Iterable[t.Sequence[float]], replays: bool) -> list[dict[str, str]]:
    """The newest first, joined where they overlap. Each second is one that selects its snapshot in a restore."""
    found = []
    for begin, end in reversed(moments.joined(spans)):
        last = math.floor(end) if replays else math.ceil(end)
        found.append({"from": iso(min(math.ceil(begin), last)), "to": iso(last)})
    return found


def copy_of(copy: t.Mapping[str, t.Any], state: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """What a further repository has of a store. It is current if it has the store's newest snapshot."""
    points = points_of(copy["spans"], state["replays"])
    newest = max((end for _begin, end in state["spans"]), default=None)
    is_current = any(end == newest for _begin, end in copy["spans"])
    found = {"repository": copy["repository"], "points": points, "current": is_current and not copy.get("restored")}
    return {**found, "before_restore": iso(copy["restored"])} if copy.get("restored") else found


def line_of_copy(copy: t.Mapping[str, t.Any]) -> str:
    if not copy["points"]:
        return f"  No copy was found in {copy['repository']}"
    condition = "up to date" if copy["current"] else "behind"
    if "before_restore" in copy:
        condition = f"lacks the restore of {copy['before_restore']}"
    return f"  Copy in {copy['repository']}: {condition}, reaches {copy['points'][0]['to']}"


def summary_of(answer: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    found = {}
    for tier, state in answer.items():
        found[tier] = {
            "points": points_of(state["spans"], state["replays"]),
            "verified": iso(state["verified"]) if state["verified"] else None,
            "problems": state["problems"],
        }
        if state.get("restored"):
            found[tier]["before_restore"] = iso(state["restored"])
        # The backup host of an earlier release does not report them.
        if "copies" in state:
            found[tier]["copies"] = [copy_of(each, state) for each in state["copies"]]
    return found


def lines_of_points(points: t.Sequence[t.Mapping[str, t.Any]], everything: bool) -> t.Iterator[str]:
    for point in points if everything else points[:SHOWN]:
        is_span, mark = point["from"] != point["to"], "" if point.get("exact", True) else " (not exact)"
        yield f"  any second from {point['from']} to {point['to']}" if is_span else f"  {point['to']}{mark}"
    if not everything and points[SHOWN:]:
        yield f"  and {len(points) - SHOWN} more, back to {points[-1]['from']} (--all)"
    if not points:
        yield "  no recovery point"


def summary_of_group(stores: moments.Stores, apps: t.Sequence[str], wanted: moments.Data) -> dict[str, t.Any]:
    """The moments to which applications that share their data can return."""
    data = moments.backed_up(stores, wanted)
    logs, others = moments.split(stores, data)
    points: list[t.Mapping[str, t.Any]] = []
    if logs and not others:
        points += points_of(moments.common_spans(stores, logs), replays=True)
    elif len(data) == 1:
        points += points_of(stores[others[0]]["spans"], replays=False)
    elif data:
        for point in moments.shared(stores, data) or filter(None, [moments.nearest(stores, data, math.inf)]):
            points.append({"from": point["name"], "to": point["name"], "exact": not point["loose"]})
    return {"applications": list(apps), "stores": list(data), "points": points}


def lines_of_groups(groups: t.Iterable[t.Mapping[str, t.Any]], everything: bool) -> t.Iterator[str]:
    for group in [group for group in groups if group["stores"]]:
        apps = group["applications"]
        yield f"{', '.join(apps)}: {', '.join(group['stores'])} together (restore --app {apps[0]})"
        yield from lines_of_points(group["points"], everything)


def lines_of(summary: t.Mapping[str, t.Any], everything: bool) -> t.Iterator[str]:
    for tier, state in summary.items():
        yield f"{tier} (last verified by a drill: {state['verified'] or 'never'})"
        yield from lines_of_points(state["points"], everything)
        if "before_restore" in state:
            risk = "A recovery would return to the data from before it."
            yield f"  The restore of {state['before_restore']} has no backup yet. {risk}"
        yield from map(line_of_copy, state.get("copies", ()))
        for problem in state["problems"]:
            yield "  Problem: " + "".join(each if each.isprintable() else " " for each in problem)
    if summary and all(state.get("copies") == [] for state in summary.values()):
        yield "There is no off-site copy: only the backup host has these backups. See docs/guides/off-site-backups.md."


def moment_of(text: str) -> str:
    """The value of restore_to. A time without a zone is in UTC."""
    if text == "newest":
        return text
    try:
        return iso(seconds_of(text if re.search(r"\d:\d", text) else ""))
    except ValueError:
        raise Failure(f"--to is {text!r}.", "Accepted is a time such as 2026-12-17T14:30:00Z, or newest.") from None
