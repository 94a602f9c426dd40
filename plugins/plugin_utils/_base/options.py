# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A role's options with their types and formats: converts values, and says which are not accepted.

Ansible checks a role's arguments, but hands the role the values as they were given. `-e key=value` and AWX surveys give text.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.formats import LINE, NOT_NEGATIVE, Format, format_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of, read_yaml

# In a path of meta/formats.yml: the keys of a dictionary.
KEYS = "<key>"
SCALARS = ("int", "float", "bool")
NUMBER = re.compile(r"\s*[-+]?([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]{1,2})?\s*")


def typed_scalar(value: t.Any, kind: str) -> t.Any:
    """The value as YAML would have read it. What does not have the type stays, and validation reports it."""
    if kind == "bool" and value is not None:
        with contextlib.suppress(TypeError):
            return boolean(value)
    if kind in ("int", "float") and isinstance(value, str) and NUMBER.fullmatch(value):
        value = int(value) if value.strip().lstrip("+-").isdigit() else float(value)
    return int(value) if kind == "int" and isinstance(value, float) and value.is_integer() else value


@dataclasses.dataclass(frozen=True)
class Option:
    """An option, or a part of one. ``formats`` has the role's formats by path, or is None where the role states none."""

    path: str
    spec: t.Mapping[str, t.Any]
    formats: t.Mapping[str, t.Any] | None

    @property
    def kind(self) -> str:
        kind = str(self.spec.get("type", "str"))
        return str(self.spec.get("elements", "raw")) if kind == "list" else kind

    @property
    def format(self) -> Format | None:
        if self.formats is None:
            return None
        if self.path in self.formats:
            return format_of(self.formats[self.path])
        return LINE if self.kind in ("str", "path") else NOT_NEGATIVE if self.kind in ("int", "float") else None

    def part(self, key: t.Any) -> Option:
        """What a dictionary has under a key. A format of a dictionary without sub-options holds for all its values."""
        path, spec = f"{self.path}.{key}", (self.spec.get("options") or {}).get(key)
        return Option(path if spec or key == KEYS or path in (self.formats or ()) else self.path, spec or {"type": "raw"}, self.formats)

    @functools.cached_property
    def converts(self) -> bool:
        return self.kind in SCALARS or bool(self.format and self.format.convert) or any(self.part(key).converts for key in self.spec.get("options") or ())

    def converted(self, value: t.Any) -> t.Any:
        if isinstance(value, t.Mapping):
            return {key: self.part(key).converted(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.converted(item) for item in value]
        own = self.format
        return own.convert(value) if own and own.convert and value is not None else typed_scalar(value, self.kind)

    def refused(self, value: t.Any) -> t.Iterator[tuple[t.Any, str]]:
        """The parts of a value that their formats do not accept, each with what is accepted."""
        if isinstance(value, t.Mapping):
            for key, item in value.items():
                yield from self.part(KEYS).refused(key)
                yield from self.part(key).refused(item)
        elif isinstance(value, list):
            for item in value:
                yield from self.refused(item)
        elif value is not None and self.format and not self.format.accepts(typed_scalar(value, self.kind)):
            yield value, self.format.accepted


@functools.cache
def role_options(path: str) -> dict[str, Option]:
    """The options of the role in this directory."""
    file = os.path.join(path, "meta", "formats.yml")
    formats = (read_yaml(file) or {}) if os.path.isfile(file) else None
    return {name: Option(name, spec, formats) for name, spec in options_of(path).items()}


def typed_variables(variables: t.Mapping[str, t.Any], roles: t.Iterable[str], templar: t.Any) -> dict[str, t.Any]:
    """A task's variables, with the options of the roles in these directories converted."""
    found = dict(variables)
    templar = templar.copy_with_new_env(available_variables=found)
    for role in roles:
        file = os.path.join(role, "defaults", "main.yml")
        defaults = (read_yaml(file) or {}) if os.path.isfile(file) else {}
        for name, option in role_options(role).items():
            # Defaults have their types, and some take long to resolve.
            if name in found and option.converts and found[name] != defaults.get(name):
                # An option that cannot be resolved is an error only for a template that uses it.
                with contextlib.suppress(Exception):
                    found[name] = option.converted(templar.template(found[name]))
    return found
