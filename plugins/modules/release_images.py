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

import glob
import os

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

# The images from which services have their programs, see start_from_image.sh of the role logsearch.
SERVICES = "/opt/platform-*/current/.image"


def main() -> None:
    module = AnsibleModule(argument_spec={"root": {"type": "path", "default": "/srv/platform"}}, supports_check_mode=True)
    root = module.params["root"]
    current: set[str] = set()
    good: set[str] = set()
    for tier in os.listdir(root) if os.path.isdir(root) else []:
        if os.path.islink(os.path.join(root, tier, "current")):
            releases = Releases(root, tier)
            current.update(releases.recorded(releases.here().release).get("images", []))
            good.update(image for entry in releases.known_good() for image in releases.recorded(entry["release"]).get("images", []))
    for path in glob.glob(SERVICES):
        current.add((read_file(path) or b"").decode())
    module.exit_json(changed=False, current=sorted(current), known=sorted(current | good))


if __name__ == "__main__":
    main()
