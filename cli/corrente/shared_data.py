# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications go back in time together, as the inventory and the backup host know it."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.module_utils._base.moments import Stores
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.records import VOLUMES, Data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import inventory as backups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import sharing
from corrente.inventory import Inventory


def groups_of(inventory: Inventory, stores: Stores) -> dict[str, sharing.Group]:
    """Returns the group of each application with data. The backups know the volumes that only an image declares."""
    view = inventory.view()
    applications, known = Applications(view.variables, view.templar), backups.Stores(view.variables, view.templar)
    derived = [name for name, backup in known.backups.items() if backup["follows"]]
    data = {}
    for name, stored_as in applications.data_names.items():
        data[name] = [item for item in applications.wanted(name, None)["data"] if item["tier"] not in derived]
        for volume in stores.get(VOLUMES, {}).get("names") or ():
            if volume.partition("/")[0] == stored_as:
                data[name].append(Data(tier=VOLUMES, name=volume, what="", keep="", options={}))
    return sharing.groups(applications.catalog, data)


def distinct(groups: dict[str, sharing.Group]) -> list[sharing.Group]:
    return list({tuple(group["apps"]): group for group in groups.values()}.values())
