# SPDX-License-Identifier: GPL-3.0-or-later
"""DuckDB, limited in memory and to the scratch directory: it reads and writes nothing else and loads no extension."""

from __future__ import annotations

import contextlib
import hashlib
import re
import typing as t

import duckdb

from .config import Table
from .errors import TransformError


def identifier(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def literal(value: t.Any) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int):
        return str(value)
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(literal(item) for item in value) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{literal(str(key))}: {literal(item)}" for key, item in value.items()) + "}"
    return "'" + str(value).replace("'", "''") + "'"


def connect(scratch: str, memory_limit: str, threads: int) -> duckdb.DuckDBPyConnection:
    connection = duckdb.connect(":memory:", config={"memory_limit": memory_limit, "threads": threads})
    for statement in (
        "SET autoinstall_known_extensions = false",
        "SET autoload_known_extensions = false",
        f"SET temp_directory = {literal(scratch)}",
        "SET TimeZone = 'UTC'",
        f"SET allowed_directories = [{literal(scratch)}]",
        "SET enable_external_access = false",
        "SET lock_configuration = true",
    ):
        connection.execute(statement)
    return connection


# Options that DuckDB calls otherwise
_NAMES = {"delimiter": "delim", "records": "format"}
# Options that say how a CSV file is written, and what sniff_csv calls them
_DIALECT = {"delim": "Delimiter", "quote": "Quote", "escape": "Escape", "comment": "Comment", "skip": "SkipRows", "header": "HasHeader"}
# The type JSON, also within another one, and no field of that name
_JSON = re.compile(r"\bJSON(?=[\[),]|$)")


def _call(function: str, path: str, options: dict[str, t.Any]) -> str:
    return f"{function}({', '.join([literal(path), *(f'{name} = {literal(value)}' for name, value in options.items())])})"


def _with_dialect(connection: duckdb.DuckDBPyConnection, path: str, options: dict[str, t.Any]) -> dict[str, t.Any]:
    """The options, completed by what DuckDB guesses from the file's beginning about how it is written.

    A guess from the whole file would suit a broken line at its end, too: all texts would keep their quotes, and no error would name the line.
    """
    (found,) = _run(connection, f"SELECT {', '.join(_DIALECT.values())} FROM {_call('sniff_csv', path, options)}", "the source file").fetchall()
    return {name: "" if value == "(empty)" else value for name, value in zip(_DIALECT, found, strict=True)} | options


def _csv_options(connection: duckdb.DuckDBPyConnection, path: str, options: dict[str, t.Any]) -> dict[str, t.Any]:
    guess = _with_dialect(connection, path, options)
    if guess["comment"] and "comment" not in options:
        # Only who sets it knows that # begins a comment: a row such as "#N/A" would vanish, and "Apt #4" become "Apt ".
        try:
            guess = _with_dialect(connection, path, options | {"comment": "", "delim": guess["delim"]})
        except TransformError as exc:
            raise TransformError('the source file seems to have comments: its options need comment: "#", or comment: "" where # is text') from exc
    if not guess["quote"] and "quote" not in options:
        # Texts in quotes may come later. Where the beginning cannot be read that way, quotes are text.
        with contextlib.suppress(TransformError):
            return _with_dialect(connection, path, guess | {"quote": '"', "escape": '"'})
    return guess


def read_source(connection: duckdb.DuckDBPyConnection, table: Table, path: str) -> None:
    """Make the relation `source` from the raw file."""
    options = {_NAMES.get(name, name): value for name, value in table.options.items()}
    types = options.pop("types", {}) if table.format == "json" else {}
    if table.format != "parquet":
        if path.endswith(".gz"):
            options["compression"] = "gzip"
        if table.format == "csv":
            options = _csv_options(connection, path, options)
        # Types are inferred from the whole file: after a sample, decimals that come later are rounded without a word, and new keys refused.
        options["sample_size"] = -1
    _run(connection, f"CREATE TABLE source AS FROM {_call(f'read_{table.format}', path, options)}", "the source file")
    if table.format == "json":
        # Values of several kinds have the type JSON, in which texts keep their quotes. They become plain text.
        mixed = {column["name"]: _JSON.sub("VARCHAR", column["type"]) for column in describe(connection, "source") if _JSON.search(column["type"])}
        for name, kind in (mixed | types).items():
            column = identifier(name)
            value = f"CAST(to_json([{column}]) AS {kind}[])[1]" if name in mixed else f"CAST({column} AS {kind})"
            _run(connection, f"ALTER TABLE source ALTER {column} TYPE {kind} USING {value}", "the source file")
            # DuckDB finds it whatever its case; from here on it is spelled as in `types`.
            _run(connection, f"ALTER TABLE source RENAME {column} TO {column}", "the source file")


def make(connection: duckdb.DuckDBPyConnection, relation: str, sql: str, what: str) -> None:
    _run(connection, f"CREATE OR REPLACE TABLE {identifier(relation)} AS {sql}", what)


def read_parquet(connection: duckdb.DuckDBPyConnection, relation: str, path: str) -> None:
    _run(connection, f"CREATE OR REPLACE TABLE {identifier(relation)} AS SELECT * FROM read_parquet({literal(path)})", path)


def _run(connection: duckdb.DuckDBPyConnection, statement: str, what: str) -> duckdb.DuckDBPyConnection:
    try:
        return connection.execute(statement)
    except duckdb.OutOfMemoryException as exc:
        raise TransformError(f"{what} needs more memory than DUCKDB_MEMORY_LIMIT allows: {_brief(exc)}") from exc
    except duckdb.Error as exc:
        raise TransformError(f"DuckDB refused {what}: {_brief(exc)}") from exc


def _brief(exc: Exception) -> str:
    """The message without DuckDB's advice paragraphs."""
    lines = [line.strip() for line in str(exc).splitlines() if line.strip()]
    return " ".join(lines[:4])[:600]


def describe(connection: duckdb.DuckDBPyConnection, relation: str) -> list[dict[str, str]]:
    rows = connection.execute(f"DESCRIBE {identifier(relation)}").fetchall()
    return [{"name": row[0], "type": row[1]} for row in rows]


def count(connection: duckdb.DuckDBPyConnection, relation: str) -> int:
    row = connection.execute(f"SELECT count(*) FROM {identifier(relation)}").fetchone()
    return int(row[0]) if row else 0


def write_parquet(connection: duckdb.DuckDBPyConnection, relation: str, path: str, key: t.Sequence[str]) -> str:
    """Write a relation, ordered by its key so that equal content gives an equal file; returns its SHA-256."""
    order = ""
    if key:
        names = [column["name"] for column in describe(connection, relation)]
        missing = [name for name in key if name not in names]
        if missing:
            raise TransformError(f"key column {missing[0]!r} is not in the result; its columns: {', '.join(names)}")
        columns = [*key, *(name for name in names if name not in key)]
        order = " ORDER BY " + ", ".join(identifier(name) for name in columns)
    _run(
        connection,
        f"COPY (SELECT * FROM {identifier(relation)}{order}) TO {literal(path)} (FORMAT parquet, COMPRESSION zstd)",
        f"to write {path}",
    )
    with open(path, "rb") as handle:
        return hashlib.file_digest(handle, "sha256").hexdigest()
