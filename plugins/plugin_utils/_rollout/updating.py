# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a rollout may do for playbooks/update.yml, which nobody watches. Pure."""

from __future__ import annotations

import typing as t

from ...module_utils._release.model import RELOAD
from .model import Plan
from .state import EXPANSION, UNCLEAR, Run


def outages_of(plan: Plan, accepted: t.Container[str]) -> list[str]:
    return [tier for tier, planned in plan["tiers"].items() if planned["unavailable"] and tier not in accepted]


def other_changes(plan: Plan, apps: t.Collection[str]) -> list[str]:
    """``apps`` is empty for an image of the platform, which any tier may have."""
    found = []
    for tier, planned in plan["tiers"].items():
        restarts = any(planned["members"][host]["state"] != RELOAD for host in planned["roll"])
        if planned["new"] or (apps and restarts and tier not in apps):
            found.append(tier)
    return found


def outage_text(tiers: t.Iterable[str]) -> str:
    return f"it would interrupt {', '.join(tiers)}, which platform_update_outages does not accept"


def refusals(plan: Plan, apps: t.Collection[str], accepted: t.Container[str]) -> list[str]:
    if others := other_changes(plan, apps):
        return [f"The project has changes of {', '.join(others)} that are not deployed. Deploy them before an update."]
    return [f"The update waits: {outage_text(tiers)}."] if (tiers := outages_of(plan, accepted)) else []


def has_failed(run: Run) -> bool:
    """Whether the run speaks against the image. A lost host or a refused plan does not."""
    migrations = [outcome for (subject, _host), outcome in run.outcomes.items() if subject.endswith(EXPANSION)]
    return run.rolls_back() or UNCLEAR in migrations
