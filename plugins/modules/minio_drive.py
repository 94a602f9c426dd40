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
  - With O(cluster), it checks instead that this host's drives have room for their part of the objects.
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
  buckets:
    description: The buckets that a restore of the backup brings back.
    type: list
    elements: str
  moment:
    description: The time of the backup, in seconds since the epoch. Without it, newer objects are accepted.
    type: float
  cluster:
    description: The cluster that is to take the objects.
    type: dict
    suboptions:
      size:
        description: Bytes of all objects.
        type: int
        required: true
      nodes:
        description: The number of nodes.
        type: int
        required: true
      drives:
        description: The directories of each node's drives.
        type: list
        elements: path
        required: true
      parity:
        description: As C(minio_parity).
        type: str
        default: ""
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

from ..module_utils._minio.drive import lack_of_room, objects_on, problems, share_of_a_drive


def findings(params: t.Mapping[str, t.Any]) -> list[str]:
    if not (cluster := params["cluster"]):
        return problems(objects_on(params["path"]), set(params["buckets"]), params["moment"])
    parity = cluster["parity"].rpartition(":")[2]
    drives = cluster["nodes"] * len(cluster["drives"])
    return lack_of_room(cluster["drives"], share_of_a_drive(cluster["size"], drives, int(parity) if parity else None))


def main() -> t.NoReturn:
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path"},
            "buckets": {"type": "list", "elements": "str"},
            "moment": {"type": "float"},
            "cluster": {
                "type": "dict",
                "options": {
                    "size": {"type": "int", "required": True},
                    "nodes": {"type": "int", "required": True},
                    "drives": {"type": "list", "elements": "path", "required": True},
                    "parity": {"type": "str", "default": ""},
                },
            },
        },
        required_one_of=[("path", "cluster")],
        required_by={"path": "buckets"},
        supports_check_mode=True,
    )
    try:
        found = findings(module.params)
    except OSError as exc:
        module.fail_json(msg=f"The drive {module.params['path'] or exc.filename} cannot be read: {exc}.")
    if found:
        module.fail_json(msg=" ".join(found))
    module.exit_json(changed=False)


if __name__ == "__main__":
    main()
