# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers what the platform backs up, what a restore would do, and how applications are stopped for one.

Without a term it returns the tiers that have a backup driver. It needs the defaults of the role platform.
"""

from __future__ import annotations

DOCUMENTATION = "{name: _backups, short_description: Private, description: It may change.}"

import time
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import holds as hold
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.inventory import Stores


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        known = variables or {}
        inventory, host = Stores(known, self._templar), known.get("inventory_hostname", "")
        tiers, apps = list(kwargs.get("tiers", ())), list(kwargs.get("apps", ()))
        match terms:
            case []:
                return [inventory.backups]
            case ["options"]:
                options = inventory.options
                return [{"tiers": options.tiers, "time": options.time_arguments, "arguments": options.arguments}]
            case ["restore"]:
                return [inventory.plan(tiers, kwargs.get("only") or "")]
            case ["recovery"]:
                return [stores.recovery(inventory.backups, kwargs["running"], kwargs["before"], tiers, time.time())]
            case ["users"]:
                return [inventory.users(hold.not_whole(tiers, {}), "")]
            case ["closing"]:
                root = t.cast(t.Any, self._templar).template(known["platform_root"])
                return [hold.closing(inventory.catalog, host, root, apps)]
            case ["stop order"]:
                return [hold.stop_order(inventory.catalog, apps)]
            case ["stopping"]:
                return [hold.stopping(inventory.catalog, host, apps)]
            case ["in clusters"]:
                return [hold.in_clusters(inventory.catalog, host, apps)]
        raise AnsibleError(f"The lookup _backups has no question {terms!r}.")
