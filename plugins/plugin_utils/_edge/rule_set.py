# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a release archive of the OWASP Core Rule Set.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import io
import re
import tarfile

SETUP = "crs-setup.conf.example"
# Below the archive's one directory. Nothing is unpacked, and no other name is used.
WANTED = re.compile(rf"(?:\./)?[^/]+/({re.escape(SETUP)}|rules/\w[\w.-]*\.(?:conf|data))", re.ASCII)
LARGEST = 32 * 1024 * 1024


def read_rule_set(path: str, sha256: str) -> dict[str, str]:
    """The rules and their setup file, by path. Raises ValueError with the end of a sentence about the archive."""
    try:
        with open(path, "rb") as stream:
            content = stream.read(LARGEST + 1)
    except OSError as error:
        raise ValueError(f"cannot be read ({error.strerror})") from None
    if len(content) > LARGEST:
        raise ValueError(f"is larger than {LARGEST} bytes")
    if (digest := hashlib.sha256(content).hexdigest()) != sha256.lower():
        raise ValueError(f"has the SHA-256 {digest}, and not {sha256}")
    try:
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            members = {match[1]: member for member in archive if member.isfile() and (match := WANTED.fullmatch(member.name))}
            if sum(member.size for member in members.values()) > LARGEST:
                raise ValueError(f"has more than {LARGEST} bytes of rules")
            files = {name: file.read().decode(errors="surrogateescape") for name, member in members.items() if (file := archive.extractfile(member))}
    except (tarfile.TarError, OSError, EOFError):
        raise ValueError("is not a complete tar archive") from None
    if SETUP not in files or not any(name.endswith(".conf") for name in files):
        raise ValueError(f"has no directory with {SETUP} and rules/*.conf")
    return files
