# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a repository's own files lack, if they were there before `init`. Pure.

Private to this collection.
"""

from __future__ import annotations

import configparser
import re

# The project does not work without these.
NEEDED = ("vault_identity_list", "remote_user", "vars_plugins_enabled")
SUGGESTED = ("stdout_callback", "callbacks_enabled")
SECTIONS = {"defaults": (*NEEDED, *SUGGESTED), "ssh_connection": ("pipelining",)}


def settings_of(text: bytes) -> configparser.ConfigParser:
    parser = configparser.ConfigParser(interpolation=None, inline_comment_prefixes=(";",), strict=False)
    parser.read_string(text.decode(errors="replace"))
    return parser


def missing_settings(there: bytes, wanted: bytes) -> list[str]:
    """The lines that an ansible.cfg lacks, below their sections."""
    theirs, ours = settings_of(there), settings_of(wanted)
    lines = []
    for section, names in SECTIONS.items():
        missing = []
        for name in names:
            value = ours.get(section, name, fallback="")
            if any(item not in theirs.get(section, name, fallback="").lower() for item in value.lower().split(", ")):
                missing.append(f"{name} = {value}")
        lines += [f"[{section}]", *missing] if missing else []
    return lines


def with_identity(settings: bytes, identity: str) -> bytes:
    """Returns an ansible.cfg whose vault_identity_list has this entry too. It stays as it is if it has no such list."""
    if identity in re.split(r"[,\s]+", settings_of(settings).get("defaults", "vault_identity_list", fallback="")):
        return settings
    start = rb"(?m)^vault_identity_list[ \t]*[=:][ \t]*(?=[^\s;])"
    return re.sub(start, lambda found: found[0] + f"{identity}, ".encode(), settings)


def with_inventories_ignored(dockerignore: bytes) -> bytes:
    """A .dockerignore that keeps the vault and the CA out of images."""
    if b"inventories" in [line.strip().strip(b"/") for line in dockerignore.splitlines()]:
        return dockerignore
    end = b"\r\n" if b"\r\n" in dockerignore else b"\n"
    separator = end if dockerignore and not dockerignore.endswith(b"\n") else b""
    return dockerignore + separator + b"# The platform's secrets and CA." + end + b"inventories" + end
