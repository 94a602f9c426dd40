# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the changes of a plan that an upgrade of the platform has caused from those of the inventory. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import INVENTORY


def is_of_another_version(histories: t.Sequence[t.Any], tier: str, version: str) -> bool:
    """Whether the tier runs a release that another version of the platform has made.

    ``histories`` are the hosts' answers. Versions before 0.6.0 have not noted themselves there.
    """
    own = {run["run"] for answer in histories for run in answer["runs"] if run.get("version") == version}
    sets = {each["set"] for answer in histories for each in answer["members"].get(tier, ()) if each["current"]}
    return bool(sets) and not sets & own


def has_changes_of_the_inventory(plan: t.Mapping[str, t.Any]) -> bool:
    members = [member for tier in plan["tiers"].values() for member in tier["members"].values()]
    return any(change["kind"] == INVENTORY for member in members for change in member["changes"])
