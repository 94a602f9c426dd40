# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and replaces an image's reference in the files of an inventory. All other bytes stay."""

from __future__ import annotations

import functools
import pathlib
import stat
import typing as t

import yaml

from ...module_utils._base.files import replaced
from .._base.inventory import inventory_files
from .._base.places import LOCK_FILE
from .origins import Keys, is_template, pattern_of


class Place(t.NamedTuple):
    """Where a reference begins, counted in characters. An alias has the place of its anchor."""

    file: pathlib.Path
    start: int


@functools.lru_cache(maxsize=16)
def root_of(text: str) -> yaml.Node | None:
    try:
        return yaml.compose(text, Loader=yaml.SafeLoader)
    except yaml.YAMLError:
        return None


def node_at(node: yaml.Node | None, keys: Keys) -> yaml.Node | None:
    for key in keys:
        if not isinstance(node, yaml.MappingNode):
            return None
        yaml.constructor.SafeConstructor().flatten_mapping(node)
        node = next((value for name, value in reversed(node.value) if name.value == key), None)
    return node


def starts_in(text: str, keys: Keys, reference: str) -> list[int]:
    node = node_at(root_of(text), keys)
    if not isinstance(node, yaml.ScalarNode):
        return []
    found = pattern_of(reference, node.value).finditer(text, node.start_mark.index, node.end_mark.index)
    starts = [match.start() for match in found]
    if is_template(node.value):
        return starts
    # An anchor before the value may have the same name.
    return starts[-1:] if node.value == reference else []


def text_in(file: pathlib.Path) -> str:
    """With its own line ends."""
    return file.read_bytes().decode(errors="surrogateescape")


def places_of(directory: str, origins: t.Collection[Keys], reference: str) -> set[Place]:
    """A file that other inventories share is left alone."""
    root = pathlib.Path(directory).resolve()
    found: set[Place] = set()
    files = {pathlib.Path(path).resolve() for path in inventory_files([directory])} - {root / LOCK_FILE}
    for file in files:
        if file.is_relative_to(root) and reference in (text := text_in(file)):
            for keys in origins:
                found.update(Place(file, start) for start in starts_in(text, keys, reference))
    return found


def replace(directory: str, origins: t.Collection[Keys], reference: str, new: str) -> list[pathlib.Path]:
    """Returns the files that have changed."""
    texts: dict[pathlib.Path, str] = {}
    for file, start in sorted(places_of(directory, origins, reference), reverse=True):
        text = texts.get(file) or text_in(file)
        texts[file] = text[:start] + new + text[start + len(reference) :]
    for file, text in texts.items():
        with replaced(file, mode=stat.S_IMODE(file.stat().st_mode)) as stream:
            stream.write(text.encode(errors="surrogateescape"))
    return sorted(texts)
