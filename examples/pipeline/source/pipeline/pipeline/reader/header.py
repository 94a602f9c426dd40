# SPDX-License-Identifier: GPL-3.0-or-later
"""Find where a table starts among the first records of a file or sheet: titles, the header, and the columns' names."""

from __future__ import annotations

import collections
import itertools
import re
import typing as t

from ..errors import ReadError, quoted
from .options import Options
from .records import Record

_MAX_TITLES = 30
_VALUE = re.compile(r"(?i)\x01?[-+−(]?\s*(?:(?:R|US)?\$|[€£])?\s*-?[.,]?[0-9][0-9.,:/ T+Z-]*(?:e[-+]?[0-9]+)?(?:[AP]M|[)%])?|true|false")
_YEAR = re.compile(r"(?:19|20)[0-9]{2}")
PERIOD = re.compile(rf"{_YEAR.pattern}(?:[-/][0-9]{{1,2}}){{0,2}}|(?:[0-9]{{1,2}}[-/.]){{1,2}}{_YEAR.pattern}")
COMMENT_HINT = 'the file seems to have comments; its options need comment: "#"'


def is_value(cell: str) -> bool:
    """Whether a cell looks like a number, a date or a truth value, and so not like a name."""
    return _VALUE.fullmatch(cell.strip()) is not None


def text_of(record: Record) -> str:
    return " | ".join(record.filled).replace("\x01", "")


def count_titles(rows: list[Record], options: Options) -> int:
    """How many of the first records, none of which is blank, stand above the table."""
    if options.skip is not None or len(rows) < 2:
        return 0
    lower = rows[len(rows) // 2 :]
    width = collections.Counter(len(row.cells) for row in [*lower, *reversed(rows)] if len(row.cells) > 1).most_common(1)
    if not width:
        return 0
    start = _first_full(rows, width[0][0])
    if not start:
        return 0
    titles, head, body = rows[:start], rows[start], rows[start + 1 :]
    if titles[0].cells[0].startswith("#") and len(titles[0].cells) > len(head.cells) and options.comment is None:
        hint = f"{COMMENT_HINT}, or skip: {head.line - 1} if the header is line {head.line} and # is text"
        raise ReadError(f"line {titles[0].line}: {quoted(text_of(titles[0]))}: {hint}")
    last = titles[-1]
    apart = head.line > last.line + last.span
    single = all(len(row.filled) == 1 and not is_value(row.filled[0]) or _is_label(row) for row in titles)
    narrow = all(len(row.cells) < len(head.cells) for row in titles)
    evident = _names_over_values(head, body) or has_periods(head, body)
    if options.header is False or not (evident or not any(map(is_value, head.filled))):
        # Data follows at once. Above it is a title only if that cannot be a header or a row.
        return start if single and narrow and (apart or is_value(head.cells[0])) and not options.header else 0
    over_later_columns = last.indent > head.indent
    if apart or (single and not over_later_columns and (evident or narrow or len(head.filled) > 2)):
        return start
    if evident and len(last.cells) != len(head.cells) and not any(map(is_value, last.filled)) and any(cell.startswith(" ") for cell in last.cells[1:]):
        return start  # a sentence with commas
    if evident and narrow and last.cells[0] == head.cells[0] and options.header_rows is None:
        return start  # the upper row of a header, which is too short to name the columns
    if not evident and len(titles[0].cells) != len(head.cells):
        return 0  # the first line that does not fit the header is refused
    raise _title_or_header(titles, head)


def _title_or_header(titles: list[Record], head: Record) -> ReadError:
    """The header may start in the first line above `head` that is more than one text at the table's left edge."""
    upper = titles
    for index, row in enumerate(titles):
        if (len(row.filled) > 1 or row.indent > head.indent) and not _is_label(row):
            upper = titles[index:]
            break
    first = upper[0]
    advice = f"set skip: {head.line - 1} if the header is line {head.line}"
    if len(first.cells) == len(head.cells):
        advice += f", skip: {first.line - 1} and header_rows: 1 if it is line {first.line}"
    lines = f"lines {first.line} to {head.line}"
    advice += f", or skip: {first.line - 1} and header_rows: {len(upper) + 1} if it is {lines}"
    return ReadError(f"line {first.line}: {quoted(text_of(first))} may be the header or a title above it; {advice}")


def _first_full(rows: list[Record], width: int) -> int:
    """The index of the first record that spans the table; 0 if there is none."""
    used = max((len(row.filled) for row in rows if len(row.cells) == width), default=0)
    top = rows[:_MAX_TITLES]
    start = 0
    # What a blank line sets apart is a title if it leaves some columns empty.
    for index, (row, following) in enumerate(itertools.pairwise(top), 1):
        if len(row.filled) >= used and len(row.cells) == width and not _is_label(row):
            break
        if following.line > row.line + row.span:
            start = index
    for index, row in enumerate(top[start:], start):
        fits = len(row.cells) == width or (abs(len(row.cells) - width) == 1 and _ends_with_delimiter(row, rows[index + 1 :]))
        if fits and len(row.filled) * 2 > used and not _is_label(row):
            return index
    return 0


def _ends_with_delimiter(head: Record, body: list[Record]) -> bool:
    """Whether the header is one cell wider or narrower than the rows because of a delimiter at the end of the line."""
    return bool(body) and not any(max(head, row, key=lambda record: len(record.cells)).cells[-1].strip() for row in body[:3])


def _is_label(row: Record) -> bool:
    """A line such as `Period:;March`."""
    return len(row.filled) <= 2 and row.filled[0].endswith(":") and not row.filled[-1].endswith(":")


def columns(head: Record, body: list[Record]) -> t.Iterator[tuple[str, list[str]]]:
    for index, name in enumerate(head.cells):
        yield name.strip(), [row.cells[index].strip() for row in body[:200] if index < len(row.cells) and row.cells[index].strip()]


def _holds_values(cells: list[str]) -> bool:
    return sum(map(is_value, cells)) * 2 > len(cells)


def _names_over_values(head: Record, body: list[Record]) -> bool:
    return any(name and not is_value(name) and _holds_values(cells) for name, cells in columns(head, body))


def periods(head: Record, body: list[Record]) -> list[str]:
    """The cells that are a year, a month or a day, above a column of other things."""
    named = [(name, cells) for name, cells in columns(head, body) if PERIOD.fullmatch(name)]
    return [name for name, cells in named if cells and not all(map(PERIOD.fullmatch, cells))]


def has_periods(head: Record, body: list[Record]) -> bool:
    """Whether the record names its columns by periods, as in `state;2023;2024`."""
    values = list(filter(is_value, head.filled))
    if len(periods(head, body)) < 2 or len(set(values)) < len(values) or not all(map(PERIOD.fullmatch, values)):
        return False
    return not all(map(str.isdigit, values)) or all(0 < abs(int(a) - int(b)) <= 10 for a, b in itertools.pairwise(values))


def is_header(head: Record, body: list[Record], options: Options) -> bool:
    if options.header is not None:
        return options.header
    if options.header_rows:
        return True
    nulls = set(options.nullstr) - {""}
    known = head._replace(cells=["" if cell in nulls else cell for cell in head.cells])
    if _names_over_values(known, body) or has_periods(head, body) or any(map(options.declared, head.filled)):
        return True
    values = [(name, cells) for name, cells in columns(head, body) if is_value(name)]
    if not values:
        # A first row of data in which just the numbers are missing looks the same.
        if not any(not name and _holds_values(cells) for name, cells in list(columns(known, body))[1:]):
            return True
    elif not periods(head, body) and not _stands_out(values, len(head.filled)):
        return False
    raise ReadError(f"line {head.line}: {quoted(text_of(head))} may be the header or a row of data; set header: true or header: false")


def _stands_out(values: list[tuple[str, list[str]]], filled: int) -> bool:
    """Whether the numbers beside a text in the first record count up, or all look unlike those below them."""
    if len(values) < 2 or len(values) == filled or not all(cells for _name, cells in values):
        return False
    names = [name for name, _cells in values]
    if len(names) > 2 and all(map(str.isdecimal, names)) and all(int(b) - int(a) == 1 for a, b in itertools.pairwise(names)):
        return True
    return not any(_form(name) in map(_form, cells) for name, cells in values) and all(map(str.isdecimal, names))


def _form(cell: str) -> str:
    return re.sub("[0-9]", "9", cell)


def default_name(index: int, width: int) -> str:
    return f"column{index:0{len(str(width - 1))}}"


def distinct(names: t.Iterable[str]) -> list[str]:
    """Names that differ in more than case, by a suffix as DuckDB gives it."""
    taken: set[str] = set()
    result = []
    for name in names:
        unique = next(c for c in itertools.chain([name], (f"{name}_{number}" for number in itertools.count(1))) if c.lower() not in taken)
        taken.add(unique.lower())
        result.append(unique)
    return result
