#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: cleanup
short_description: Remove the images that no release needs
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Removes them from the host's engine and registry, and sets some disk space aside for a rollback.
  - Deletes the files that applications wrote outside their volumes, once the time for which they are kept has passed.
  - On a platform with several registries, it then starts the copy of images between them.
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
    description: A second run removes nothing.
options:
  tiers:
    description:
      - By tier, the images of its kept releases on all hosts, or null for those of the last call.
      - The registry is cleaned only if those of all tiers are known.
    type: dict
    required: true
  wanted:
    description: The images that the inventory names. They stay.
    type: list
    elements: str
    default: []
  spared:
    description: Names of images of which all versions stay, also in later calls.
    type: list
    elements: str
    default: []
  registry:
    description: Whether to clean the registry on this host.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Remove unused images
  novacorrente.platform.cleanup:
    tiers: {web: null}
"""

RETURN = r"""
removed:
  description: The images that were removed.
  returned: success
  type: list
  elements: str
"""

import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._host import cleaning, disks
from ansible_collections.novacorrente.platform.plugins.module_utils._images import standby
from ansible_collections.novacorrente.platform.plugins.module_utils._release import kept_files


def main() -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            "root": {"type": "path", "default": "/srv/platform"},
            "tiers": {"type": "dict", "required": True},
            "wanted": names,
            "spared": names,
            "registry": {"type": "bool", "default": False},
        },
    )
    params, root, removed = module.params, module.params["root"], []
    try:
        disks.use_reserves(root)
        Journal(root).claim()
        kept_files.expire(root, time.time())
        needs = cleaning.updated_needs(root, params["tiers"], params["spared"])
        kept = [*params["wanted"], *cleaning.kept_here(root)]
        kept += [image for images in needs["tiers"].values() for image in images or ()]
        if params["registry"] and None not in needs["tiers"].values():
            removed += cleaning.clean_registry(kept, needs["spared"])
        standby.after_cleanup(removed, kept)
        removed += cleaning.clean_engine(kept, needs["spared"])
        disks.keep_reserves(root)
    except OSError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(removed), removed=removed)


if __name__ == "__main__":
    main()
