# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads or replaces a host's encrypted copy of the controller's state, and stores reports."""

from __future__ import annotations

import base64
import hashlib
import os

from ansible.module_utils.basic import AnsibleModule

from .._base.files import Json
from .._base.locks import locked
from .._base.reports import remove_old_runs
from .._base.tree import TreeFile, read_file, write_file


def read(path: str) -> str:
    return (read_file(path) or b"").decode("ascii", "replace")


def replace(path: str, content: str, replaces: str) -> bool:
    os.makedirs(os.path.dirname(os.path.dirname(path)), 0o755, exist_ok=True)
    os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
    with locked(f"{path}.lock"):
        before = read(path)
        if before == content or (hashlib.sha256(before.encode()).hexdigest() if before else "") != replaces:
            return False
        write_file(path, TreeFile("copy", content.encode(), "0600"), None)
        return True


def store_reports(folder: str, files: dict[str, str]) -> None:
    os.makedirs(folder, 0o700, exist_ok=True)
    remove_old_runs(os.path.join(folder, "reports"))
    for name, content in files.items():
        path = os.path.join(folder, "reports", name)
        os.makedirs(os.path.dirname(path), 0o700, exist_ok=True)
        write_file(path, TreeFile(name, base64.b64decode(content), "0600"), None)


def run(module: AnsibleModule, root: str, content: str = "", replaces: str = "", reports: Json | None = None) -> Json:
    """Returns the `content` of the copy. A new one is stored only if the old one has the SHA-256 ``replaces``.

    With ``reports``, which has files in base64 by their paths, it stores those instead.
    """
    path = os.path.join(root, ".state", "copy")
    try:
        if reports is not None:
            if not module.check_mode:
                store_reports(os.path.dirname(path), reports)
            return {"changed": bool(reports), "content": ""}
        changed = bool(content) and not module.check_mode and replace(path, content, replaces)
        return {"changed": changed, "content": read(path)}
    except OSError as error:
        return {"failed": True, "msg": f"{path}: {error.strerror}."}
