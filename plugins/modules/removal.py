#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: removal
short_description: Take the platform off a host
version_added: 0.5.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Removes the platform's containers, units, timers and firewall rules, or deletes what it has stored.
  - Docker, other people's containers, the accounts and the settings of SSH stay.
  - Private to this collection. C(remove.yml) stops the members in their order first.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: none
    description: The task is skipped.
  idempotent:
    support: full
    description: It removes what is left, so a run that was interrupted can be repeated.
options:
  what:
    description: V(timers) only stops them. V(data) is refused as long as the services are installed.
    type: str
    choices: [timers, services, data]
    required: true
  tiers:
    description: The tiers whose directories below O(root) are deleted, besides those that have had a release.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Remove the containers, units and firewall rules
  novacorrente.platform.removal:
    what: services
"""

RETURN = r"""
left:
  description: What was not deleted below O(root), and the data directories outside it.
  returned: success
  type: list
  elements: str
"""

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
