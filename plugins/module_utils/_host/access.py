# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads who of platform_people can log in to this host, from the files of the role host. Private to this collection."""

from __future__ import annotations

import pathlib
import re
import typing as t

KEYS, SUDOERS = "etc/ssh/people", "etc/sudoers.d/61-platform-people"
ROLES = {"ALL": "admin", "PLATFORM_DEPLOYER": "deployer"}


def granted(system: pathlib.Path = pathlib.Path("/")) -> dict[str, dict[str, t.Any]]:
    """Each person's role and public keys. ``system`` is the root of the host's file system."""
    rules = (system / SUDOERS).read_text("utf-8") if (system / SUDOERS).exists() else ""
    commands = dict(re.findall(r"(?m)^(\S+) ALL=\S+ NOPASSWD: (ALL|PLATFORM_DEPLOYER)$", rules))
    found = {}
    for file in sorted(filter(pathlib.Path.is_file, (system / KEYS).glob("[!.]*"))):
        role = ROLES.get(commands.get(file.name, ""), "viewer")
        found[file.name] = {"role": role, "keys": file.read_text("utf-8").strip().splitlines()}
    return found
