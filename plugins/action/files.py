# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.manifests import digest_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import host_files, programs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import read_extra, read_variable, render_tree, role_path

TREE = {
    "tree": {"type": "str", "default": "files"},
    "name": {"type": "str"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str", "default": host_files.MODE},
    "modes": {"type": "dict", "default": {}},
    "extra_files": {"type": "list", "elements": "dict", "default": []},
    "files_from": {"type": "str"},
    "program": {"type": "str", "choices": list(programs.PROGRAMS)},
    "absent": {"type": "list", "elements": "str", "default": []},
    "directories": {"type": "list", "elements": "dict", "default": []},
    "validate": {"type": "dict", "default": {}},
    "reactions": {"type": "list", "elements": "dict", "default": []},
}


class ActionModule(ActionBase):
    """Renders the role's tree on the controller and hands it to the module of the same name in one execution."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        before = {"type": "list", "elements": "dict", "default": [], "options": TREE}
        _unused, valid = self.validate_argument_spec(argument_spec={**TREE, "before": before})
        own = dict(self._task.args)
        given = [*zip(own.pop("before", ()), valid["before"], strict=True), (own, valid)]
        trees = [self._render(dict(args), checked, task_vars) for args, checked in given]
        due = [tree for tree in trees if not self._is_intact(tree["name"], tree["request"], task_vars)]
        if not due:
            return {**result, "changed": False, "changed_paths": [], "reactions": [], "diff": []}
        args = {**due[-1], "before": due[:-1]}
        return {**result, **self._execute_module("novacorrente.platform.files", args, task_vars=task_vars)}

    def _render(self, args: dict[str, t.Any], valid: dict[str, t.Any], task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        """The module's options for one tree."""
        default_mode, modes = valid["mode"], valid["modes"]

        def mode_of(path: str) -> str:
            return str(modes.get(path, default_mode))

        base = os.path.join(role_path(self), "templates", args.pop("tree", "files"))
        files = programs.files_of(valid["program"]) if valid["program"] else []
        files += render_tree(self, base, task_vars, mode_of) + read_extra(valid["extra_files"], mode_of)
        files += read_variable(self, valid["files_from"], task_vars, mode_of)
        args.setdefault("name", os.path.basename(role_path(self)))
        key = str(self._templar.template(task_vars.get("platform_ca_passphrase", "")))
        return host_files.options_of(args, files, key)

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
