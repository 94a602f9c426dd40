# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.release_files import mode_of, rendered
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import read_extra, read_variable, role_path, role_variables


class ActionModule(ActionBase):
    """Renders templates/release and templates/live of the role and hands both to the module in one execution."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        args = dict(self._task.args)
        if args.get("state", "staged") == "staged":
            extra = [{**item, "path": f"release/{item['path']}"} for item in args.pop("extra_files", None) or []]
            more = read_extra(extra, mode_of)
            more += read_variable(self._templar, args.pop("files_from", None), task_vars, mode_of)
            args.update(rendered(self._loader, self._templar, role_path(self), role_variables(self, task_vars), more))
        result.update(self._execute_module(module_name="novacorrente.platform.release", module_args=args, task_vars=task_vars))
        return result
