#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the images of the releases on a host from their records, so that idle jobs are included."""

from __future__ import annotations

DOCUMENTATION = "{module: _release_images, short_description: Private, description: It may change.}"

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._release.listed_images import images_below


def main() -> None:
    module = AnsibleModule(argument_spec={"root": {"type": "path", "default": "/srv/platform"}}, supports_check_mode=True)
    current, good = images_below(module.params["root"])
    module.exit_json(changed=False, current=sorted(current), known=sorted(current | good))


if __name__ == "__main__":
    main()
