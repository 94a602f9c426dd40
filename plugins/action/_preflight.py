# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time
import typing as t

from ansible.errors import AnsibleConnectionFailure, AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_clock
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import placeholders, root_login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import check_preflight_result, wanted_of

# What the connection says of a host that lets its user in, and then takes too long to make him root.
OVERLOADED = "waiting for privilege escalation"
# Seconds for which such a host is asked again: after a power cut all that runs there starts at once.
WAIT_TIMEOUT = 60


class ActionModule(ActionBase):
    """Runs the module of the same name, compares the clocks, and turns a host that does not answer into a finding."""

    TRANSFERS_FILES = False
    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        args = dict(self._task.args)
        if from_inventory := args.pop("from_inventory", False):
            findings_so_far = task_vars["validate_checked"].get("findings", ())
            if any(each["code"] == placeholders.CODE and not each["accepted_risk"] for each in findings_so_far):
                return {**result, "skipped": True, "msg": "The inventory still has placeholders."}
            args = wanted_of(task_vars, Inventory(task_vars, self._templar).value) | args
        host = str(task_vars.get("inventory_hostname", ""))
        connection = dict(args.get("connection") or {})
        may_be_root = from_inventory and "address" in args and root_login.stated_login(connection) in ("", "root")
        tolerance = number(args.get("clock_tolerance"), 5)
        wait_timeout = time.monotonic() + WAIT_TIMEOUT
        while True:
            before = time.time()
            answer = self._ask(args, task_vars)
            if OVERLOADED not in str(answer.get("msg")) or time.monotonic() > wait_timeout:
                break
        after = time.time()
        if may_be_root and "rollout_only" not in task_vars and not answer.get("unreachable"):
            result["is_root_login"] = root_login.logs_in_as_root(self)
            # A new server may lack sudo and Python. The advice for root installs both.
            if result["is_root_login"] and "findings" not in answer:
                return {**result, "changed": False, "findings": []}
        if "findings" in answer:
            answer["findings"] += check_clock(float(answer["time"]), before, after, tolerance)
            result.update(answer)
            return result
        findings = Findings()
        check_preflight_result(findings, host, connection, answer)
        result.update(changed=False, findings=[finding.as_dict() for finding in findings.sorted()], msg=str(answer.get("msg", "")))
        return result

    def _ask(self, args: dict[str, t.Any], task_vars: dict[str, t.Any]) -> dict[str, t.Any]:
        try:
            return dict(self._execute_module(module_name="novacorrente.platform._preflight", module_args=args, task_vars=task_vars))
        except AnsibleConnectionFailure as error:
            return {"unreachable": True, "msg": str(error)}
        except AnsibleError as error:
            # A connection plugin raises this where sudo wants a password that it has not got.
            return {"failed": True, "msg": str(error)}
