# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Issues a host's certificates that are due. It runs on the controller, and executes no module."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CertificateError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.leaves import ARGUMENTS, Leaves


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        leaves = Leaves(args, (task_vars or {}).get("inventory_hostname") or "localhost", self._task.check_mode)
        try:
            return {**result, **leaves.issue_due()}
        except CertificateError as error:
            raise AnsibleActionFail(f"leaf_certificates: {error}") from error
        finally:
            for warning in leaves.warnings:
                Display().warning(warning)
