#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the images that a registry lacks, and keeps their digests. It runs on the controller.

skopeo gets the credentials in a private file, never in its arguments.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _registry_images, short_description: Private, description: It may change.}"

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.masking import MaskingModule
from ansible_collections.novacorrente.platform.plugins.module_utils._host.registry import RegistryError, RegistryImages


def main() -> t.NoReturn:
    module = MaskingModule(
        argument_spec={
            "registry": {"type": "str", "required": True},
            "username": {"type": "str", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
            "ca_certificate": {"type": "str"},
            "images": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "name": {"type": "str", "required": True},
                    "tag": {"type": "str", "default": "latest"},
                    "digest": {"type": "str", "required": True},
                    "source": {"type": "str", "required": True},
                },
            },
            "in_use": {"type": "list", "elements": "str", "default": []},
            "source_authfile": {"type": "path"},
            "skopeo": {"type": "str", "default": "skopeo"},
            "timeout": {"type": "int", "default": 15},
            "copy_timeout": {"type": "int", "default": 1800},
        },
        supports_check_mode=True,
    )
    try:
        result = RegistryImages(module).run()
    except RegistryError as exc:
        module.fail_json(msg=str(exc))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
