#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: postgresql_image
short_description: Check that an image of PostgreSQL has the extensions that a member needs
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Fails if the image lacks one of O(extensions), or one that a database of the member uses.
  - The databases of a member that does not answer are not checked.
  - Private to the role C(postgresql), and may change.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Makes the same check.
  idempotent:
    support: full
    description: Changes nothing.
options:
  image:
    description: An image that the host has.
    type: str
    required: true
  directory:
    description: The member's directory, with its running release.
    type: path
    required: true
  address:
    description: Address and port of the member's server.
    type: str
    required: true
  extensions:
    description: Extensions that are to be created.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Check that the image has PostGIS
  novacorrente.platform.postgresql_image:
    image: "{{ platform_images.postgresql }}"
    directory: /srv/platform/postgresql
    address: 192.0.2.1:5432
    extensions: [postgis]
"""

RETURN = r"""
missing:
  description: The extensions that the image lacks.
  returned: when the image is refused
  type: list
  elements: str
used:
  description: The extensions that the member has, each with its databases.
  returned: success
  type: dict
  sample: {postgis: [shop]}
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._postgresql import image
from ..module_utils._postgresql.cluster import ClusterError


def main() -> None:
    options = {
        "image": {"type": "str", "required": True},
        "directory": {"type": "path", "required": True},
        "address": {"type": "str", "required": True},
        "extensions": {"type": "list", "elements": "str", "default": []},
    }
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    directory, wanted = module.params["directory"], module.params["extensions"]
    used = image.used_by(directory, module.params["address"])
    try:
        available = image.available_in(module.params["image"], directory) if used or wanted else set()
    except ClusterError as exc:
        module.fail_json(msg=f"The extensions of postgresql_image cannot be listed: {exc}")
    refusal = image.refusal(available, wanted, used)
    if refusal:
        module.fail_json(msg=refusal, missing=sorted({*wanted, *used} - available))
    module.exit_json(changed=False, used=used)


if __name__ == "__main__":
    main()
