# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tunnel import divert
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import silences

ARGUMENTS = {
    "url": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["made", "expired"], "default": "made"},
    "id": {"type": "str"},
    "labels": {"type": "dict"},
    "seconds": {"type": "int", "default": 900},
    "comment": {"type": "str", "default": ""},
    "created_by": {"type": "str", "default": "ansible"},
    "username": {"type": "str"},
    "password": {"type": "str", "no_log": True},
    "ca_file": {"type": "path"},
}


class ActionModule(ActionBase):
    """Asks Alertmanager in the process of the controller; no module is executed."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(
            argument_spec=ARGUMENTS, required_if=[("state", "made", ["labels"]), ("state", "expired", ["id"])], required_together=[("username", "password")]
        )
        if self._task.check_mode:
            return {**result, "changed": True, "id": ""}
        divert(Inventory(task_vars or {}, self._templar).value("__platform_tunnel", ""))
        return {**result, **silences.ask(args)}
