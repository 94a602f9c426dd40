# SPDX-License-Identifier: GPL-3.0-or-later
"""Edits the files that have an inventory's settings."""

from __future__ import annotations

import pathlib

from ansible.parsing.vault import is_encrypted

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from corrente.edits import file_of
from corrente.errors import Failure
from corrente.hosts_file import MAIN_FILE
from corrente.inventory import Inventory
from corrente.yaml_file import YamlFile


class SettingsFiles:
    """Changes stay in memory until `save`. ``advice`` says what to do if a file cannot be edited."""

    def __init__(self, inventory: Inventory, advice: str) -> None:
        self.inventory, self.advice = inventory, advice
        self.files: dict[pathlib.Path, YamlFile] = {}

    def file_at(self, path: pathlib.Path) -> YamlFile:
        path = path.resolve()
        if is_encrypted(read_file(str(path)) or b"") or ".sops." in path.name:
            raise Failure(f"{path} has a setting that has to change, and is encrypted.", self.advice)
        if path not in self.files:
            self.files[path] = YamlFile(path)
        return self.files[path]

    def place_of(self, variable: str) -> tuple[YamlFile, list[str]]:
        """Returns the file that has a variable of all hosts or should get it, and the keys that lead to it."""
        file = self.file_at(file_of(self.inventory, variable, MAIN_FILE))
        return file, ["all", "vars", variable] if variable in file.names("all", "vars") else [variable]

    def save(self) -> None:
        for file in self.files.values():
            file.path.parent.mkdir(parents=True, exist_ok=True)
            file.save()
