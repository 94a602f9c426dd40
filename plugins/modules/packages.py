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
    default: []
  cache_valid_time:
    description: Seconds after which the package lists are fetched again.
    type: int
    default: 86400
  ahead:
    description: Batches to install in the background, one after the other. The task does not wait for them.
    type: list
    elements: dict
    default: []
    suboptions:
      names:
        description: Its packages.
        type: list
        elements: str
        required: true
      idle:
        description: By package, the units that its installation must neither enable nor start.
        type: dict
        default: {}
"""

EXAMPLES = r"""
- name: Install the registry
  novacorrente.platform.packages:
    names: [docker-registry]
"""

RETURN = r"""
begun:
  description: The packages of O(ahead) that the host lacked.
  returned: success
  type: list
  elements: str
missing:
  description: The packages of O(names) that were left to M(ansible.builtin.apt).
  returned: success
  type: list
  elements: str
"""

import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import Installation


def main() -> None:
    batch = {"names": {"type": "list", "elements": "str", "required": True}, "idle": {"type": "dict", "default": {}}}
    module = AnsibleModule(
        argument_spec={
            "names": {"type": "list", "elements": "str", "default": []},
            "cache_valid_time": {"type": "int", "default": 86400},
            "ahead": {"type": "list", "elements": "dict", "default": [], "options": batch},
        },
        supports_check_mode=True,
    )
    installation = Installation()
    try:
        begun = [] if module.check_mode else installation.begin(module.params["ahead"], os.environ)
        missing = installation.wait_for(module.params["names"]) if module.params["names"] else []
    except OSError as error:
        module.fail_json(msg=f"packages: {error}")
    module.exit_json(changed=bool(begun), begun=begun, missing=missing)


if __name__ == "__main__":
    main()
