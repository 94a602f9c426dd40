# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the text files that users name, and shows parts of them."""

from __future__ import annotations

import codecs
import pathlib

from corrente.errors import Failure


def decoded(content: bytes, name: str) -> str:
    """PowerShell's `>` writes UTF-16."""
    wide = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        text = content.decode("utf-16" if wide else "utf-8-sig")
    except UnicodeDecodeError:
        text = None
    if text is None or "\0" in text:
        raise Failure(f"{name} is not text in UTF-8.", "Save it as UTF-8, or encode binary data with base64.")
    return text


def read_text(path: pathlib.Path) -> str:
    name = printable(str(path))
    try:
        return decoded(path.read_bytes(), name)
    except OSError as error:
        raise Failure(f"{name} cannot be read: {error.strerror}.", "Create the file, or correct its path.") from None


def printable(text: str) -> str:
    return "".join(character if character.isprintable() else ascii(character)[1:-1] for character in text)
