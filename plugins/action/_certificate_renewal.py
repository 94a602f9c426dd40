# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CertificateError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.renewal import Values, configure

ARGUMENTS = {
    "root": {"type": "path", "default": "/srv/platform"},
    "order": {"type": "bool", "default": False},
    "certificates": {"type": "list", "elements": "dict", "default": []},
    "ca": {"type": "dict", "default": {}},
    "lifetimes": {"type": "dict", "default": {}},
    "public": {"type": "dict", "default": {}},
}


class ActionModule(ActionBase):
    """Stores the successors of a host's certificates there, or has it order the public ones."""

    def run(self, tmp: str | None = None, task_vars: Values | None = None) -> Values:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)

        def call(arguments: Values) -> Values:
            name = "novacorrente.platform._certificate_renewal"
            return dict(self._execute_module(name, arguments, task_vars=task_vars))

        try:
            return {**result, **(call({"order": True}) if args["order"] else configure(args, call))}
        except CertificateError as error:
            raise AnsibleActionFail(f"certificate_renewal: {error}") from error
