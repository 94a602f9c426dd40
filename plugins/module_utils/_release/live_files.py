# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Live files of a member: what its servers re-read without a restart, such as certificates.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import os
import shutil

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import (
    ROOT,
    Owner,
    TreeFile,
    read_file,
    read_tree,
    tree_differences,
    write_file,
    write_tree,
)


class LiveFiles:
    """The live files of one member on this host, in three directories: ``now``, as they were ``staged``, and as they were before (``former``)."""

    def __init__(self, base: str) -> None:
        self.now = os.path.join(base, "live")
        self.staged = os.path.join(base, "staged-live")
        # From before the last switch or reload: the gate may refuse what the servers accept.
        self.former = os.path.join(base, "former-live")
        self.reload_marker = os.path.join(base, "reload-pending")

    def differ(self, files: list[TreeFile], owner: Owner) -> bool:
        """Whether the servers have others than these."""
        return bool(tree_differences(self.now, files, owner))

    def renewed_by(self, files: list[TreeFile]) -> bool:
        """Whether these replace a certificate that is there."""
        there = [(item, read_file(os.path.join(self.now, item.path))) for item in files if item.path.endswith((".crt", ".pem"))]
        return any(content not in (None, item.content) for item, content in there)

    def change(self, files: list[TreeFile], owner: Owner) -> None:
        """Write live files that the servers are to read, which is owed until they have."""
        self.owe_reload()
        write_tree(self.now, files, owner)

    def owe_reload(self) -> None:
        write_file(self.reload_marker, TreeFile("reload-pending", b"", "0600"), ROOT)

    def reload_owed(self) -> bool:
        return os.path.exists(self.reload_marker)

    def set_reloaded(self) -> None:
        if self.reload_owed():
            os.unlink(self.reload_marker)

    def keep(self, files: list[TreeFile], owner: Owner) -> None:
        """Keep these live files as they are now, for a rollback, and no others. After a reload that was cut short, those from before it stay."""
        if self.reload_owed():
            return
        shutil.rmtree(self.former, ignore_errors=True)
        there = [(item, read_file(os.path.join(self.now, item.path))) for item in files]
        write_tree(self.former, [dataclasses.replace(item, content=content) for item, content in there if content is not None], owner)

    def roll_back(self, owner: Owner) -> None:
        """Have those from before again. Their reload stays owed: a run that was killed may have told some of the servers."""
        write_tree(self.now, read_tree(self.former), owner)
