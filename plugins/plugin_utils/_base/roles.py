# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the roles of a collection say about themselves, read from their files.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import os
import re
import typing as t

import yaml

try:
    from yaml import CSafeLoader as Loader
except ImportError:
    from yaml import SafeLoader as Loader  # type: ignore[assignment]


class RoleLoader(Loader):
    """Takes Ansible's tags, such as !unsafe, for text."""


RoleLoader.add_multi_constructor("!", lambda loader, tag, node: node.value)


def read_yaml(path: str) -> t.Any:
    """Read once, so callers must not change the result."""
    return _read_yaml(os.path.realpath(path))


@functools.cache
def _read_yaml(path: str) -> t.Any:
    with open(path, encoding="utf-8") as stream:
        return yaml.load(stream, Loader=RoleLoader)  # noqa: S506 -- a safe loader


@dataclasses.dataclass(frozen=True)
class Role:
    """What a role says about itself."""

    name: str
    path: str
    options: dict[str, dict[str, t.Any]]
    dependencies: tuple[str, ...]
    words: frozenset[str]


def _meta(path: str, file: str) -> dict[str, t.Any]:
    full = os.path.join(path, "meta", file)
    return (read_yaml(full) or {}) if os.path.isfile(full) else {}


def options_of(path: str) -> dict[str, dict[str, t.Any]]:
    """The options of all entry points of a role together."""
    entries = (_meta(path, "argument_specs.yml") or _meta(path, "main.yml")).get("argument_specs") or {}
    return {name: spec for entry in entries.values() for name, spec in (entry.get("options") or {}).items()}


def dependencies_of(path: str, collection: str = "novacorrente.platform") -> tuple[str, ...]:
    dependencies = []
    for item in _meta(path, "main.yml").get("dependencies") or []:
        role = item if isinstance(item, str) else str(item.get("role") or item.get("name"))
        dependencies.append(role.removeprefix(f"{collection}."))
    return tuple(dependencies)


def load_role(path: str, collection: str = "novacorrente.platform") -> Role:
    return Role(os.path.basename(path), path, options_of(path), dependencies_of(path, collection), _words(path))


def load_roles(directory: str, collection: str = "novacorrente.platform") -> dict[str, Role]:
    """Roles of a collection that have argument specs."""
    names = [name for name in sorted(os.listdir(directory)) if os.path.isfile(os.path.join(directory, name, "meta", "argument_specs.yml"))]
    return {name: load_role(os.path.join(directory, name), collection) for name in names}


IDENTIFIER = re.compile(r"[A-Za-z_]\w+")


def _words(role: str) -> frozenset[str]:
    """All words in a role's templates, to see which variables of other roles it uses."""
    texts = []
    for base, _folders, names in os.walk(os.path.join(role, "templates")):
        for name in names:
            if name.endswith(".j2"):
                with open(os.path.join(base, name), encoding="utf-8", errors="replace") as stream:
                    texts.append(stream.read())
    return frozenset(IDENTIFIER.findall("\n".join(texts)))
