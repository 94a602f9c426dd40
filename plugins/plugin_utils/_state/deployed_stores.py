# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the controller's list of the stores that it has deployed, which outlasts the hosts and their backups."""

from __future__ import annotations

import pathlib
import typing as t

from ...module_utils._base import files
from .._base.places import home_of


def path_of(inventory: str) -> pathlib.Path:
    """Names the file after the environment, so that a copy of the inventory's directory begins without a list."""
    return pathlib.Path(home_of(inventory), f"stores-{pathlib.Path(inventory).name}.txt")


def read(inventory: str) -> list[str]:
    return files.text_of(str(path_of(inventory))).split()


def write(inventory: str, names: t.Iterable[str]) -> None:
    """Replaces the list if it has changed. Raises OSError."""
    if read(inventory) != (listed := sorted(names)):
        files.write(path_of(inventory), "".join(f"{name}\n" for name in listed))
