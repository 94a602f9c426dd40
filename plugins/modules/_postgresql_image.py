#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fails if an image of PostgreSQL lacks a listed extension, or one that a database of the member uses."""

from __future__ import annotations

DOCUMENTATION = "{module: _postgresql_image, short_description: Private, description: It may change.}"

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
