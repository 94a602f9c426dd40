#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: former_address
short_description: Clear the members of a host whose address has changed
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Removes the containers of all members, and forgets their last known good releases. The data stay.
  - It does nothing unless the host has O(address), and no longer has the one that it was configured with.
  - Private to this collection.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: none
    description: The task is skipped.
  idempotent:
    support: full
    description: It does nothing once the role host has run.
options:
  address:
    description: The host's C(platform_address).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Clear the members
  novacorrente.platform.former_address:
    address: 203.0.113.6
"""

RETURN = r"""
tiers:
  description: The tiers whose members were cleared.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.files import text_of
from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._host import address
from ansible_collections.novacorrente.platform.plugins.module_utils._host.facts import parse_local_addresses


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "address": {"type": "str", "required": True},
        },
    )
    root, tiers = module.params["root"], []
    present = parse_local_addresses(text_of("/proc/net/fib_trie"), "")
    try:
        if address.lost(address.recorded(), module.params["address"], present):
            Journal(root).claim()
            tiers = address.clear_members(root)
    except (TreeError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(tiers), tiers=tiers)


if __name__ == "__main__":
    main()
