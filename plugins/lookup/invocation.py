# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: invocation
short_description: Who runs which playbook
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Describes this run for the audit trail. Extra variables are left out, as they may hold secrets.
"""

EXAMPLES = r"""
- name: Show who is running this
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.invocation').user }}"
"""

RETURN = r"""
_list:
  description: One dictionary with C(user), C(controller), C(playbooks) and C(limit), and in a job of AWX also C(awx_user_name) and C(awx_job_id).
  type: list
  elements: dict
"""

import typing as t

from ansible import context
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import person


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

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
