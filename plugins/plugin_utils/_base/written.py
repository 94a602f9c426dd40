# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the inventory's files say, as opposed to what YAML makes of it: 1.10 is not 1.1, and NO is not false.

Ansible tags keys and most values with their file, line and column. The file is parsed again to find the text there.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import datetime
import functools
import os
import re
import typing as t

import yaml
from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ansible_internals

LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
Place = tuple[int, int]


class Unquoted(str):
    """The text of a value that YAML reads as something else."""


class Document:
    """The nodes of a file. ``scalars`` has them by their place, and ``values`` by the place of their key."""

    def __init__(self, text: str) -> None:
        self.text, self.root = text, yaml.compose(text, Loader=LOADER)
        self.scalars: dict[Place, yaml.Node] = {}
        self.values: dict[Place, yaml.Node] = {}
        for node in nodes_below(self.root):
            if isinstance(node, yaml.ScalarNode):
                self.scalars[place_of(node)] = node
            elif isinstance(node, yaml.MappingNode):
                self.values.update({place_of(key): value for key, value in node.value})


def place_of(node: yaml.Node) -> Place:
    return node.start_mark.line + 1, node.start_mark.column + 1


def nodes_below(root: yaml.Node | None) -> t.Iterator[yaml.Node]:
    """Each node once, however many aliases it has."""
    seen, waiting = set(), [root] if root else []
    while waiting:
        node = waiting.pop()
        if id(node) not in seen:
            seen.add(id(node))
            yield node
            if isinstance(node, yaml.MappingNode):
                waiting += [part for pair in node.value for part in pair]
            elif isinstance(node, yaml.SequenceNode):
                waiting += node.value


@functools.lru_cache(maxsize=64)
def parsed(loader: t.Any, path: str, _changed: int) -> Document:
    return Document(str(loader.get_text_file_contents(path)))


def document_of(loader: t.Any, path: str | None) -> Document | None:
    """None for what is no YAML file that can be read, such as the script of an AWX inventory."""
    with contextlib.suppress(OSError, AnsibleError, yaml.YAMLError):
        return parsed(loader, path, os.stat(path).st_mtime_ns) if path else None
    return None


def node_at(loader: t.Any, tagged: t.Any, of_key: bool) -> yaml.Node | None:
    origin = ansible_internals.origin_of(tagged)
    document = document_of(loader, origin.path) if origin else None
    if not origin or not document:
        return None
    return (document.values if of_key else document.scalars).get((origin.line_num or 0, origin.col_num or 0))


def differing_text(value: t.Any, node: yaml.Node | None) -> str:
    """The node's text, if the value is what YAML makes of it and reads differently."""
    if not isinstance(node, yaml.ScalarNode) or node.style or node.value == (str(value).lower() if isinstance(value, bool) else str(value)):
        return ""
    with contextlib.suppress(yaml.YAMLError, ValueError):
        return str(node.value) if repr(yaml.load(node.value, Loader=LOADER)) == repr(value) else ""
    return ""


def as_written(loader: t.Any, value: t.Any, key: t.Any = None, node: yaml.Node | None = None, nulls: bool = False) -> t.Any:
    """A value with the text of its file in place of each number, date and boolean that would read differently.

    ``key`` is the one that the value has there. With ``nulls``, the words for null are texts too.
    """
    if isinstance(value, t.Mapping):
        return {name: as_written(loader, item, name, nulls=nulls) for name, item in value.items()}
    if not isinstance(value, (list, int, float, datetime.date)) and not (nulls and value is None):
        return value
    node = node or node_at(loader, key, of_key=True)
    if isinstance(value, list):
        items = node.value if isinstance(node, yaml.SequenceNode) and len(node.value) == len(value) else [None] * len(value)
        return [as_written(loader, item, node=each) for item, each in zip(value, items, strict=True)]
    # A template such as "{{ vault_pin }}" gives a number that knows its own place.
    text = differing_text(value, node) or differing_text(value, node_at(loader, value, of_key=False))
    return Unquoted(text) if text else value


def unquoted_in(value: t.Any, name: str) -> t.Iterator[str]:
    """The name of each part that `as_written` has replaced."""
    if isinstance(value, Unquoted):
        yield name
    elif isinstance(value, t.Mapping):
        for key, item in value.items():
            yield from unquoted_in(item, f"{name}.{key}")
    elif isinstance(value, list):
        for at, item in enumerate(value):
            yield from unquoted_in(item, f"{name}[{at}]")


def shown_place(path: str, line: int) -> str:
    relative = os.path.relpath(path)
    return f"{path if relative.startswith('..') else relative}:{line}"


def origin_of(variables: t.Mapping[str, t.Any], name: str) -> str | None:
    """File and line of a variable's part such as a.b[0].c, or of the nearest one above it that a file has."""
    found = None
    value: t.Any = variables
    rest = f".{name}"
    while rest:
        if isinstance(value, t.Mapping):
            # A key may have dots itself.
            keys = [key for key in value if f"{rest}.".startswith((f".{key}.", f".{key}["))]
            if not keys:
                break
            tagged = max(keys, key=lambda key: len(str(key)))
            value, rest = value[tagged], rest.removeprefix(f".{tagged}")
        elif isinstance(value, list) and (index := re.match(r"\[(\d+)\]", rest)) and int(index[1]) < len(value):
            tagged = value = value[int(index[1])]
            rest = rest.removeprefix(index[0])
        else:
            break
        origin = ansible_internals.origin_of(tagged) or ansible_internals.origin_of(value)
        if origin and origin.path and origin.line_num:
            found = shown_place(origin.path, origin.line_num)
    return found
