#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: release_images
short_description: List the images of the releases on a host
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads the records of the releases. The engine is not asked, so a job that does not run at the moment is included.
extends_documentation_fragment:
  - novacorrente.platform.attributes
  - novacorrente.platform.root
attributes:
  check_mode:
    support: full
    description: It only reads.
  idempotent:
    support: full
    description: It only reads.
"""

EXAMPLES = r"""
- name: List the images
  novacorrente.platform.release_images:
  become: true
"""

RETURN = r"""
current:
  description: References of the images of the current releases, and of services that run a program from one.
  returned: always
  type: list
  elements: str
known:
  description: Those, and the images of the last known good releases.
  returned: always
  type: list
  elements: str
"""


from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._release.listed_images import images_below


def main() -> None:
    module = AnsibleModule(argument_spec={"root": {"type": "path", "default": "/srv/platform"}}, supports_check_mode=True)
    current, good = images_below(module.params["root"])
    module.exit_json(changed=False, current=sorted(current), known=sorted(current | good))


if __name__ == "__main__":
    main()
