# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings a host's files to today's format, and then marks the host."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from .._base import stored_format
from .._base.files import Json
from .._base.journal import Journal
from .._host import disks


def migrate(root: str) -> Json:
    """Writes the mark last, so that a killed migration begins again. Raises OSError."""
    if stored_format.of_host(root) >= stored_format.FORMAT:
        return {}
    stored_format.write(stored_format.folder_of(root))
    return {"changed": True}


def run(module: AnsibleModule, root: str) -> Json:
    """Calls `migrate` while no other run works on this host."""
    if module.check_mode:
        return {}
    disks.use_reserves(root)
    Journal(root).claim()
    return migrate(root)
