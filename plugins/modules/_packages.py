#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Begins to install packages in the background, or waits for them. Its action has apt install the others."""

from __future__ import annotations

DOCUMENTATION = "{module: _packages, short_description: Private, description: It may change.}"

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
