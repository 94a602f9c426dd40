# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the secrets of a host out of text, such as the log of a container, and makes such a log fit for a message.

Private to this collection.
"""

from __future__ import annotations

import os
import re
import stat
import typing as t

from .inert import inert
from .tree import list_files, read_file

# A shorter word in a secret file is taken for a setting, such as `yes`, unless it is all that the file has.
SHORTEST = 6


def values_of(content: str) -> set[str]:
    """What may be secret in a secret file: a password alone, lines of a key, values of settings, passwords of an access list."""
    lines = [line.strip() for line in content.splitlines() if line.strip() and not line.startswith("# ")]
    found = set()
    for line in lines:
        value = re.split(r"\s*[=:\s]\s*", line, maxsplit=1)[-1].strip("\"'")
        words = [word.strip("\"'") for word in line.split()]
        found |= {line, value, *(word.lstrip(">#") for word in words if word[0:1] in (">", "#"))}
        # Words in small letters are the language of the file.
        found |= {word for word in words if len(word) >= 8 and re.search(r"[A-Z0-9]", word)}
    return {value for value in found if len(value) >= SHORTEST or [value] == lines}


def secrets_below(root: str) -> list[str]:
    """All secret values of the platform on this host, those of earlier releases too."""
    found = set()
    for tier in os.listdir(root) if os.path.isdir(root) else ():
        for folder in ("releases", "live", "staged-live"):
            base = os.path.join(root, tier, folder)
            for path in (os.path.join(base, name) for name in list_files(base)):
                if not os.path.islink(path) and ("/secrets/mounted/" in path or not os.stat(path).st_mode & stat.S_IROTH):
                    found |= values_of((read_file(path) or b"").decode("utf-8", "replace"))
    # A value that is part of the path is public.
    return [value for value in found if value not in root]


def shown(log: str, root: str) -> str:
    """A container's log as inert text, without the secrets below ``root``."""
    return inert(log, secrets_below(root)) if log else ""


def excerpt(log: str, lines: int = 12) -> str:
    """The last different lines of a log. A crash loop repeats itself, at other times."""
    latest: dict[str, str] = {}
    for line in filter(str.strip, reversed(log.splitlines())):
        latest.setdefault(re.sub(r"\d+", "0", line), line[:300])
    return "\n".join(list(latest.values())[:lines][::-1])


def advice(log: str, hints: t.Mapping[str, str]) -> str:
    """The hints whose patterns are found in a log, each after a blank. They inform a person and decide nothing."""
    return "".join(f" {hint}" for pattern, hint in hints.items() if re.search(pattern, log, re.IGNORECASE))
