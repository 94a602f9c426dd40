# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module files has written on this host, so that one inspection can tell whether all of it is still there.

Private to this collection.
"""

from __future__ import annotations

import functools
import glob
import hashlib
import json
import os
import stat
import subprocess
import typing as t

from .certificate_series import with_first
from .parallel import together
from .tree import TreeFile, json_bytes, read_file, write_file

STATE = "/var/lib/novacorrente"


def digest_of(value: t.Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def path_state(path: str) -> list[t.Any] | None:
    """Type, mode, owner and content of a path. None where it does not exist. A renewed certificate counts as the same content."""
    try:
        status = os.lstat(path)
    except (FileNotFoundError, NotADirectoryError):
        return None
    content = hashlib.sha256(with_first(read_file(path) or b"")).hexdigest() if stat.S_ISREG(status.st_mode) else ""
    return [status.st_mode, status.st_uid, status.st_gid, content]


def succeeds(command: list[str]) -> bool:
    try:
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=60, check=False).returncode == 0
    except (OSError, subprocess.TimeoutExpired):
        return False


def request_if_intact(path: str) -> str:
    manifest = json.loads(read_file(path) or b"{}")
    if not manifest or any(path_state(each) != state for each, state in manifest["paths"].items()):
        return ""
    return str(manifest["request"]) if all(map(succeeds, manifest["holds"])) else ""


class Manifests:
    """One file for each tree of files. A manifest is only a cache: without it the tree is compared file by file."""

    def __init__(self, state: str = STATE) -> None:
        self.folder = os.path.join(state, "manifests")

    def path(self, name: str) -> str:
        return os.path.join(self.folder, f"{name}.json")

    def forget(self, name: str) -> None:
        """Before a change, so that one that is interrupted is not taken for done."""
        if os.path.exists(self.path(name)):
            write_file(self.path(name), TreeFile("manifest", b"{}", "0600"), None)

    def record(self, name: str, request: str, paths: t.Iterable[str], holds: list[list[str]]) -> None:
        """``request`` is the digest of all that the module was given."""
        content = json_bytes({"request": request, "paths": {path: path_state(path) for path in paths}, "holds": holds})
        if read_file(self.path(name)) != content:
            write_file(self.path(name), TreeFile("manifest", content, "0600"), None)

    def intact(self) -> dict[str, str]:
        """The request of each tree whose files are as written and whose checks succeed. Empty for the others."""
        requests = {}
        for path in sorted(glob.glob(os.path.join(self.folder, "*.json"))):
            requests[os.path.basename(path)[: -len(".json")]] = functools.partial(request_if_intact, path)
        # Most of the time goes to the commands of the checks.
        return together(requests, limit=4)
