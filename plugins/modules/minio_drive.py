#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: minio_drive
short_description: Check that a backup has all objects of a single MinIO node
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads the node's drive, and fails if it has an object that the backup cannot have. The node may be stopped.
  - Private to this collection, for the playbook C(minio_grow).
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Nothing is changed, in check mode too.
  idempotent:
    support: full
    description: Nothing is changed.
options:
  path:
    description: The drive's directory.
    type: path
    required: true
  buckets:
    description: The buckets that a restore of the backup brings back.
    type: list
    elements: str
    required: true
  moment:
    description: The time of the backup, in seconds since the epoch. Without it, newer objects are accepted.
    type: float
"""

EXAMPLES = r"""
- name: Check that the backup has all objects
  novacorrente.platform.minio_drive:
    path: /srv/platform/minio/data
    buckets: [uploads]
    moment: 1798761600
"""

RETURN = r"""
msg:
  description: An object for each bucket and cause, and what to do about it.
  returned: failure
  type: str
  sample: "'uploads/a' was written after the last backup. Stop the clients of S3 that are not in platform_apps."
"""

import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._minio.drive import objects_on, problems


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "buckets": {"type": "list", "elements": "str", "required": True},
            "moment": {"type": "float"},
        },
        supports_check_mode=True,
    )
    try:
        found = problems(objects_on(module.params["path"]), set(module.params["buckets"]), module.params["moment"])
    except OSError as exc:
        module.fail_json(msg=f"The drive {module.params['path']} cannot be read: {exc}.")
    if found:
        module.fail_json(msg=" ".join(found))
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
