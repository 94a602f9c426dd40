#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the platform's containers, units and firewall rules from a host, or deletes what it has stored.

Docker, other containers, the accounts and the settings of SSH stay.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _removal, short_description: Private, description: It may change.}"

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._host import belongings, removal


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "what": {"type": "str", "choices": ["timers", "services", "data"], "required": True},
            "tiers": {"type": "list", "elements": "str", "default": []},
        },
    )
    root = module.params["root"]
    try:
        if module.params["what"] == "data":
            changed, left = removal.remove_data(root, module.params["tiers"])
            left += belongings.namesakes(removal.SYSTEM)
        elif module.params["what"] == "timers":
            changed, left = removal.stop_timers(), []
        else:
            changed, left = removal.remove_services(root), []
    except (TreeError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=changed, left=left)


if __name__ == "__main__":
    main()
