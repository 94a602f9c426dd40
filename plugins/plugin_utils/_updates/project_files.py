# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and replaces an image's reference in the files of an inventory. All other bytes stay."""

from __future__ import annotations

import pathlib
import re
import stat

from ...module_utils._base.files import replaced
from .._base.inventory import inventory_files
from .._base.places import LOCK_FILE


def pattern_of(reference: str) -> re.Pattern[bytes]:
    """A bare name, such as `redis`, counts only as the value of `image`."""
    before = r"""\bimage["']?: *(?:&\S+ +)?["']?|\brelease_image *\| *default\(["']+"""
    if ":" in reference:
        before = r"(?<![\w./:@-])"
    return re.compile(rf"({before}){re.escape(reference)}(?![\w./:@-])".encode())


def files_with(directory: str, reference: str) -> list[pathlib.Path]:
    """A file that other inventories share is left alone."""
    root = pathlib.Path(directory).resolve()
    files = {pathlib.Path(path).resolve() for path in inventory_files([directory])} - {root / LOCK_FILE}
    pattern = pattern_of(reference)
    return sorted(file for file in files if file.is_relative_to(root) and pattern.search(file.read_bytes()))


def replace(directory: str, reference: str, new: str) -> list[pathlib.Path]:
    """Returns the files that have changed."""
    for file in (files := files_with(directory, reference)):
        content = pattern_of(reference).sub(lambda found: found[1] + new.encode(), file.read_bytes())
        with replaced(file, mode=stat.S_IMODE(file.stat().st_mode)) as stream:
            stream.write(content)
    return files
