#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: packages
short_description: Install packages, or begin to install them in the background
version_added: 0.5.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the collection's roles, and may change.
  - It waits for packages that are being installed in the background. M(ansible.builtin.apt) installs the others.
attributes:
  check_mode:
    support: full
    description: Nothing is begun in the background.
  diff_mode:
    support: full
    description: That of M(ansible.builtin.apt).
options:
  names:
    description: Packages that are installed when the task ends, without those that they recommend.
    type: list
    elements: str
    required: true
  cache_valid_time:
    description: Seconds after which the package lists are fetched again.
    type: int
    default: 86400
  background:
    description: Begin to install O(names), and do not wait for it. A failure is not reported.
    type: bool
    default: false
  idle:
    description: With O(background), the units of each package that its installation must neither enable nor start.
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Install the registry
  novacorrente.platform.packages:
    names: [docker-registry]
"""

RETURN = r"""
missing:
  description: The packages of O(names) that the host lacked. Without O(background), M(ansible.builtin.apt) got them.
  returned: success
  type: list
  elements: str
ansible_facts:
  description: C(platform_packages) lists what was begun in the background and is installed. Later tasks skip those.
  returned: without O(background)
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.maintenance import are_lists_older
from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import Installation, missing


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "required": True},
            "cache_valid_time": {"type": "int", "default": 86400},
            "background": {"type": "bool", "default": False},
            "idle": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    installation, names = Installation(), module.params["names"]
    try:
        if module.params["background"]:
            idle, updates = module.params["idle"], are_lists_older(module.params["cache_valid_time"])
            begun = missing(names) if module.check_mode else installation.begin(names, idle, updates)
            module.exit_json(changed=bool(begun), missing=begun)
        facts = {"platform_packages": installation.wait()}
        module.exit_json(changed=False, missing=missing(names), ansible_facts=facts)
    except OSError as error:
        module.fail_json(msg=f"packages: {error}")


if __name__ == "__main__":
    main()
