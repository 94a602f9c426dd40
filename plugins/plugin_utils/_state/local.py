# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's files of the state, and its record of the copy that they came from.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import glob
import json
import os
import pathlib
import shutil
import stat
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, json_bytes, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import copies

PKI, VERIFIED = "pki", "verified_backup.json"
ESCROW = "escrow-*.age"


@dataclasses.dataclass(frozen=True)
class Local:
    """``home`` is the inventory's hidden directory."""

    pki: str
    verified: str
    home: str

    def path(self, name: str) -> str:
        return self.verified if name == VERIFIED else os.path.normpath(os.path.join(self.pki, os.path.relpath(name, PKI)))

    def files(self) -> copies.Files:
        """Of the escrow files only the newest: it spares the next run encrypting the same again."""
        escrows = sorted(glob.glob(os.path.join(glob.escape(self.pki), ESCROW)), key=os.path.getmtime)
        paths = {VERIFIED: self.verified} if os.path.isfile(self.verified) else {}
        for folder, _folders, names in os.walk(self.pki):
            for path in (folder, *(os.path.join(folder, name) for name in names if not name.startswith("."))):
                if path not in escrows[:-1]:
                    paths[os.path.normpath(os.path.join(PKI, os.path.relpath(path, self.pki)))] = path
        return {
            name: (stat.S_IMODE(os.stat(path).st_mode), None if os.path.isdir(path) else copies.encoded(read_file(path) or b"")) for name, path in paths.items()
        }

    def known(self) -> dict[str, t.Any]:
        """Empty where the files are gone: that is a loss, and no change that the hosts should get."""
        try:
            return dict(json.loads(read_file(os.path.join(self.home, "state.json")) or b"{}")) if os.path.isdir(self.pki) and os.listdir(self.pki) else {}
        except (ValueError, TypeError):
            return {}

    def forget(self) -> None:
        """The files then count as ones that no host has."""
        pathlib.Path(self.home, "state.json").unlink(missing_ok=True)

    def record(self, state: copies.State, text: str, passphrase: str) -> None:
        known = {"generation": state.generation, "time": state.time, "checksum": copies.checksum(text), "digest": copies.digest(state.files, passphrase)}
        write_file(os.path.join(self.home, "state.json"), TreeFile("state.json", json_bytes(known), "0600"), None)

    def replace(self, state: copies.State, text: str, passphrase: str) -> str:
        """Returns the directory to which files were copied that no host has, if any. The record comes last, so that an interrupted run does it again."""
        before, aside = self.files(), ""
        if before and before != state.files and copies.digest(before, passphrase) != self.known().get("digest"):
            os.makedirs(self.home, exist_ok=True)
            aside = tempfile.mkdtemp(prefix="replaced-", dir=self.home)
            for name, (mode, content) in before.items():
                self.write(os.path.join(aside, name), mode, content)
        for name, entry in sorted(state.files.items()):
            if before.get(name) != entry:
                self.write(self.path(name), *entry)
        for name in sorted(before.keys() - state.files.keys(), reverse=True):
            (shutil.rmtree if before[name][1] is None else os.unlink)(self.path(name))
        self.record(state, text, passphrase)
        return aside

    @staticmethod
    def write(path: str, mode: int, content: str | None) -> None:
        if content is None:
            os.makedirs(path, exist_ok=True)
            os.chmod(path, mode)
        else:
            write_file(path, TreeFile(os.path.basename(path), base64.b64decode(content), f"{mode:04o}"), None)


def job_reports(directory: str) -> dict[str, t.Any]:
    """Return the reports below a directory by their paths: Markdown as text, and a rollout's JSON as data."""
    folder, found = pathlib.Path(directory), {}
    for path in sorted([*folder.rglob("*.md"), *folder.glob("*/report.json")]):
        text = path.read_text(encoding="utf-8", errors="replace")
        found[str(path.relative_to(folder))] = json.loads(text) if path.suffix == ".json" else text
    return found


def report_files(directory: str, run: str) -> dict[str, str]:
    """The option `reports` of the module state_copy."""
    folder = pathlib.Path(directory)
    paths = [*folder.glob("report.*"), *folder.glob("*.tar.gz")]
    return {f"{run}/{path.name}": copies.encoded(path.read_bytes()) for path in paths}
