# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the images that no release needs from a host's engine and registry."""

from __future__ import annotations

import time

from ansible.module_utils.basic import AnsibleModule

from .._base.files import Json
from .._base.journal import Journal
from .._host import cleaning, disks
from .._images import standby
from .._release import kept_files


def run(module: AnsibleModule, root: str, tiers: Json, wanted: list[str], spared: list[str], registry: bool) -> Json:
    """Returns the `removed` images. It also expires kept files, and sets disk space aside for a rollback.

    ``tiers`` has the images of each tier's kept releases, or None for those of the last call. The ``registry`` is
    cleaned only if all are known. The ``wanted`` images stay, and all versions of the ``spared`` names.
    """
    if module.check_mode:
        return {"skipped": True}
    disks.use_reserves(root)
    Journal(root).claim()
    kept_files.expire(root, time.time())
    needs, removed = cleaning.updated_needs(root, tiers, spared), []
    kept = [*wanted, *cleaning.kept_here(root)]
    kept += [image for images in needs["tiers"].values() for image in images or ()]
    if registry and None not in needs["tiers"].values():
        removed += cleaning.clean_registry(kept, needs["spared"])
    standby.after_cleanup(removed, kept)
    removed += cleaning.clean_engine(kept, needs["spared"])
    disks.keep_reserves(root)
    return {"changed": bool(removed), "removed": removed}
