#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads or stores the results of image updates on the lock host."""

from __future__ import annotations

DOCUMENTATION = "{module: _image_update, short_description: Private, description: It may change.}"

import pathlib
import time

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.files import read_json, write_json
from ansible_collections.novacorrente.platform.plugins.module_utils._base.locks import locked
from ansible_collections.novacorrente.platform.plugins.module_utils._host.deployments import Deployments
from ansible_collections.novacorrente.platform.plugins.module_utils._release.listed_images import (
    current_images,
    images_below,
    releases_below,
)

KEPT = 1000


def earlier_releases(root: str) -> dict[str, list[list[str]]]:
    found: dict[str, list[list[str]]] = {}
    for run in Deployments(root).history():
        for tier, images in run.get("tiers", {}).items():
            if images not in found.setdefault(tier, []):
                found[tier].append(images)
    return found


def main() -> None:
    arguments = {"root": {"type": "path", "default": "/srv/platform"}, "store": {"type": "dict", "default": {}}}
    module = AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    root, new = module.params["root"], module.params["store"]
    file = pathlib.Path(root, "journal", "updates.json")
    if new and not module.check_mode:
        with locked(file.parent):
            results = {**read_json(file, {}), **{key: {**result, "time": time.time()} for key, result in new.items()}}
            write_json(file, dict(sorted(results.items(), key=lambda item: item[1]["time"])[-KEPT:]))
    module.exit_json(
        changed=bool(new),
        running=sorted(images_below(root)[0]),
        tiers={tier: current_images(releases) for tier, releases in releases_below(root).items()},
        earlier=earlier_releases(root),
        tried=read_json(file, {}),
    )


if __name__ == "__main__":
    main()
