# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import typing as t

from ansible import constants as C
from ansible import context
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.inert import inert
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import run_result, short_output
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import ERROR
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.notices import remember
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import (
    for_scripts,
    summary,
    warning_line,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.run import Validation


def is_asked_for() -> bool:
    """Whether validation is the whole run, as with `corrente doctor`."""
    return "novacorrente.platform.validate" in context.CLIARGS.get("args", ())


def only_checks(task_vars: dict[str, t.Any]) -> bool:
    """Whether no secret and no image is needed after this validation, or they are created first."""
    playbooks = {os.path.realpath(name) for name in context.CLIARGS.get("args", ())}
    own = os.path.realpath(os.path.join(ROLES, "..", "playbooks", "validate.yml"))
    return is_asked_for() or playbooks == {own} or bool(task_vars.get("__validate_before_secrets"))


def not_yet_shown(lines: list[str]) -> list[str]:
    """Notes them as shown. A run may validate several times, as a recovery does."""
    shown = run.recall("warnings") or []
    new = [line for line in lines if line not in shown]
    run.note("warnings", [*shown, *new])
    return new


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
        elif not args["fail"] and (checked := run.recall("checked")):
            # site.yml has just checked the inventory, and has found that it cannot deploy in a single task.
            run.note("checked", None)
            result.update(checked)
        else:
            result.update(validation.of_inventory(args["tiers"], args["online"]))
        final, text = validation.findings, result["report"]
        errors, warnings = result["error_count"], result["warning_count"]
        if args["fail"]:
            run_result.note(findings=for_scripts(result["findings"]))
            if errors or is_asked_for() or not short_output.is_on():
                colour = "COLOR_ERROR" if errors else "COLOR_WARN" if warnings else "COLOR_OK"
                if not errors and not not_yet_shown([text]):
                    text = text.partition("\n")[0]
                self._display.display(f"\n{text}\n", color=C.config.get_config_value(colour))
            elif lines := not_yet_shown([warning_line(finding) for finding in final if not finding.accepted_risk]):
                self._display.display(inert("\n".join(lines)), color=C.config.get_config_value("COLOR_WARN"))
            if errors:
                codes = ", ".join(dict.fromkeys(finding.code for finding in final if finding.level == ERROR))
                result.update(failed=True, msg=f"{summary(final)}, listed above; nothing has been changed: {codes}")
                if not self._task.register:
                    # What nobody asked for as data would push the report off the screen.
                    for name in ("findings", "hosts", "stoppable", "inputs", "applications", "report"):
                        result.pop(name)
            elif not self._task.check_mode:
                remember(final, task_vars.get("inventory_dir") or "")
        return result
