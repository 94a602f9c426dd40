#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries whether the network lets a host hold the virtual address.

It adds the address for a moment, and connects from it to another host. Run it on one host at a time.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _address_test, short_description: Private, description: It may change.}"

import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.address_test import attempt


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "virtual": {"type": "str", "required": True},
            "own": {"type": "str", "required": True},
            "peer": {"type": "str", "required": True},
            "port": {"type": "int", "required": True},
            "interface": {"type": "str", "default": ""},
        }
    )
    module.exit_json(changed=False, outcome=attempt(**module.params))


if __name__ == "__main__":
    main()
