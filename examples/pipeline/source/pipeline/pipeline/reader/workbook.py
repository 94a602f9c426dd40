# SPDX-License-Identifier: GPL-3.0-or-later
"""A sheet of an xlsx workbook as cells."""

from __future__ import annotations

import contextlib
import datetime
import functools
import re
import typing as t
import warnings
import xml.etree.ElementTree as ET
import zipfile
import zlib

import openpyxl
from openpyxl.cell.read_only import ReadOnlyCell

from ..errors import ReadError, quoted
from . import header, layout
from .cells import NATIVE, Cells
from .options import Options
from .records import Record
from .report import Report

# What openpyxl raises for a damaged file
_DAMAGE = (zipfile.BadZipFile, zlib.error, ET.ParseError, EOFError, LookupError, ValueError, TypeError, OverflowError)


def read(path: str, target: str, options: Options, report: Report) -> Cells:
    with contextlib.ExitStack() as stack:
        stack.enter_context(warnings.catch_warnings(action="ignore"))  # about styles and extensions, which hold no data

        def load(*, values: bool) -> t.Any:
            handle = stack.enter_context(open(path, "rb"))
            return openpyxl.load_workbook(handle, read_only=True, data_only=values, keep_links=False)

        with _refusing_damage():
            sheet = _choose(load(values=True).worksheets, options.sheet)
        report.detected["sheet"] = sheet.title
        formulas = _Formulas(lambda: load(values=False)[sheet.title])
        cells = stack.enter_context(contextlib.closing(Cells(target, "xlsx", options.nullstr)))
        layout.extract(_records(sheet, formulas, options.skip or 0, report), cells, options, report)
    return cells


@contextlib.contextmanager
def _refusing_damage() -> t.Iterator[None]:
    try:
        yield
    except (*_DAMAGE, OSError) as exc:  # OSError: an archive without a workbook
        raise ReadError(f"the file is damaged or is no xlsx workbook ({exc}); save it as xlsx without a password, or set another format") from exc


def _rows(sheet: t.Any) -> t.Iterator[tuple[t.Any, ...]]:
    sheet.reset_dimensions()  # some programs state a wrong size, and cells beyond it would be dropped
    return iter(sheet.iter_rows())


def _choose(sheets: list[t.Any], wanted: str | int | None) -> t.Any:
    names = ", ".join(quoted(sheet.title) for sheet in sheets)
    if wanted is not None:
        found = [sheet for sheet in sheets if sheet.title.lower() == str(wanted).lower()]
        if isinstance(wanted, int) and wanted <= len(sheets):
            found = [sheets[wanted - 1]]
        if not found:
            raise ReadError(f"option sheet: {wanted!r} is not in the workbook; accepted: {names}, or a number from 1 to {len(sheets)}")
        return found[0]
    visible = [sheet for sheet in sheets if sheet.sheet_state == "visible"]
    filled = [sheet for sheet in visible if any(cell.value is not None for row in _rows(sheet) for cell in row)]
    if len(filled) != 1:
        raise ReadError(f"the workbook has {len(filled)} visible sheets with data; set the option sheet to one of {names}")
    return filled[0]


class _Formulas:
    """The same sheet with formulas in place of their results. It is read only as far as a cell without a value makes it necessary."""

    def __init__(self, load: t.Callable[[], t.Any]) -> None:
        self._load = load
        self._number = 0
        self._row: tuple[t.Any, ...] = ()

    @functools.cached_property
    def _all(self) -> t.Iterator[tuple[t.Any, ...]]:
        return _rows(self._load())

    def refuse_without_result(self, cell: t.Any) -> None:
        while self._number < cell.row:
            self._row, self._number = next(self._all), self._number + 1
        if self._row[cell.column - 1].data_type == "f":
            raise ReadError(f"row {cell.row}: cell {cell.coordinate} has a formula without a result; open the workbook in Excel or LibreOffice and save it")


def _records(sheet: t.Any, formulas: _Formulas, skip: int, report: Report) -> t.Iterator[Record]:
    with _refusing_damage():
        for number, row in enumerate(_rows(sheet), 1):
            report.lines_read = number
            has_numbers = any(isinstance(cell.value, (int, float)) for cell in row)
            record = Record(number, [_text(cell) for cell in row], has_numbers=has_numbers)
            while record.cells and not record.cells[-1]:
                record.cells.pop()
            if number <= skip:
                report.skip("title", number, text=header.text_of(record))
                continue
            for cell in row:
                if cell.value is None and cell.data_type == "n" and isinstance(cell, ReadOnlyCell):
                    formulas.refuse_without_result(cell)
            yield record


def _text(cell: t.Any) -> str:
    value = cell.value
    if value is None:
        return ""
    if isinstance(value, str):
        return value.replace("_x000D_", "\r")
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, float) and not (value.is_integer() and abs(value) < 1e15):
        return NATIVE + repr(value)
    if isinstance(value, (int, float)):
        return _whole(int(value), cell.number_format)
    if isinstance(value, datetime.datetime) and value.time() == datetime.time() and "h" not in cell.number_format.lower():
        return value.date().isoformat()
    if isinstance(value, datetime.timedelta):
        hours, rest = divmod(abs(value), datetime.timedelta(hours=1))
        return f"{'-' if value < datetime.timedelta() else ''}{hours}{str(rest)[1:]}"
    return str(value)


def _whole(value: int, number_format: str) -> str:
    """A format such as 00000-000 marks a code: the cell is read as Excel shows it, with its leading zeros."""
    mask = _code_mask(number_format)
    if not mask or value < 0 or len(str(value)) > mask.count("0"):
        return str(value)
    digits = iter(str(value).zfill(mask.count("0")))
    return "".join(next(digits) if sign == "0" else sign for sign in mask)


@functools.lru_cache(maxsize=256)
def _code_mask(number_format: str) -> str | None:
    if re.fullmatch(r'0(?:0|-|\\[-./ ]|"[-./ ]")*0', number_format):
        return re.sub(r'["\\]', "", number_format)
    return None
