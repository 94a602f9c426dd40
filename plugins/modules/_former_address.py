#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the containers and last known good releases of a host whose address has changed. The data stay."""

from __future__ import annotations

DOCUMENTATION = "{module: _former_address, short_description: Private, description: It may change.}"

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
