# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves or builds the images that an inventory needs, and writes their digests to its lock file."""

from __future__ import annotations

import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.novacorrente.platform.plugins.module_utils._images.building import WARNING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.places import LOCK_FILE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.builders import NeedsDocker
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import lock_images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.written_files import note_written
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import refuse_placeholders

ARGUMENTS = {
    "inventory": {"type": "path", "required": True},
    "sources": {"type": "dict", "default": {}},
    "registry": {"type": "str", "default": ""},
    "push_to": {"type": "str", "default": ""},
    "architecture": {"type": "str", "choices": ["amd64", "arm64"], "default": "amd64"},
    "update": {"type": "raw", "default": []},
    "application": {"type": "str", "default": ""},
    "build_on": {"type": "str", "default": "auto"},
    "build_memory": {"type": "str", "default": ""},
}


def show(work: str, line: str) -> None:
    if not line:
        Display().display(work)
    elif line.startswith(WARNING):
        Display().warning(line.removeprefix(WARNING))


class ActionModule(ActionBase):
    """Writes the lock file of an inventory on the controller."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(argument_spec=ARGUMENTS)[1])
        if refused := refuse_placeholders(task_vars or {}, "ansible_host"):
            return {**result, **refused}
        try:
            locked = lock_images(Inventory(task_vars or {}, self._templar), args, self._task.check_mode, show)
        except NeedsDocker as error:
            return {**result, "failed": True, "msg": str(error), "needs_docker": error.host}
        except (ImageError, OSError) as error:
            raise AnsibleActionFail(str(error)) from None
        if locked["changed"] and not self._task.check_mode:
            note_written(os.path.join(args["inventory"], LOCK_FILE))
        return {**result, **locked}
