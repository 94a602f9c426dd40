# SPDX-License-Identifier: GPL-3.0-or-later
"""A source's options as the reader uses them. `None` means that the file decides."""

from __future__ import annotations

import dataclasses
import re
import typing as t
import unicodedata

import duckdb

from ..config import LOCALES, Table
from ..engine import literal
from ..errors import ReadError, quoted
from .usage import Usage


@dataclasses.dataclass(frozen=True)
class Options:
    encoding: str | None = None
    delimiter: str | None = None
    quote: str | None = None
    escape: str | None = None
    comment: str | None = None
    header: bool | None = None
    header_rows: int | None = None
    skip: int | None = None
    skip_footer: int | None = None
    sheet: str | int | None = None
    records: str = "auto"
    locale: str | None = None
    decimal_separator: str | None = None
    dateformat: str | None = None
    timestampformat: str | None = None
    nullstr: tuple[str, ...] = ()
    # column -> DuckDB's own name of the type
    types: dict[str, str] = dataclasses.field(default_factory=dict)
    usage: Usage = Usage()

    @classmethod
    def of(cls, table: Table, connection: duckdb.DuckDBPyConnection) -> Options:
        given: dict[str, t.Any] = dict(table.options)
        nulls = given.get("nullstr", [])
        given["nullstr"] = (nulls,) if isinstance(nulls, str) else tuple(nulls)
        if "delimiter" in given:
            given["delimiter"] = given["delimiter"].replace("\\t", "\t")
        if "locale" in given:
            given.setdefault("decimal_separator", LOCALES[given["locale"]].decimal_separator)
        for name in ("dateformat", "timestampformat"):
            if name in given:
                given[name] = _date_format(connection, name, given[name])
        given["types"] = {column: _type_name(connection, column, kind) for column, kind in given.get("types", {}).items()}
        return cls(**given, usage=Usage.of(table))

    @property
    def date_order(self) -> str | None:
        """`dmy` or `mdy`, from a declared format or else from the locale."""
        for pattern in (self.dateformat, self.timestampformat):
            if found := re.match(r"%-?([dm])\W%-?[dm]", pattern or ""):
                return "dmy" if found[1] == "d" else "mdy"
        return LOCALES[self.locale].date_order if self.locale else None

    def declared(self, column: str) -> str | None:
        """The column's key in `types`, whatever its case."""
        return column if column in self.types else next((name for name in self.types if _folded(name) == _folded(column)), None)


def _folded(name: str) -> str:
    return unicodedata.normalize("NFC", name).lower()


def _type_name(connection: duckdb.DuckDBPyConnection, column: str, kind: str) -> str:
    try:
        return str(connection.sqltype(kind))
    except duckdb.Error as exc:
        raise ReadError(f"option types: {quoted(kind)} for column {quoted(column)} is not accepted; accepted: a DuckDB type such as DATE") from exc


def _date_format(connection: duckdb.DuckDBPyConnection, option: str, pattern: str) -> str | None:
    if pattern.lower() in ("", "auto", "iso"):
        return None
    try:
        connection.execute(f"SELECT try_strptime('', {literal(pattern)})")
    except duckdb.Error as exc:
        raise ReadError(f"option {option}: {quoted(pattern)} is not accepted; accepted: a strptime format such as %d/%m/%Y") from exc
    return pattern
