# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the values of the vault in a text, and puts placeholders in their place. Pure."""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import re
import typing as t
import urllib.parse

# A shorter value of the vault may be in a text by chance.
SHORTEST_SECRET = 8


def placeholder(name: str) -> str:
    """Each copy puts a random value of its own in its place."""
    return f"@@copy:{name}@@"


def in_base64(data: bytes) -> t.Iterator[str]:
    """By itself, and the characters that depend only on it wherever it stands in a longer text."""
    yield base64.b64encode(data).decode()
    for start in range(3):
        yield base64.b64encode(data[start : len(data) - (len(data) - start) % 3]).decode()


def forms_of(value: str) -> set[str]:
    """A value as it is, and as the filters trim, urlencode, to_json, quote, b64encode and b64decode leave it."""
    found = set()
    for text in (value, value.strip()):
        data = text.encode(errors="surrogateescape")
        found |= {text, urllib.parse.quote(data), urllib.parse.quote(data, safe=""), urllib.parse.quote_plus(data)}
        found |= {json.dumps(text)[1:-1], json.dumps(text, ensure_ascii=False)[1:-1], text.replace("'", "'\"'\"'")}
        found.update(in_base64(data))
    with contextlib.suppress(ValueError):
        found.add(base64.b64decode(value, validate=True).decode())
    return {form.strip() for form in found if form.strip()}


class Vault:
    """``values`` are by variable. Those in ``kept`` stay, also where another value is a part of them."""

    def __init__(self, values: t.Mapping[str, str], kept: t.Collection[str] = ()) -> None:
        self.values, self.kept = values, kept

    @functools.cached_property
    def replacements(self) -> dict[str, str | None]:
        """By form, with single blanks. None for one that stays."""
        found: dict[str, str | None] = {}
        for name, value in sorted(self.values.items()):
            for form in forms_of(value) if len(value) >= SHORTEST_SECRET else ():
                if len(form) >= SHORTEST_SECRET or form == value.strip():
                    found[" ".join(form.split())] = placeholder(name)
        for value in self.kept:
            found.update({" ".join(form.split()): None for form in forms_of(value) if len(form) >= SHORTEST_SECRET})
        return found

    def has(self, text: str) -> bool:
        return any(text.strip() == value.strip() for value in self.values.values())

    def keeping(self, values: t.Iterable[str]) -> Vault:
        return Vault(self.values, [*self.kept, *values])

    def without_words(self) -> Vault:
        """For texts that seldom have a secret, but may well have a weak password such as `wordpress` by chance."""
        values = {name: value for name, value in self.values.items() if not re.fullmatch("[a-z]{1,12}", value)}
        return Vault(values, self.kept)

    def removed_from(self, text: str) -> str:
        """Blanks and line breaks in a value may differ, as after the filter indent."""
        compact = " ".join(text.split())
        present = sorted((form for form in self.replacements if form in compact), key=len, reverse=True)
        pattern = "|".join(r"\s+".join(map(re.escape, form.split())) for form in present)

        def replacement(match: re.Match[str]) -> str:
            return self.replacements[" ".join(match[0].split())] or match[0]

        return re.sub(pattern, replacement, text) if present else text
