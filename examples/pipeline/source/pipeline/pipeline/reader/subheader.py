# SPDX-License-Identifier: GPL-3.0-or-later
"""A header of several rows, such as names above units: whether a table has one, and the names that it gives."""

from __future__ import annotations

import re

from ..errors import ReadError, quoted
from . import forms, header
from .cells import NATIVE
from .options import Options
from .records import Record
from .report import Report

# So many rows below the first may be found to be a part of the header.
_MAX_FURTHER = 4
_MISSING = re.compile(forms.MISSING)
# Also a span of years, such as 2023/2024, and a month without a separator, such as 202401.
_PERIOD = re.compile(rf"{header.PERIOD.pattern}|(?:19|20)[0-9]{{2}}(?: ?[-/] ?(?:19|20)[0-9]{{2}}|0[1-9]|1[0-2])")
_PERIOD_NAME = re.compile(r"(?i)(?:year|a[nñ]o|month|m[eê]s|per[ií]odo?|exerc[ií]cio|safra|quarter|trimestre)\b")


def check(head: Record, body: list[Record], options: Options, report: Report) -> None:
    """Refuse a table whose first rows continue the header. Warn if they may be data, or if the SQL may remove them."""
    count = 0
    while count < min(_MAX_FURTHER, len(body) - 1) and _has_only_names(body[count]):
        count += 1
    while count and not all(_continues(head, row, body[count:], options) for row in body[:count]):
        count -= 1
    if not count:
        return
    row, below = body[0], body[count:]
    message = (
        f"line {row.line}: {quoted(header.text_of(row))} seems to be a part of the header; "
        f"set header_rows: {count + 1} to add it to the names, or header_rows: 1 to load it as a row"
    )
    if (_shares_first_name(head, row, below) or _has_groups(head, row)) and not options.usage.filters:
        raise ReadError(message)
    report.warnings.append(message)


def _continues(head: Record, row: Record, below: list[Record], options: Options) -> bool:
    return _has_words(row, below, options) or _has_periods(head, row, below) or _has_only_periods(head, row, below)


def _has_only_names(row: Record) -> bool:
    if all(map(_PERIOD.fullmatch, row.filled)):
        return True
    return all(header.PERIOD.fullmatch(cell) or not header.is_value(cell) for cell in row.filled)


def _has_words(row: Record, below: list[Record], options: Options) -> bool:
    """Whether the row has words above a column of numbers or dates, and no value that fits its column."""
    words = False
    for name, cells in header.columns(row, below):
        if header.is_value(name) and cells and all(map(header.PERIOD.fullmatch, cells)):
            return False
        if name and not header.is_value(name) and name not in options.nullstr and not _MISSING.fullmatch(name):
            others = [cell for cell in cells if cell not in options.nullstr and not _MISSING.fullmatch(cell)]
            words = words or (bool(others) and all(map(header.is_value, others)))
    return words


def _has_periods(head: Record, row: Record, below: list[Record]) -> bool:
    """Whether the row names columns by periods, as `;2023;2024` does below `state;sales;`."""
    if row.cells[0].strip() == head.cells[0].strip() != "":
        return bool(header.periods(row, below))
    return header.has_periods(row, below) and (_shares_first_name(head, row, below) or _has_groups(head, row))


def _has_only_periods(head: Record, row: Record, below: list[Record]) -> bool:
    """Whether the row has no first cell, and only periods above other things, as `;2024` below `town;Year`."""
    for name, cells in header.columns(row, below):
        fits_its_column = 2 * len(list(filter(_PERIOD.fullmatch, cells))) >= len(cells)
        if name and (fits_its_column or not _PERIOD.fullmatch(name)):
            return False
    # One plain number may be an amount, unless a workbook has it as text above numbers, or its name says otherwise.
    is_one_number = len(row.filled) == 1 and row.filled[0].isdecimal()
    is_text = not row.has_numbers and any(other.has_numbers for other in below)
    is_named = _PERIOD_NAME.match("".join(head.cells[row.indent : row.indent + 1]).strip()) is not None
    return (not is_one_number or is_text or is_named) and _shares_first_name(head, row, below)


def _shares_first_name(head: Record, row: Record, below: list[Record]) -> bool:
    """Whether the row repeats the name of the first column or leaves it empty, which no row of data does."""
    index = below[0].indent
    name, cell = ("".join(record.cells[index : index + 1]).strip() for record in (head, row))
    return cell in ("", name) and all(other.indent == index for other in below)


def _has_groups(head: Record, row: Record) -> bool:
    """Whether a name of the header stands for several cells of the row: it is repeated, or an empty cell follows it."""
    pairs = list(zip(head.cells, row.cells, strict=False))[head.indent :]
    above = [name.strip() for name, cell in pairs if cell.strip()]
    return "" in above or len(set(above)) < len(above)


def names(rows: list[Record]) -> list[str]:
    """Each column's cells, joined from the top down. An empty cell above a name continues the one to its left."""
    width = max(len(row.cells) for row in rows)
    grid = [[cell.strip().removeprefix(NATIVE) for cell in row.cells] + [""] * (width - len(row.cells)) for row in rows]
    result = []
    left = [""] * len(rows)
    for column in zip(*grid, strict=True):
        first = next((index for index, cell in enumerate(column) if cell), None)
        parts = list(column) if first is None else [*left[:first], *column[first:]]
        result.append(" ".join(dict.fromkeys(part for part in parts if part)))
        left = parts
    return result
