# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the text files that users name, and shows parts of them."""

from __future__ import annotations

import codecs
import pathlib
import re

from corrente.errors import Failure


def decoded(content: bytes, name: str, comments: bool = False) -> str:
    """PowerShell's `>` writes UTF-16. With ``comments``, a line that begins with # may have any encoding."""
    wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    if comments and not wide:
        content = re.sub(rb"(?m)^[ \t]*#.*", lambda line: line[0].decode(errors="replace").encode(), content)
    try:
        text = content.decode("utf-16" if wide else "utf-8-sig")
    except UnicodeDecodeError:
        text = None
    if text is None or "\0" in text:
        raise Failure(f"{name} is not text in UTF-8.", "Save it as UTF-8, or encode binary data with base64.")
    return text


def read_text(path: pathlib.Path, comments: bool = False) -> str:
    name = printable(str(path))
    try:
        return decoded(path.read_bytes(), name, comments)
    except OSError as error:
        raise Failure(f"{name} cannot be read: {error.strerror}.", "Create the file, or correct its path.") from None


def printable(text: str) -> str:
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in text)
