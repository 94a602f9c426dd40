# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filters that plan a rollout. Each is documented in the YAML file of its name."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleFilterError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.members import collected
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan


def rollout_members(tiers: t.Any, groups: t.Any, hostvars: t.Any, acts_on: t.Any = None) -> dict[str, t.Any]:
    catalog = {tier: {"hosts": groups.get(tier) or (), "prefix": tier} for tier in tiers}
    return collected(catalog, hostvars, acts_on)


def rollout_plan(
    members: t.Any,
    gates: t.Any,
    zones: t.Any = None,
    leaders: t.Any = None,
    policy: str = "strict",
    dry: bool = False,
    apart: bool = False,
) -> t.Mapping[str, t.Any]:
    descriptors = {source.name: complete(source.descriptor) for source in own_sources()}
    try:
        return plan(descriptors, members, gates, zones or {}, leaders or {}, policy or "strict", dry, apart)
    except ValueError as exc:
        raise AnsibleFilterError(f"rollout_plan: {exc}") from exc


class FilterModule:
    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {
            "rollout_members": rollout_members,
            "rollout_plan": rollout_plan,
        }
