#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a backup has all objects on the drive of a single MinIO node, which may be stopped.

With `cluster` it checks instead that this host's drives have room for their part of the objects.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _minio_drive, short_description: Private, description: It may change.}"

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
