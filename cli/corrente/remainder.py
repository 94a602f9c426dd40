# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from the plans after a rollback what is left to do: members that lack the release, and differences. Pure."""

from __future__ import annotations

import typing as t

Plan = t.Mapping[str, t.Any]


def changing(plan: Plan) -> dict[str, t.Any]:
    return {tier: planned for tier, planned in plan["tiers"].items() if planned["new"] or planned["roll"]}


def only_catches_up(plan: Plan) -> bool:
    """Tells whether a deployment would only give the other members the release that runs."""
    tiers = changing(plan).values()
    return all(each.get("catches_up") and {*each["new"], *each["roll"]} <= set(each["behind"]) for each in tiers)


def members_behind(plans: t.Mapping[str, Plan]) -> list[str]:
    """Names the members that lack the release which should run, as `web on node3`."""
    tiers = {tier: planned for plan in plans.values() for tier, planned in changing(plan).items()}
    return [f"{tier} on {', '.join(planned['behind'])}" for tier, planned in tiers.items() if planned.get("behind")]


def changes_of(plans: t.Mapping[str, Plan]) -> list[str]:
    """Returns one line for each change, with the tiers that get it."""
    tiers: dict[str, dict[str, None]] = {}
    for plan in plans.values():
        for tier, planned in changing(plan).items():
            hosts = [*planned["new"], *planned["roll"]]
            # One that is behind is compared with another release than the one that runs.
            for host in [host for host in hosts if host not in planned.get("behind", ())] or hosts:
                member = planned["members"][host]
                short = [change["short"] for change in member["changes"] if change["short"]]
                for change in short or [member["why"] or member["state"]]:
                    tiers.setdefault(change, {})[tier] = None
    return [f"{', '.join(names)}: {change}" for change, names in tiers.items()]
