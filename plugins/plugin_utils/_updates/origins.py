# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows templates to the variables that state an image's reference. Pure."""

from __future__ import annotations

import re
import typing as t

# A variable and the keys below it, such as platform_apps, web, image.
Keys = t.Sequence[str]
# A variable in a template, with its attributes and constant subscripts. The name of a method is left out.
VARIABLE = re.compile(r"""(?<![\w.])[A-Za-z_]\w*(?:\.\w+\b(?!\()|\[\s*["'][^"']+["']\s*\])*""")
KEY = re.compile(r"""["']([^"']+)["']|(\w+)""")
# A template may name itself.
MOST_STEPS = 10


def is_template(text: str) -> bool:
    return "{{" in text or "{%" in text


def pattern_of(reference: str, text: str) -> re.Pattern[str]:
    """In a template, a bare name such as `redis` counts only in quotes, and not as a subscript."""
    before = r"""(?<=["'])(?<!\[["'])""" if is_template(text) and ":" not in reference else r"(?<![\w./:@-])"
    return re.compile(rf"{before}{re.escape(reference)}(?![\w./:@-])")


def named_in(template: str) -> list[Keys]:
    return [[quoted or plain for quoted, plain in KEY.findall(found)] for found in VARIABLE.findall(template)]


def leaves_with(value: t.Any, keys: Keys, reference: str) -> t.Iterator[Keys]:
    if isinstance(value, dict):
        for key, item in value.items():
            yield from leaves_with(item, [*keys, str(key)], reference)
    elif isinstance(value, str) and value == reference:
        yield keys


def origins_of(variables: t.Mapping[str, t.Any], start: t.Iterable[Keys], reference: str) -> list[list[str]]:
    """The values with the whole reference that ``start`` leads to. ``variables`` still have their templates."""
    found, seen, waiting = [], set(), [(keys, 0) for keys in start]
    while waiting:
        keys, steps = waiting.pop()
        if tuple(keys) in seen or steps > MOST_STEPS:
            continue
        seen.add(tuple(keys))
        value, rest = variables.get(keys[0]), list(keys[1:])
        while rest and isinstance(value, dict):
            value = value.get(rest.pop(0))
        if isinstance(value, dict):
            # Its key is computed, as in images[stage].
            leaves = list(leaves_with(value, keys, reference))
            found += leaves if len(leaves) == 1 else []
        elif isinstance(value, str) and not rest and pattern_of(reference, value).search(value):
            found.append(keys)
        elif isinstance(value, str) and is_template(value):
            waiting += [([*named, *rest], steps + 1) for named in named_in(value)]
    return [[str(key) for key in keys] for keys in found]
