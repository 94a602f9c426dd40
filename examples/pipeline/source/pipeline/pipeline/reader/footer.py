# SPDX-License-Identifier: GPL-3.0-or-later
"""Find where a table ends among the last records of a file or sheet."""

from __future__ import annotations

import re

from ..errors import ReadError, quoted
from .header import is_value, text_of
from .options import Options
from .records import Record
from .report import Report
from .usage import TOTAL

# So many records at the end may be a footer. Above the last SHORT_LINES, each must be one text.
LINES = 1000
SHORT_LINES = 30
_LABELS = (
    r"fontes?|sources?|notas?|notes?|obs|observa\w+|legenda?|elabora\w+|"
    r"(?:total|gerado|emitido|atualizado|generated|exported|printed|data from|last updated?|última atualização)\b[\w ]*"
)
# What begins a footer in a line as wide as the table, and what else does so in a shorter one
_NOTE = re.compile(rf"(?i)(?:{_LABELS})\.?\s*:|\([0-9.,]+ (?:rows?|linhas?|registros?)\b.*\)$")
_SHORT_NOTE = re.compile(rf"(?i)(?:{_LABELS})\s+\S|\*+ ?\w|\([0-9*]\) |[0-9.,]+ (?:rows?|records?|linhas?|registros?)\b|(?:fim|end) (?:do|de|of) ")
_ANY_LABEL = re.compile(r"[^\W\d][\w ]*: ")
_LEGEND = re.compile(r"(?i)legenda?:?")
_TOTAL = re.compile(f"(?i)(?:{TOTAL}):?")


def is_lone_text(row: Record) -> bool:
    """Whether the record has one filled cell, which is no number and no date."""
    return len(row.filled) == 1 and not is_value(row.filled[0])


def without_notes(rows: list[Record]) -> list[Record]:
    """The records above the labelled notes at the end, which must not count when the table's shape is detected."""
    legend = end = _legend_start(rows)
    while end and len(rows[end - 1].filled) == 1:
        end -= 1
    if sum(len(row.filled) > 1 for row in rows[:end]) < 2:
        return rows
    for index in range(end, legend):
        if _NOTE.match(rows[index].filled[0]):
            return rows[:index]
    return rows[:legend]


def _legend_start(rows: list[Record]) -> int:
    """The index of the heading of a list of signs and their meanings at the end, or else the number of records."""
    for index in reversed(range(len(rows))):
        first, *rest = rows[index].filled
        if len(rest) > 1 or any(map(is_value, rest)):
            break
        if not rest and _LEGEND.fullmatch(first) and _is_legend(rows, index):
            return index
    return len(rows)


def _is_legend(rows: list[Record], index: int) -> bool:
    """Whether the heading follows labelled notes, or follows a blank line and explains a sign such as `-`."""
    for row in reversed(rows[:index]):
        if not is_lone_text(row):
            break
        if _NOTE.match(row.filled[0]):
            return True
    entries = [row.filled for row in rows[index + 1 :]]
    has_sign = any(re.fullmatch(r"\W+", entry[0]) for entry in entries)
    return _apart(rows, index) and has_sign and all(len(entry) == 2 for entry in entries)


def count_footers(tail: list[Record], head: list[Record], width: int, options: Options, report: Report) -> int:
    """How many of the last records, none of which is blank, stand below the table. `head` has the table's first rows."""
    if options.skip_footer is not None:
        return min(options.skip_footer, len(tail))
    if not tail:
        return 0
    rows = [row for row in head if row.line < tail[0].line] + tail
    first = len(rows) - len(tail)
    if width == 1:
        return _below_one_column(rows, first, report)
    start = _footer_start(rows, first, width)
    notes = _unlabelled_start(rows[:start], first)
    _refuse_totals(rows, notes, options)
    if notes < start:
        _report_last_notes(rows, notes, start, options, report)
    _warn_of_inner_note(rows[:notes], report)
    return len(rows) - start


def _below_one_column(rows: list[Record], first: int, report: Report) -> int:
    """A note differs from the rows only if these are numbers or dates."""
    for index, row in enumerate(rows):
        if index and _NOTE.match(row.filled[0]):
            if index >= first and not any(map(is_lone_text, rows[:index])) and all(map(is_lone_text, rows[index:])):
                return len(rows) - index
            _warn_of_note(row, report)
            break
    return 0


def _footer_start(rows: list[Record], first: int, width: int) -> int:
    """The index of the footer, at least `first`, or the number of records if there is none."""
    legend = end = first + _legend_start(rows[first:])
    while end > first:
        row = rows[end - 1]
        short = legend - end <= SHORT_LINES and (len(row.filled) == 1 or len(row.cells) < width)
        if not (short or is_lone_text(row) or _NOTE.fullmatch(row.filled[0])):
            break
        end -= 1
    left = min((row.indent for row in rows[:end]), default=0)
    # Text such as `Contact: ...` marks a note only if the rows have nothing like it.
    any_label = end > 0 and not any(_ANY_LABEL.match(row.filled[0]) for row in rows[:end])
    for index in range(end, legend):
        if _starts_footer(rows, index, width, left, any_label=any_label):
            return index
    return legend


def _apart(rows: list[Record], index: int) -> bool:
    return index > 0 and rows[index].line > rows[index - 1].line + rows[index - 1].span


def _starts_footer(rows: list[Record], index: int, width: int, left: int, *, any_label: bool) -> bool:
    """`left` is the table's first column that has values."""
    row = rows[index]
    text = row.filled[0]
    if _NOTE.match(text) and (len(row.filled) == 1 or len(row.cells) < width or not _TOTAL.fullmatch(text)):
        return row.indent <= left or _apart(rows, index)
    if not is_lone_text(row):
        return False
    note = bool(_SHORT_NOTE.match(text) or (any_label and _ANY_LABEL.match(text)))
    return (len(row.cells) < width) + note + _apart(rows, index) >= 2


def _unlabelled_start(rows: list[Record], first: int) -> int:
    """The index of the last rows that have one text only, if all others have more. A blank line decides it."""
    start = len(rows)
    while start > first and is_lone_text(rows[start - 1]) and not _TOTAL.fullmatch(rows[start - 1].filled[0]):
        start -= 1
    for index in range(start, len(rows)):
        if _apart(rows, index):
            start = index
            break
    if not start or any(len(row.filled) == 1 for row in rows[:start]):
        return len(rows)
    return start


def _refuse_totals(rows: list[Record], end: int, options: Options) -> None:
    """Refuse last rows that may be sums: it may be wrong to load them, or wrong to drop them. Notes start at `end`."""
    start = end
    while start > 1 and _is_total(rows[start - 1], rows[: start - 1]):
        start -= 1
    if start < end and not options.usage.totals:
        raise ReadError(f"{_place(rows[start])} seems to be a row of totals; {_advice(rows, start, end)}")


def _is_total(row: Record, above: list[Record]) -> bool:
    label, *rest = row.filled
    return bool(_TOTAL.fullmatch(label)) and all(map(is_value, rest)) and not any(label in r.filled for r in above)


def _report_last_notes(rows: list[Record], start: int, end: int, options: Options, report: Report) -> None:
    """The rows from `start` to `end` may be notes, or rows with missing values. Warn if there is a doubt."""
    row = rows[start]
    above = ["".join(other.cells[row.indent : row.indent + 1]) for other in rows[:start]]
    prose_below_values = " " in row.filled[0] and all(map(is_value, above)) and not options.usage.filters
    message = f"{_place(row)} seems to be a note; {_advice(rows, start, end)}"
    if prose_below_values or (_apart(rows, start) and end == start + 1):
        raise ReadError(message)
    report.warnings.append(message)


def _warn_of_inner_note(rows: list[Record], report: Report) -> None:
    """Warn of the first line between the rows that looks like a note or a heading."""
    lone = [row for row in rows if is_lone_text(row)]
    wide = all(len(row.filled) > 2 for row in rows if not is_lone_text(row))
    for row in lone:
        if wide or _NOTE.match(row.filled[0]):
            _warn_of_note(row, report)
            return


def _warn_of_note(row: Record, report: Report) -> None:
    advice = "remove the line if it is no data, or set skip_footer: 0 to turn this warning off"
    report.warnings.append(f"{_place(row)} is loaded as a row, but may be a note; {advice}")


def _place(row: Record) -> str:
    return f"line {row.line}: {quoted(text_of(row))}"


def _advice(rows: list[Record], start: int, end: int) -> str:
    return f"set skip_footer: {len(rows) - start} to leave it out, or skip_footer: {len(rows) - end} to load it"
