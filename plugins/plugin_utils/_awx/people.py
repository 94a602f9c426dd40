# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The users of AWX, a team for each of the platform's roles, and what each team may do. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.settings import Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.people import ADMIN, DEPLOYER, VIEWER, people_accounts

# Each may do what those before it may.
ROLES = (VIEWER, DEPLOYER, ADMIN)


def people_objects(settings: Values, jobs: t.Mapping[str, str], workflows: t.Sequence[str]) -> dict[str, list[t.Any]]:
    """``jobs`` has the lowest role that may launch each job template, by the template's name."""
    users = people_accounts({"people": settings["awx_people"], "passwords": settings["awx_people_passwords"], "former": []}, "awx")["present"]
    teams = {role: f"{settings['awx_name']} {role}s" for role in ROLES}
    taken, given = [], []
    for rank, (role, team) in enumerate(teams.items()):
        members, others = ([user["name"] for user in users if (user["role"] == role) is inside] for inside in (True, False))
        taken += [{"role": "member", "target_teams": [team], "users": others, "state": "absent"}] * bool(others)
        given += [{"role": "member", "target_teams": [team], "users": members}] * bool(members)
        allowed = [name for name, lowest in jobs.items() if ROLES.index(lowest) <= rank]
        permissions = [("read", jobs, workflows), ("execute", allowed, workflows if rank else ()), ("approval", (), workflows if rank else ())]
        given += [{"role": kind, "teams": [team], "job_templates": list(some), "workflows": list(flows)} for kind, some, flows in permissions if some or flows]
    return {"users": users, "teams": list(teams.values()), "grants": [*taken, *given]}
