# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where runs write on the controller. Ansible parses every file of an inventory's directory, except those whose name begins with a dot.

Private to this collection.
"""

from __future__ import annotations

import os
import re
import tempfile
import typing as t

HIDDEN = ".platform"
LOCK_FILE = "group_vars/all/images.lock.yml"
# File names by term. Earlier releases wrote these into the inventory's directory itself.
NAMES = {"pki": "pki", "reports": "reports", "verified_backup": "verified_backup.json"}


def has_only_audit(folder: str) -> bool:
    """An earlier release wrote its audit there in every project. Ansible does not read Markdown as inventory."""
    return os.path.isdir(folder) and os.listdir(folder) == ["audit.md"]


def is_read_only_job(inventory: str) -> bool:
    return "AWX_PRIVATE_DATA_DIR" in os.environ and not os.access(inventory, os.W_OK)


def home_of(inventory: str) -> str:
    """Return the directory for the controller's files. A job with a read-only project has it in its container."""
    return os.path.join(tempfile.gettempdir() if is_read_only_job(inventory) else inventory, HIDDEN)


def place(inventory: str, term: str) -> str:
    """Returns the path for a term of NAMES. What exists only in the inventory's directory itself keeps its place."""
    name = NAMES[term]
    hidden, beside = os.path.join(home_of(inventory), name), os.path.join(inventory, name)
    return beside if os.path.lexists(beside) and not (os.path.lexists(hidden) or has_only_audit(beside)) else hidden


def parsed_by_mistake(sources: t.Iterable[str], ignored: t.Collection[str]) -> list[str]:
    """The directories of earlier runs whose files Ansible reads as inventory."""
    folders = [os.path.join(source, name) for source in sources for name in ("pki", "reports") if not any(re.search(pattern, name) for pattern in ignored)]
    return [folder for folder in folders if os.path.isdir(folder) and os.listdir(folder) and not has_only_audit(folder)]
