# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks an inventory on the controller, and reports all findings at once. --limit does not narrow it.

With `checked` and `preflight` it only adds the hosts' answers to an earlier result.
"""

from __future__ import annotations

import typing as t

from ansible import constants as C
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result, short_output
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.first_run import is_asked_for, only_checks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.notices import remember, warnings_text
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import for_scripts, refusal_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation


class ActionModule(ActionBase):
    """Checks the inventory on the controller, and gathers what the hosts said about themselves."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(
            argument_spec={
                "online": {"type": "bool", "default": True},
                "fail": {"type": "bool", "default": True},
                "tiers": {"type": "list", "elements": "str"},
                "checked": {"type": "dict"},
                "preflight": {"type": "dict"},
            },
            required_together=[("checked", "preflight")],
        )
        validation = Validation(task_vars, self._templar, self._loader, only_checks(task_vars))
        if args["checked"] is not None:
            result.update(validation.with_hosts(args["checked"], args["preflight"]))
        else:
            result.update(validation.of_inventory(args["tiers"], args["online"]))
        final, inventory = validation.findings, task_vars.get("inventory_dir") or ""
        errors, warnings = result["error_count"], result["warning_count"]
        if args["fail"]:
            run_result.note(findings=for_scripts(result["findings"]))
            text = f"\n{result['report']}\n"
            if not errors and not is_asked_for():
                text = warnings_text(final, inventory, short_output.is_on(), every_host=result["hosts"])
            if text:
                colour = "COLOR_ERROR" if errors else "COLOR_WARN" if warnings else "COLOR_OK"
                self._display.display(text, color=C.config.get_config_value(colour))
            if errors:
                result.update(failed=True, msg=refusal_of(result))
                if not self._task.register:
                    # What nobody asked for as data would push the report off the screen.
                    for name in ("findings", "hosts", "stoppable", "inputs", "applications", "report"):
                        result.pop(name)
            elif not self._task.check_mode:
                remember(final, inventory)
        return result
