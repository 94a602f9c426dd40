# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shlex
import typing as t

from ansible.plugins.action import ActionBase

ARGUMENTS = {"argv": {"type": "list", "elements": "str", "required": True}, "stdin": {"type": "str", "default": ""}}


class ActionModule(ActionBase):
    """Runs a program through the connection, without the start of a module before it."""

    TRANSFERS_FILES = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = self.validate_argument_spec(argument_spec=ARGUMENTS)[1]
        if self._task.check_mode:
            return {**result, "skipped": True, "msg": "The program is not run in check mode."}
        command = f"{self._compute_environment_string()} {shlex.join(args['argv'])}"
        result.update(self._low_level_execute_command(command, in_data=f"{args['stdin']}\n".encode()), changed=True)
        if result["rc"] != 0:
            result.update(failed=True, msg=result["stderr"].strip() or f"The program has ended with {result['rc']}.")
        return result
