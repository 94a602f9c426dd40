# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a vault, or converts one to the other form. It keeps the values, and loses the comments."""

from __future__ import annotations

import os
import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files

ARGUMENTS = {
    "path": {"type": "path", "required": True},
    "password_file": {"type": "path", "required": True},
    "names": {"type": "list", "elements": "str", "default": []},
    "restored": {"type": "dict", "default": {}, "no_log": True},
    "singly": {"type": "bool", "default": False},
}


class ActionModule(ActionBase):
    """Writes a vault on the controller."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(argument_spec=ARGUMENTS)[1])
        path = os.path.abspath(args["path"])
        if os.path.exists(path):
            # What a file leaves out may be in another one.
            values = files.VaultFile(path, self._loader).read()
        else:
            values = {name: files.random_secret() for name in args["names"]} | args["restored"]
        password = self._loader.get_text_file_contents(args["password_file"]).strip().encode()
        if not self._task.check_mode:
            os.makedirs(os.path.dirname(path), exist_ok=True)
            files.replace(path, files.vault_of(values, password, args["singly"]))
        return {**result, "changed": True, "names": list(values)}
