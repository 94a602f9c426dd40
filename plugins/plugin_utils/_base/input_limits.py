# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The limits of the files that users bring, as docs/validation.md#limits-of-files states them. Pure.

Private to this collection.
"""

from __future__ import annotations

import codecs
import contextlib
import dataclasses
import typing as t

import yaml

from .written import LOADER

MAX_BYTES = 4 * 2**20
MAX_VALUES = 200_000
MAX_DEPTH = 64
SIZE = f"{MAX_BYTES // 2**20} MiB"
SAVE_AS_UTF8 = "Save it as UTF-8."


class Refused(Exception):
    """A file is beyond a limit, or is not text. No message quotes the file, which may have secrets."""

    def __init__(self, cause: str, advice: str) -> None:
        super().__init__(f"{cause} {advice}")
        self.cause, self.advice = cause, advice


@dataclasses.dataclass(slots=True)
class Extent:
    """Of a YAML node in which each alias is replaced by what it stands for."""

    values: int = 0
    characters: int = 0
    depth: int = 0


def check_bytes(count: int, name: str) -> None:
    if count > MAX_BYTES:
        raise Refused(f"{name} is larger than {SIZE}.", f"Accepted is at most {SIZE}. Check that it is the right file.")


def encoding_fault(content: bytes) -> str:
    """Why this is not text in UTF-8. Empty if it is."""
    if content.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return "it is in UTF-32"
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return "it is in UTF-16"
    if b"\0" in content:
        return "it has zero bytes, as UTF-16 and binary data do"
    try:
        content.decode()
    except UnicodeDecodeError as error:
        line = content.count(b"\n", 0, error.start) + 1
        return f"line {line} has a character in another encoding, such as Windows-1252"
    return ""


def check_extent(total: Extent, name: str, line: int) -> None:
    if total.depth > MAX_DEPTH:
        cause = f"{name} is nested more than {MAX_DEPTH} levels deep in line {line}."
        raise Refused(cause, f"Accepted are at most {MAX_DEPTH} levels, with those that aliases bring.")
    if total.values > MAX_VALUES or total.characters > MAX_BYTES:
        limit = f"{MAX_VALUES:,} keys and values" if total.values > MAX_VALUES else f"{SIZE} of text"
        cause = f"{name} has more than {limit} by line {line}, where each alias counts as what it stands for."
        raise Refused(cause, f"Accepted are at most {limit}. Remove entries, or aliases of other aliases.")


def check_yaml(text: str, name: str) -> None:
    """Builds no value, and stops at the first limit. It leaves errors of syntax to the reader that follows."""
    anchors: dict[str, Extent] = {}
    # Each open collection has its anchor, and the total before it began.
    opened: list[tuple[str | None, Extent]] = []
    # Its depth is the deepest level that the innermost open collection has reached.
    total = Extent()
    events: t.Iterable[t.Any] = yaml.parse(text, Loader=LOADER)
    with contextlib.suppress(yaml.YAMLError):
        for event in events:
            if isinstance(event, yaml.ScalarEvent):
                total.values += 1
                total.characters += len(event.value)
                if event.anchor:
                    anchors[event.anchor] = Extent(1, len(event.value))
            elif isinstance(event, yaml.AliasEvent):
                target = anchors.get(str(event.anchor), Extent(1))
                total.values += target.values
                total.characters += target.characters
                total.depth = max(total.depth, len(opened) + target.depth)
            elif isinstance(event, yaml.CollectionStartEvent):
                opened.append((event.anchor, Extent(total.values, total.characters, total.depth)))
                total.values += 1
                total.depth = len(opened)
                if event.anchor:
                    # An alias inside its own anchor has no end.
                    anchors[event.anchor] = Extent(depth=MAX_DEPTH)
            elif isinstance(event, yaml.CollectionEndEvent):
                anchor, before = opened.pop()
                if anchor:
                    values, characters = total.values - before.values, total.characters - before.characters
                    anchors[anchor] = Extent(values, characters, total.depth - len(opened))
                total.depth = max(total.depth, before.depth)
            check_extent(total, name, event.start_mark.line + 1)
