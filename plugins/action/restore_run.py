# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action: the steps of restore.yml. None fails once the lock is taken, so that the playbook can release it."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.data_action import DataAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Driver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.restore import Restore, refusal


class ActionModule(DataAction):
    def do_confirm(self) -> Result:
        refused = refusal(self.stores, self.variables["platform_name"])
        return {"failed": True, "msg": refused} if refused else {}

    def do_restore(self) -> Result:
        def restore(driver: Driver) -> Restore:
            home = str(self.variables["backup_home"])
            sharing = self.inputs.deployed.sharing() if self.stores.options.app else {}
            return Restore(driver.engine, self.stores, self.backup_host, driver.site.checks, home=home, sharing=sharing)

        return self.conduct(restore)
