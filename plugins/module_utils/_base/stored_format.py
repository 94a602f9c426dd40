# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes the mark that says which format a host or a project has. docs/reference/state.md lists them."""

from __future__ import annotations

import glob
import os
import pathlib
import re
import shlex

from . import files

FORMAT = 7
# A host without a mark is new, or was deployed by a version before 0.7, whose formats were not stored.
NEW, UNMARKED = 0, 6
NAME = "format.json"
# A mark that cannot be read counts as missing, and the migration writes it again.
MARK = re.compile(r'\{"format": (\d+)\}')


def read(folder: str) -> int | None:
    found = MARK.search(files.text_of(os.path.join(folder, NAME)))
    return int(found[1]) if found else None


def write(folder: str) -> None:
    """Marks a folder with today's format. Raises OSError."""
    files.write_json(pathlib.Path(folder, NAME), {"format": FORMAT})


def folder_of(root: str) -> str:
    return os.path.join(root, "journal")


def of_host(root: str) -> int:
    """Returns the format of this host, whose platform_root is ``root``."""
    return read(folder_of(root)) or (UNMARKED if glob.glob(f"{glob.escape(root)}/*/current") else NEW)


def read_command(root: str) -> str:
    """Returns a shell command for `printed_in`, which needs no Python on the host."""
    mark = shlex.quote(os.path.join(folder_of(root), NAME))
    return f"cat {mark} 2>/dev/null; ls -d {shlex.quote(root)}/*/current >/dev/null 2>&1 && echo has:members"


def printed_in(output: str) -> int:
    """Returns what `of_host` would, from the output of `read_command`. A login may print other lines."""
    found = MARK.search(output)
    return int(found[1]) if found else UNMARKED if "has:members" in output else NEW


def refusal(place: str, found: int | None) -> str:
    """Returns why this version must not work on a place with the format ``found``, or nothing."""
    if (found or NEW) <= FORMAT:
        return ""
    return (
        f"Nothing was changed. {place} has format {found}, and this version of corrente knows the formats up to "
        f"{FORMAT}. Upgrade corrente. For CI and AWX, upgrade the collection in collections/requirements.yml."
    )
