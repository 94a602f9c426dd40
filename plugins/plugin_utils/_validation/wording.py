# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How findings put values, names and amounts into words.

Private to this collection.
"""

from __future__ import annotations

import difflib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.characters import character_name, first_odd
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain


def show(value: t.Any, secret: bool = False) -> str:
    """A value for a report: short, on one line, and never a secret."""
    if secret:
        if isinstance(value, str):
            return f"<secret, {len(value)} characters>"
        return f"<secret, {type_name(value)}>"
    if isinstance(value, bool):
        return "true" if value else "false"
    text = repr(str(value)) if isinstance(value, str) else str(plain(value))
    text = text if len(text) <= 160 else text[:157] + "..."
    odd = first_odd(value) if isinstance(value, str) else ""
    return f"{text} with {character_name(odd)}" if odd else text


def type_name(value: t.Any) -> str:
    for kind, name in ((bool, "bool"), (int, "int"), (float, "float"), (str, "str"), (t.Mapping, "dict"), (list, "list")):
        if isinstance(value, kind):
            return name
    return "null" if value is None else type(value).__name__


def quantity(count: int, noun: str) -> str:
    return f"{count} {noun}" if count == 1 else f"{count} {noun}s"


def listing(names: t.Iterable[str]) -> str:
    names = [str(name) for name in names]
    return " and ".join([", ".join(names[:-1]), names[-1]] if len(names) > 1 else names)


def closest(name: str, known: t.Iterable[str]) -> str | None:
    found = difflib.get_close_matches(name, list(known), n=1, cutoff=0.6)
    return found[0] if found else None
