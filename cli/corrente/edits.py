# SPDX-License-Identifier: GPL-3.0-or-later
"""Edits platform_apps in the inventory's file, and keeps the other bytes."""

from __future__ import annotations

import codecs
import contextlib
import pathlib
import stat
import typing as t

import click
from ansible.parsing.vault import is_encrypted

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals, input_limits
from corrente import presets
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.user_text import within_limits
from corrente.yaml_splice import CannotEdit, Change, Document, assign, value_at
from corrente.yaml_tree import Scalar, Template, is_null, tagged

__all__ = ["Entries", "Template"]

VARIABLE, DEFAULT_FILE = "platform_apps", "group_vars/all/apps.yml"
MOVE = f"Change it by hand, or write its entries into {DEFAULT_FILE} as plain YAML."


def file_of(inventory: Inventory, variable: str = VARIABLE, default: str = DEFAULT_FILE) -> pathlib.Path:
    """The file that has a variable of all hosts, or the one that should get it."""
    for name, value in inventory.hostvars.raw_get(inventory.groups["all"][0]).items():
        if name == variable:
            origin = ansible_internals.origin_of(value) or ansible_internals.origin_of(name)
            if origin and origin.path and pathlib.Path(origin.path).suffix in ("", ".yml", ".yaml"):
                return pathlib.Path(origin.path)
            advice = MOVE if variable == VARIABLE else f"Move it into {default}."
            raise Failure(f"{variable} does not come from a YAML file.", advice)
    # A new directory group_vars/all would hide these files from Ansible.
    for name in ("all", "all.yml", "all.yaml"):
        path = inventory.project.directory / "group_vars" / name
        if path.exists():
            return path if path.is_file() else inventory.project.directory / default
    return inventory.project.directory / default


class Entries:
    """Changes stay in memory until `save`. The Inventory keeps the old values, so read the project again."""

    def __init__(self, inventory: Inventory) -> None:
        self.inventory, self.path = inventory, file_of(inventory)
        self.is_shared = not self.path.resolve().is_relative_to(inventory.project.directory.resolve())
        self.original = self.stored = read_file(str(self.path))
        content = self.original or b""
        if is_encrypted(content) or ".sops." in self.path.name:
            raise Failure(f"{self.path} has {VARIABLE}, and is encrypted.", MOVE)
        self.encoding = "utf-8-sig" if content.startswith(codecs.BOM_UTF8) else "utf-8"
        self.document = Document(content.decode(self.encoding))
        # The changes that `batch` has collected, and the file's value with them.
        self.pending: list[Change] | None = None
        self.pending_value: t.Any = None
        in_hosts_file = value_at(self.document.value, ["all", "vars", VARIABLE]) is not None
        self.prefix = ["all", "vars", VARIABLE] if in_hosts_file else [VARIABLE]
        entries = value_at(self.document.value, self.prefix)
        if not isinstance(entries, dict) and (not is_null(entries) or inventory.view().own_applications()):
            raise Failure(f"{VARIABLE} in {self.path} is a template, or no dictionary for all hosts.", MOVE)

    def written(self, app: str, *keys: str) -> str | None:
        """A scalar's text before templating."""
        found = self._value(app, *keys)
        return found.text if isinstance(found, Scalar) and not is_null(found) else None

    def names(self, app: str, *keys: str) -> list[str]:
        """The keys of a dictionary."""
        found = self._value(app, *keys)
        return list(found) if isinstance(found, dict) else []

    def is_dictionary(self, app: str, *keys: str) -> bool:
        return isinstance(self._value(app, *keys), dict)

    def has(self, app: str, *keys: str) -> bool:
        return self._value(app, *keys) is not None

    @contextlib.contextmanager
    def batch(self) -> t.Iterator[None]:
        """For many calls of `set` and `unset`, each of which would parse the file. The text changes at the end."""
        changes: list[Change] = []
        self.pending, self.pending_value = changes, self.document.copy_of_value()
        try:
            yield
        finally:
            self.pending = None
        self._apply(changes)
        with within_limits():
            name = f"With these changes, {self.path}"
            input_limits.check_bytes(len(self.document.text.encode(self.encoding)), name)
            input_limits.check_yaml(self.document.text, name)

    def set(self, app: str, keys: t.Sequence[str], value: t.Any) -> None:
        """Ansible templates no text in ``value`` but a Template."""
        self._change([app, *keys], tagged(value))

    def append(self, app: str, keys: t.Sequence[str], item: t.Any) -> None:
        """To a list, which may be missing. Not in a `batch`."""
        presets.refuse_edit(self.inventory, app, keys)
        change = Change([*self.prefix, app, *keys], tagged(item))
        with self._editing(change):
            self.document = Document(self.document.appended(*change))

    def unset(self, app: str, keys: t.Sequence[str]) -> None:
        self._change([app, *keys], None)

    def rename(self, app: str, name: str) -> None:
        try:
            self.document = Document(self.document.renamed([*self.prefix, app], name))
        except CannotEdit as reason:
            cause = f"{VARIABLE}.{app} in {self.path} cannot be renamed: {reason}."
            raise Failure(cause, f"Change its name by hand, and add data_name: {app} to the entry.") from None

    def save(self) -> None:
        content = self.document.text.encode(self.encoding)
        if content != (self.stored or b""):
            self._store(content)
            if self.is_shared:
                click.echo(f"Changed {self.path.resolve()}, which other inventories may read too.", err=True)

    def restore(self) -> None:
        """Puts back the bytes from before the first `save`."""
        if self.stored != self.original:
            self._store(self.original)
        self.document = Document((self.original or b"").decode(self.encoding))

    def _value(self, *keys: str) -> t.Any:
        return value_at(self.document.value if self.pending is None else self.pending_value, [*self.prefix, *keys])

    def _change(self, keys: list[str], value: t.Any) -> None:
        # A whole entry replaces a preset.
        if keys[1:] and not self.has(keys[0]):
            presets.refuse_edit(self.inventory, keys[0], keys[1:])
        change = Change([*self.prefix, *keys], value)
        if self.pending is None:
            self._apply([change])
            return
        with self._editing(change):
            self.pending_value = assign(self.pending_value, *change)
        self.pending.append(change)

    def _apply(self, changes: t.Sequence[Change]) -> None:
        """Halves the list until the few changes that need more, such as a new dictionary, are made by themselves."""
        if len(changes) == 1:
            with self._editing(changes[0]):
                self.document = Document(self.document.changed(*changes[0]))
        elif document := self.document.changed_at_once(changes):
            self.document = document
        else:
            self._apply(changes[: len(changes) // 2])
            self._apply(changes[len(changes) // 2 :])

    @contextlib.contextmanager
    def _editing(self, change: Change) -> t.Iterator[None]:
        try:
            yield
        except CannotEdit as reason:
            cause = f"{'.'.join(change.keys[len(self.prefix) - 1 :])} in {self.path} cannot be edited: {reason}."
            raise Failure(cause, "Change it by hand.") from None

    def _store(self, content: bytes | None) -> None:
        path = self.path.resolve()
        if read_file(str(path)) != self.stored:
            raise Failure(f"{self.path} has changed meanwhile, and stays as it is.", "Check it with `git diff`.")
        try:
            if content is None:
                path.unlink()
            else:
                mode = stat.S_IMODE(path.stat().st_mode) if path.exists() else 0o644
                path.parent.mkdir(parents=True, exist_ok=True)
                write_file(str(path), TreeFile(path.name, content, f"{mode:04o}"), None)
        except OSError as error:
            raise Failure(f"{self.path} cannot be written: {error.strerror}.", "Fix that, and try again.") from None
        self.stored = content
