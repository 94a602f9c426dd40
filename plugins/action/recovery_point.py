# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action: the steps of rollback_with_data.yml. None fails, so that the playbook can release the lock."""

from __future__ import annotations

import json
import pathlib

from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.data_action import DataAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.data_rollback import DataRollback
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.with_data import Refusal


class ActionModule(DataAction):
    def rollback(self, driver: Driver) -> DataRollback:
        return DataRollback(
            driver.engine,
            self.stores,
            self.backup_host,
            driver.site.checks,
            app=str(self.variables.get("rollback_app") or ""),
            point=str(self.variables.get("rollback_point") or ""),
            sharing=self.inputs.deployed.sharing(),
        )

    def do_choose(self, file: str) -> Result:
        """Returns the Choice, or the `refusal`, and writes it to ``file``."""
        with self.driver() as driver:
            try:
                found: Result = dict(driver.drive(self.rollback(driver).choose()))
            except Refusal as cause:
                found = {"refusal": f"Nothing was changed. {cause}"}
        if file:
            pathlib.Path(file).expanduser().write_text(json.dumps(found), encoding="utf-8")
        return found

    def do_roll_back(self) -> Result:
        return self.conduct(self.rollback)
