# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import functools
import os
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import digest_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import host_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import role_path, role_variables


class ActionModule(ActionBase):
    """Renders the role's tree on the controller and hands it to the module of the same name in one execution."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        _unused, valid = self.validate_argument_spec(argument_spec=host_files.ARGUMENTS)
        typed = functools.cache(lambda: role_variables(self, task_vars))
        renderer = host_files.Renderer(role_path(self), self._loader, self._templar, task_vars, typed)
        args = renderer.call(self._task.args, valid, functools.partial(self._is_intact, task_vars=task_vars))
        if not args:
            return {**result, "changed": False, "changed_paths": [], "reactions": [], "diff": []}
        return {**result, **self._execute_module("novacorrente.platform.files", args, task_vars=task_vars)}

    def _is_intact(self, name: str, request: str, task_vars: dict[str, t.Any]) -> bool:
        """Whether the inspection has found this very tree on the host. That holds for the first task of a run that writes the tree."""
        inspected = task_vars.get("validate_asked") or {}
        if self._task.delegate_to or "trees" not in inspected or not boolean(self._templar.template(task_vars.get("platform_fast_path", True)), strict=False):
            return False
        marker = os.path.join(run_directory(), digest_of([task_vars["inventory_hostname"], name, inspected["time"]]))
        if os.path.exists(marker):
            return False
        os.mkdir(marker)
        return bool(inspected["trees"].get(name) == request)
