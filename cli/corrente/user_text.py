# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the text files that users name, and shows parts of them."""

from __future__ import annotations

import codecs
import contextlib
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import input_limits
from corrente.errors import Failure
from corrente.text import printable

# A byte order mark may precede the first one.
COMMENT = re.compile(rb"(?m)^(?:\xef\xbb\xbf)?[ \t]*+#.*")


@contextlib.contextmanager
def within_limits() -> t.Iterator[None]:
    try:
        yield
    except input_limits.Refused as refused:
        raise Failure(refused.cause, refused.advice) from None


def decoded(content: bytes, name: str, comments: bool = False) -> str:
    """PowerShell's `>` writes UTF-16. With ``comments``, a line that begins with # may have any encoding."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        with contextlib.suppress(UnicodeDecodeError):
            if "\0" not in (text := content.decode("utf-16")):
                return text
    elif comments and b"\0" not in content:
        content = COMMENT.sub(lambda line: line[0].decode(errors="replace").encode(), content)
    if fault := input_limits.encoding_fault(content):
        raise Failure(f"{name} is not text in UTF-8: {fault}.", "Save it as UTF-8, or encode binary data with base64.")
    return content.decode("utf-8-sig")


def read_stream(stream: t.BinaryIO, name: str, comments: bool = False) -> str:
    content = stream.read(input_limits.MAX_BYTES + 1)
    with within_limits():
        input_limits.check_bytes(len(content), name)
    return decoded(content, name, comments)


def read_text(path: pathlib.Path, comments: bool = False) -> str:
    name = printable(str(path))
    try:
        with path.open("rb") as stream:
            return read_stream(stream, name, comments)
    except OSError as error:
        raise Failure(f"{name} cannot be read: {error.strerror}.", "Create the file, or correct its path.") from None


def read_yaml_text(path: pathlib.Path) -> str:
    """The text of a file that is safe to parse."""
    text = read_text(path)
    with within_limits():
        input_limits.check_yaml(text, printable(str(path)))
    return text
