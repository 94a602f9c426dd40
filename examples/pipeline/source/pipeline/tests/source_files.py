# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a source file and read it as a run does, without a server."""

from __future__ import annotations

import dataclasses
import functools
import gzip
import io
import pathlib
import tempfile
import typing as t

import duckdb
import openpyxl
import pytest
from pipeline import config, engine, reader
from pipeline.errors import ReadError


@dataclasses.dataclass
class Result:
    types: dict[str, str]
    rows: list[tuple[t.Any, ...]]
    report: dict[str, t.Any]


@functools.cache
def _database() -> tuple[tempfile.TemporaryDirectory[str], duckdb.DuckDBPyConnection]:
    """One for all tests: to open it takes as long as to read a small file."""
    scratch = tempfile.TemporaryDirectory()
    return scratch, engine.connect(scratch.name, "512MB", 1)


def read(path: pathlib.Path, content: str | bytes, sql: str = "SELECT * FROM source", **options: t.Any) -> Result:
    data = content.encode() if isinstance(content, str) else content
    path.write_bytes(gzip.compress(data) if path.suffix == ".gz" else data)
    source = {"uri": f"file://{path}", "format": path.suffixes[0][1:], "options": options}
    (table,) = config.parse({"tables": [{"name": "rows", "source": source, "silver": {"sql": sql}}]}).tables
    _scratch, connection = _database()
    report = reader.read_source(connection, table, str(path))
    lines = report["lines"]
    assert lines["read"] == lines["header"] + lines["skipped"] + lines["loaded"]
    assert report["rows"] == engine.count(connection, "source")
    engine.make(connection, "silver", table.silver_sql, "the silver SQL")
    return Result({c["name"]: c["type"] for c in engine.describe(connection, "silver")}, connection.execute("FROM silver").fetchall(), report)


def rows_of(path: pathlib.Path, content: str | bytes, **options: t.Any) -> list[tuple[t.Any, ...]]:
    return read(path, content, **options).rows


def refusal(path: pathlib.Path, content: str | bytes, **options: t.Any) -> str:
    with pytest.raises(ReadError) as caught:
        read(path, content, **options)
    return str(caught.value)


def workbook(formats: dict[str, str] | None = None, hidden: str = "", **sheets: t.Sequence[t.Sequence[t.Any]]) -> bytes:
    """An xlsx file. `formats` has number formats by cell."""
    book = openpyxl.Workbook()
    del book["Sheet"]
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        sheet.sheet_state = "hidden" if name == hidden else "visible"
        for row in rows:
            sheet.append(list(row))
        for cell, number_format in (formats or {}).items():
            sheet[cell].number_format = number_format
    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()
