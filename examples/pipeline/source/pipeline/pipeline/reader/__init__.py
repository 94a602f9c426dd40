# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a source file into the relation `source`, or refuse it with the line, the cell and the option that helps.

delimited, workbook, json_file    bring a format to `cells`: rows of text, and the line that each came from
conversion                        counts the forms of the cells, decides each column's type, and converts
"""

from __future__ import annotations

import contextlib
import os
import typing as t

import duckdb

from .. import engine
from ..config import Table
from ..errors import ReadError
from . import conversion, delimited, json_file
from .cells import Cells
from .options import Options
from .report import Report


def read_source(connection: duckdb.DuckDBPyConnection, table: Table, path: str, *, consume: bool = False) -> dict[str, t.Any]:
    """Make the relation `source` and return what was found. With `consume`, the file is removed as soon as it is no longer needed."""
    report = Report(detected={"format": table.format})
    if table.format == "parquet":
        engine.read_parquet(connection, "source", path, "the source file")
        report.columns = engine.describe(connection, "source")
        report.rows = report.lines_read = report.lines_loaded = engine.count(connection, "source")
        return report.as_dict()
    options = Options.of(table, connection)
    target = os.path.join(engine.scratch_of(connection), "source.cells")
    try:
        cells = _reader(table.format)(path, target, options, report)
        if consume:
            os.remove(path)
        conversion.convert(connection, cells, options, report)
    except ReadError as exc:
        if report.warnings:  # a note or a header row among the rows may be why a cell does not fit
            raise ReadError(f"{exc}. Check first: {'. '.join(report.warnings)}") from exc
        raise
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(target)
    report.rows = cells.rows
    return report.as_dict()


def _reader(file_format: str) -> t.Callable[[str, str, Options, Report], Cells]:
    if file_format == "xlsx":
        from . import workbook  # openpyxl is slow to import

        return workbook.read
    return json_file.read if file_format == "json" else delimited.read
