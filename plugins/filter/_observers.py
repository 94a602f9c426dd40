# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses a host for each cluster that asks its gate, spread so that all can be asked at the same time."""

from __future__ import annotations

DOCUMENTATION = "{name: _observers, short_description: Private, description: It may change.}"

import typing as t


def observers(hosts: t.Mapping[str, t.Mapping[str, t.Any] | None]) -> dict[str, list[str]]:
    """The tier with the fewest hosts chooses first; of its hosts it takes the one with the least to do."""
    members: dict[str, list[str]] = {}
    for host, tiers in hosts.items():
        for tier in tiers or {}:
            members.setdefault(tier, []).append(host)
    found: dict[str, list[str]] = {}
    for tier in sorted(members, key=lambda name: (len(members[name]), name)):
        host = min(members[tier], key=lambda name: len(found.get(name, ())))
        found.setdefault(host, []).append(tier)
    return found


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"_observers": observers}
