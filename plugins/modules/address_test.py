#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: address_test
short_description: Try whether the network lets a host hold the virtual address
version_added: 0.6.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Adds the address to the host for a moment, and connects from it to another host. Run it on one host at a time.
  - The action takes the options from the results of validation. It skips a host that will share no new address.
  - Private to this collection.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: none
    description: The task is skipped.
  idempotent:
    support: full
    description: It removes the address again. If it is killed, the kernel does that after 10 s.
options:
  virtual:
    description: The virtual address.
    type: str
    required: true
  own:
    description: The host's own address.
    type: str
    required: true
  peer:
    description: The address of another host.
    type: str
    required: true
  port:
    description: A TCP port on which O(peer) answers.
    type: int
    required: true
  interface:
    description: The interface that gets the address. Empty means the one that has O(own).
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Try the virtual address
  novacorrente.platform.address_test:
  throttle: 1
"""

RETURN = r"""
outcome:
  description: V(held), V(in use) by another machine, V(not delivered) by the network, or V(not tried).
  returned: unless the host is skipped
  type: str
findings:
  description: What has failed, in the form of M(novacorrente.platform.validate).
  returned: unless the host is skipped
  type: list
  elements: dict
"""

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
