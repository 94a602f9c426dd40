# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the recovery point that an application's data return to."""

from __future__ import annotations

import json
import pathlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import playbook, sequences
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run import record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.with_data import Refusal


class ActionModule(RolloutAction):
    def do_choose(self, file: str) -> Result:
        """Returns where a rollback with data leads, or the `refusal`, and writes it to ``file``."""
        with playbook.driver_in(self, record.read()) as driver:
            try:
                found: Result = dict(driver.drive(sequences.data_rollback_of(driver.site, driver.engine).choose()))
            except Refusal as cause:
                found = {"refusal": f"Nothing was changed. {cause}"}
            driver.show_warnings()
        if file:
            pathlib.Path(file).expanduser().write_text(json.dumps(found), encoding="utf-8")
        return found
