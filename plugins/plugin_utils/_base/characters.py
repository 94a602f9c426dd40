# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and names the characters that pasted text brings, which are invisible or look like others. Pure."""

from __future__ import annotations

import unicodedata

LOOK_ALIKES = {
    **dict.fromkeys("\u201c\u201d\u201e", '"'),
    **dict.fromkeys("\u2018\u2019", "'"),
    **dict.fromkeys("\u2010\u2011\u2013\u2014\u2212", "-"),
    "\uff1a": ":",
}


def character_name(character: str) -> str:
    """Names a character that may be invisible, or look like another."""
    if character.isascii() and character.isprintable() and character != " ":
        return f"the character {character}"
    name = {"\t": "tab"}.get(character) or unicodedata.name(character, "control character").lower()
    return f"the character U+{ord(character):04X} ({name})"


def meant_by(character: str) -> str:
    """Returns the plain character that this one looks like, or nothing for an invisible one."""
    category = unicodedata.category(character)
    if category == "Cf":
        return ""
    return " " if category.startswith("Z") else LOOK_ALIKES.get(character, character)


def as_meant(text: str) -> str:
    return "".join(map(meant_by, text))


def first_odd(text: str) -> str:
    """Returns the first character that is invisible or looks like another. Empty if there is none."""
    if text.isascii():
        return ""
    return next((character for character in text if meant_by(character) != character), "")
