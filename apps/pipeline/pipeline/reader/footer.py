# SPDX-License-Identifier: GPL-3.0-or-later
"""Find where a table ends among the last records of a file or sheet."""

from __future__ import annotations

import re

from ..errors import ReadError, quoted
from .header import is_value, text_of
from .options import Options
from .records import Record
from .usage import TOTAL

# So many records at the end may be a footer.
LINES = 30
_LABELS = r"fontes?|sources?|notas?|notes?|obs|observa\w+|legenda|elabora\w+|total\b[\w ]*|(?:gerado|emitido|atualizado|generated|exported|printed)\b[\w ]*"
# What begins a footer in a line as wide as the table, and what else does so in a shorter one
_NOTE = re.compile(rf"(?i)(?:{_LABELS})\.?\s*:|\([0-9.,]+ (?:rows?|linhas?|registros?)\b.*\)$")
_SHORT_NOTE = re.compile(rf"(?i)(?:{_LABELS})\s+\S|\*+ ?\w|\([0-9*]\) |[0-9.,]+ (?:rows?|records?|linhas?|registros?)\b|(?:fim|end) (?:do|de|of) ")
_TOTAL = re.compile(f"(?i)(?:{TOTAL}):?")


def count_footers(tail: list[Record], head: list[Record], width: int, options: Options) -> int:
    """How many of the last records, none of which is blank, stand below the table. `head` has the table's first rows."""
    if options.skip_footer is not None:
        return min(options.skip_footer, len(tail))
    if width == 1:
        return 0
    end = len(tail)
    while end and (len(tail[end - 1].filled) == 1 or len(tail[end - 1].cells) < width or _NOTE.fullmatch(tail[end - 1].filled[0])):
        end -= 1
    left = min((row.indent for row in head[:-1] if row.line < tail[-1].line), default=0) if tail else 0
    start = next((index for index in range(end, len(tail)) if _starts_footer(tail, index, width, left)), len(tail))
    if start:
        _refuse_doubtful(tail, start - 1, head, options)
    return len(tail) - start


def _apart(tail: list[Record], index: int) -> bool:
    return index > 0 and tail[index].line > tail[index - 1].line + tail[index - 1].span


def _starts_footer(tail: list[Record], index: int, width: int, left: int) -> bool:
    """`left` is the table's first column that has values."""
    row = tail[index]
    if _NOTE.match(row.filled[0]) and (len(row.filled) == 1 or len(row.cells) < width or not _TOTAL.fullmatch(row.filled[0])):
        return row.indent <= left or _apart(tail, index)
    if len(row.filled) > 1 or is_value(row.filled[0]):
        return False
    short, note = len(row.cells) < width, bool(_SHORT_NOTE.match(row.filled[0]))
    return short + note + _apart(tail, index) >= 2


def _refuse_doubtful(tail: list[Record], index: int, head: list[Record], options: Options) -> None:
    """Refuse a last row that may be a sum or a note: it would be wrong to load it, or wrong to drop it."""
    row = tail[index]
    label, *rest = row.filled
    others = [other for other in (*head, *tail[:index]) if other.line < row.line]
    if not others:
        return
    total = not options.usage.totals and bool(_TOTAL.fullmatch(label)) and all(map(is_value, rest)) and not any(label in other.filled for other in others)
    note = not rest and not is_value(label) and _apart(tail, index) and all(len(other.filled) > 1 for other in others)
    if total or note:
        what = "a row of totals" if total else "a note"
        raise ReadError(
            f"line {row.line}: {quoted(text_of(row))} seems to be {what}; set skip_footer: {len(tail) - index} to leave it out, "
            f"or skip_footer: {len(tail) - index - 1} to load it"
        )
