# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes values in a YAML file of the inventory, and keeps its other bytes."""

from __future__ import annotations

import pathlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file
from corrente.errors import Failure
from corrente.yaml_splice import CannotEdit, Document, value_at
from corrente.yaml_tree import tagged


class YamlFile:
    """Changes stay in memory until `save`."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path.resolve()
        self.stored = self.path.read_bytes().decode("utf-8-sig") if self.path.exists() else ""
        self.document = Document(self.stored)

    def names(self, *keys: str) -> list[str]:
        """The keys of a dictionary."""
        found = value_at(self.document.value, keys)
        return list(found) if isinstance(found, dict) else []

    def set(self, keys: t.Sequence[str], value: t.Any) -> None:
        """None removes the key. Raises Failure."""
        try:
            self.document = Document(self.document.changed(keys, None if value is None else tagged(value)))
        except CannotEdit as reason:
            raise Failure(f"{'.'.join(keys)} in {self.path} cannot be edited: {reason}.") from None

    def append(self, keys: t.Sequence[str], item: t.Any) -> None:
        """To a list, which may be missing. Raises Failure."""
        try:
            self.document = Document(self.document.appended(keys, tagged(item)))
        except CannotEdit as reason:
            raise Failure(f"{'.'.join(keys)} in {self.path} cannot be edited: {reason}.") from None

    def save(self) -> None:
        if self.document.text != self.stored:
            write_file(str(self.path), TreeFile(self.path.name, self.document.text.encode(), "0644"), None)
            self.stored = self.document.text
