# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.inventory import Stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.action import Result, RolloutAction
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences.restore import refusal


class ActionModule(RolloutAction):
    def do_confirm(self) -> Result:
        refused = refusal(Stores(self.inputs.raw, self.inputs.templar), self.variables["platform_name"])
        return {"failed": True, "msg": refused} if refused else {}
