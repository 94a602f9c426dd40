# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths and names of fields, as the inventory, the log and the servers' regular expressions write them. Pure.

The servers compare bytes. A path writes a byte as %E7, and a target as \\xe7.

Private to this collection.
"""

from __future__ import annotations

import re
import urllib.parse

# A byte takes four characters in a pattern, and nginx reads at most 4096 in one parameter.
PATH_BYTES, NAME_BYTES = 800, 200
COLLECTIONS = ("ARGS", "REQUEST_COOKIES", "REQUEST_HEADERS")
# ModSecurity's action `ctl` cannot name other targets.
PLAIN_TARGET = re.compile(rf"({'|'.join(COLLECTIONS)}):[A-Za-z0-9_.\[\]-]{{1,100}}")
# These are written as bytes. Ansible would take braces for a template, and the others are usually mistakes.
RESERVED_IN_PATH, RESERVED_IN_NAME = '?#;"\\{}<>', '"\\{}<>'
BYTE = re.compile(rb"\\x([0-9a-fA-F]{2})")


def as_bytes(text: str) -> bytes:
    return text.encode(errors="surrogatepass")


def path_bytes(path: str) -> bytes:
    return urllib.parse.unquote_to_bytes(as_bytes(path))


def name_bytes(name: str) -> bytes:
    return BYTE.sub(lambda found: bytes([int(found[1], 16)]), as_bytes(name))


def readable(raw: bytes, reserved: str, byte_format: str) -> str:
    """Letters of any script stay letters. What is invisible, reserved or not UTF-8 is written as bytes."""
    parts = []
    for character in raw.decode(errors="surrogateescape"):
        if character.isprintable() and character not in reserved:
            parts.append(character)
        else:
            parts += [byte_format.format(byte) for byte in character.encode(errors="surrogateescape")]
    return "".join(parts)


def written_path(raw: bytes) -> str:
    return readable(raw, f"%{RESERVED_IN_PATH}", "%{:02X}")


def written_target(logged: str) -> str:
    """Empty if an exclusion cannot name it."""
    target = readable(name_bytes(logged), RESERVED_IN_NAME, "\\x{:02x}")
    return target if is_target(target) else ""


def is_path(text: str) -> bool:
    is_written = text.isprintable() and set(text).isdisjoint(RESERVED_IN_PATH)
    return is_written and text.startswith("/") and (len(path_bytes(text)) <= PATH_BYTES or is_plain_path(text))


def is_plain_path(text: str) -> bool:
    return bool(re.fullmatch(r"[A-Za-z0-9._~/-]*", text))


def is_target(text: str) -> bool:
    collection, _colon, name = text.partition(":")
    is_written = name.isprintable() and set(BYTE.sub(b"", as_bytes(name))).isdisjoint(RESERVED_IN_NAME.encode())
    return is_written and collection in COLLECTIONS and 0 < len(name_bytes(name)) <= NAME_BYTES


def literal(raw: bytes, kept: str = "") -> str:
    """A regular expression for these bytes. It has no character that nginx or ModSecurity would read as syntax."""
    parts = []
    for character in raw.decode("latin-1"):
        if character in kept or (character.isascii() and character.isalnum()):
            parts.append(character)
        else:
            parts.append("[.]" if character == "." else f"\\x{ord(character):02x}")
    return "".join(parts)


def path_pattern(path: str) -> str:
    """A path matches whole segments, as a route does."""
    return f"^{literal(path_bytes(path).rstrip(b'/'), '_~/-')}(?:/|$)"


def is_below(path: str, parent: str, flags: int = 0) -> bool:
    return bool(re.match(path_pattern(parent).encode(), path_bytes(path), flags))
