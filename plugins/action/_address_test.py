# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import typing as t

from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import new_address


class ActionModule(ActionBase):
    """Runs the module of the same name on the edge hosts that are about to share a new virtual address."""

    TRANSFERS_FILES = False
    _supports_check_mode = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        variables = task_vars or {}
        result = super().run(tmp, task_vars)
        host, checked = variables["inventory_hostname"], variables["validate_checked"]
        answers = {name: variables["hostvars"][name].get("validate_asked", {}) for name in checked["hosts"]}
        peer = new_address.peer_of(host, checked, answers)
        if not peer:
            return {**result, "skipped": True, "msg": "The host will share no new virtual address."}
        value, virtual = Inventory(variables, self._templar).value, checked["hosts"][host]["edge"]["vip"]
        options = {
            "virtual": virtual,
            "own": checked["hosts"][host]["address"],
            "peer": checked["hosts"][peer]["address"],
            "port": new_address.ssh_port(checked["hosts"][peer]),
            "interface": value("edge_interface", ""),
        }
        answer = self._execute_module("novacorrente.platform._address_test", options, task_vars=variables)
        return {**result, **answer, "findings": new_address.findings_of(host, virtual, answer.get("outcome", ""))}
