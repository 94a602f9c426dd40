# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes what a run has found on the hosts, as far as that decides how they are set up."""

from __future__ import annotations

import dataclasses
import typing as t

from ..._apps.tier import ROLE
from ..model import Tiers


@dataclasses.dataclass(frozen=True)
class Survey:
    # By host that validation has asked, the tiers and applications that have a member there.
    members: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    # Whether no host has a member, and no --limit hides one.
    is_first: bool = False
    # The stores that this controller has deployed before.
    deployed_stores: t.Sequence[str] = ()
    # The hosts whose members were started for another address, and those of the inventory that are in no tier.
    readdressed: t.Sequence[str] = ()
    others: t.Sequence[str] = ()
    # The clusters that the inventory or the hosts know. Empty with --limit.
    clusters: t.Sequence[str] = ()
    # By host, the `members` and the timers of `jobs` that the inventory no longer has.
    leftovers: t.Mapping[str, t.Mapping[str, t.Sequence[str]]] = dataclasses.field(default_factory=dict)
    # The applications that run somewhere, and that the inventory no longer has under any name.
    removals: t.Sequence[str] = ()
    # By host, the stores that have a member there although the host is not in their group.
    left_stores: t.Mapping[str, t.Sequence[str]] = dataclasses.field(default_factory=dict)
    # The applications that a cluster has and the inventory no longer has there.
    left_in_clusters: t.Sequence[str] = ()
    # Whether an application that goes on has fewer services or data than its old release.
    is_narrowed: bool = False
    # By host, the lists that it has to get: the data without an owner, and the clusters before and after the rollout.
    former: t.Mapping[str, object] = dataclasses.field(default_factory=dict)
    clusters_before: t.Mapping[str, object] = dataclasses.field(default_factory=dict)
    clusters_after: t.Mapping[str, object] = dataclasses.field(default_factory=dict)

    @property
    def empty(self) -> list[str]:
        """Returns the hosts on which nothing of the platform runs."""
        return [host for host, names in self.members.items() if not names]

    def has_member(self, tier: str) -> bool:
        return any(tier in names for names in self.members.values())

    def unstarted(self, tiers: Tiers) -> list[str]:
        """Returns the applications on hosts of which it is known that they have no member."""
        own = [name for name, entry in tiers.items() if entry["role"] == ROLE and not self.has_member(name)]
        return [name for name in own if self.members.keys() >= set(tiers[name]["hosts"])]
