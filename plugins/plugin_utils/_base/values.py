# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables of hosts as rules get them, and their values as plain types and numbers.

Private to this collection.
"""

from __future__ import annotations

import typing as t

import yaml
from ansible.module_utils.parsing.convert_bool import boolean

from .sizes import MIB, in_bytes

Values = t.Mapping[str, t.Any]
Hosts = t.Mapping[str, Values]
Groups = t.Mapping[str, t.Sequence[str]]


def plain(value: t.Any) -> t.Any:
    """The same value as plain Python types, without Ansible's tags."""
    if isinstance(value, bool) or value is None:
        return value
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    if isinstance(value, str):
        return str(value)
    if isinstance(value, t.Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple, set)):
        return [plain(item) for item in value]
    return str(value)


def texts(value: t.Any) -> list[str]:
    """The texts of a variable: itself, or the items of a list, such as MongoDB's keys."""
    return [item for item in (value if isinstance(value, list) else [value]) if isinstance(item, str) and item]


def is_on(variables: Values, name: str, default: bool = False) -> bool:
    """Tells whether a switch is on in unrendered variables. A template counts as true."""
    value = variables.get(name, default)
    return "{{" in str(value) or bool(boolean(value, strict=False))


def number(value: t.Any, default: float) -> float:
    """A number, also where a variable does not have the type it should; that is reported elsewhere."""
    try:
        return float(value)
    except (TypeError, ValueError):
        return default


def mebibytes(value: t.Any) -> float | None:
    size = in_bytes(value)
    return None if size is None else size / MIB


def yaml_quoted(text: str) -> str:
    """JSON would leave characters unescaped that YAML refuses, or takes for a line break."""
    return yaml.safe_dump("".join(text), default_style='"', allow_unicode=True, width=float("inf")).rstrip("\n")
