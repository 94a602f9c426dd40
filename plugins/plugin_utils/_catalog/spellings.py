# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds regular expressions for the spellings of a path that an application may take for that path. Pure.

They are matched without regard to case, against the path as it was sent and as nginx has decoded it. No repeated part
can match a text in two ways, so a long path cannot make them slow.
"""

from __future__ import annotations

import urllib.parse


def character(code: int) -> str:
    """Returns the pattern of a byte of a path, plain or percent-encoded."""
    byte = bytes([code])
    encoded = sorted({f"%{each.hex()}" for each in (byte.lower(), byte.upper())})
    plain = byte.decode() if byte.isalnum() else rf"\x{byte.hex()}"
    return f"(?:{'|'.join([plain, *encoded])})"


DOT = character(ord("."))
# Some servers take a backslash for a slash. nginx's configuration would change a literal one.
OTHER_SLASH = r"\x5c|%2f|%5c"
# Java's servers drop these from each segment.
PARAMETERS = "(?:;[^/]*)?"
SEPARATOR = f"(?:{DOT}?{PARAMETERS}/|{OTHER_SLASH})"
# nginx and the application may disagree on where `..` leads.
PARENT = f"(?:/|{OTHER_SLASH}){DOT}{DOT}(?:[/;]|{OTHER_SLASH}|$)"


def pattern_of(path: str, is_exact: bool) -> str:
    """Returns the pattern of a path. Unless it ``is_exact``, that also matches all paths below it."""
    parts = urllib.parse.unquote_to_bytes(path).split(b"/")
    segments = ["".join(map(character, part)) for part in parts if part]
    end = rf"{SEPARATOR}*{PARAMETERS}\s*$" if is_exact else rf"(?:{SEPARATOR}|;|\s*$)"
    return "^" + "".join(f"{SEPARATOR}+{segment}" for segment in segments) + end
