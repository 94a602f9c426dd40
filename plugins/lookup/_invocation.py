# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes who runs which playbook, for the audit trail. Extra variables may hold secrets, and are left out."""

from __future__ import annotations

DOCUMENTATION = "{name: _invocation, short_description: Private, description: It may change.}"

import typing as t

from ansible import context
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import person


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        given = variables or {}
        playbooks = list(context.CLIARGS.get("args") or ())
        return [
            {
                **person(),
                "playbooks": [str(given["rollout_command"])] if "rollout_command" in given else playbooks,
                "limit": context.CLIARGS.get("subset") or "",
                **{name: str(given[name]) for name in ("awx_user_name", "awx_job_id") if name in given},
            }
        ]
