# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposes exclusions for the requests that an application accepted, and the firewall would have blocked."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.exclusions import as_yaml, proposals


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec={"logs": {"type": "list", "elements": "str", "required": True}})
        proposed = proposals("\n".join(args["logs"]).split("\n"))
        return {**result, "changed": False, "exclusions": [each.exclusion() for each in proposed], "yaml": as_yaml(proposed)}
