# SPDX-License-Identifier: GPL-3.0-or-later
"""DuckDB, limited in memory and to the scratch directory: it reads and writes nothing else and loads no extension."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
import typing as t

import duckdb

from .errors import TransformError

NO_SPACE = (
    "needs more scratch space than there is in PIPELINE_SCRATCH; split the file, "
    "or raise the worker's memory_mib in platform_apps, or worker_scratch_mib and worker_memory_mib"
)
# Types that Parquet gives back as another type, and SQL that only a table serves
_NOT_IN_PARQUET = re.compile(r'HUGEINT|BIGNUM|ENUM|UNION|VARIANT|GEOMETRY|INTERVAL|TIMESTAMP_M?S|TIME_NS|TIME WITH|\bBIT\b|"NULL"|\[[0-9]+\]')
_NEEDS_TABLE = re.compile(r"\b(rowid|collate)\b", re.IGNORECASE)
# Cells in a row group of a Parquet file. A group is built in memory, so a wide table gets fewer rows in each.
_GROUP_CELLS = 1_000_000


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


def scratch_of(connection: duckdb.DuckDBPyConnection) -> str:
    return str(connection.execute("SELECT current_setting('temp_directory')").fetchall()[0][0])


def _file_of(connection: duckdb.DuckDBPyConnection, relation: str) -> str:
    return os.path.join(scratch_of(connection), f"{relation}.relation")


def make(connection: duckdb.DuckDBPyConnection, relation: str, sql: str, what: str) -> None:
    """Evaluate a query once and name its result.

    The result is a view of a Parquet file where that changes nothing: a table takes up to eight times the size of a CSV file in memory.
    """
    drop(connection, relation)
    needs_table = _NEEDS_TABLE.search(sql)
    if needs_table:
        for (view,) in connection.execute("SELECT view_name FROM duckdb_views() WHERE NOT internal").fetchall():
            run(connection, f"CREATE TABLE copied AS FROM {view}; DROP VIEW {view}; ALTER TABLE copied RENAME TO {view}", what)
    path = _file_of(connection, relation)
    same = re.fullmatch(r"SELECT \* FROM (source|silver)", sql)
    if same and os.path.exists(_file_of(connection, same[1])):
        os.link(_file_of(connection, same[1]), path)
        read_parquet(connection, relation, path, what)
        return
    run(connection, f"CREATE OR REPLACE VIEW pending AS {sql}", what)
    columns = describe(connection, "pending")
    if needs_table or any(_NOT_IN_PARQUET.search(column["type"]) for column in columns):
        run(connection, f"CREATE TABLE {identifier(relation)} AS FROM pending", what)
    else:
        _copy(connection, "FROM pending", len(columns), path, what)
        read_parquet(connection, relation, path, what)
    connection.execute("DROP VIEW pending")


def drop(connection: duckdb.DuckDBPyConnection, relation: str) -> None:
    """Free the memory or scratch space of a relation, if it exists."""
    try:
        connection.execute(f"DROP VIEW IF EXISTS {identifier(relation)}")
    except duckdb.CatalogException:  # it is a table
        connection.execute(f"DROP TABLE {identifier(relation)}")
    with contextlib.suppress(FileNotFoundError):
        os.remove(_file_of(connection, relation))


def read_parquet(connection: duckdb.DuckDBPyConnection, relation: str, path: str, what: str) -> None:
    run(connection, f"CREATE VIEW {identifier(relation)} AS SELECT * FROM read_parquet({literal(path)})", what)


def _copy(connection: duckdb.DuckDBPyConnection, query: str, width: int, path: str, what: str) -> None:
    rows = max(2048, min(122880, _GROUP_CELLS // width))
    run(connection, f"COPY ({query}) TO {literal(path)} (FORMAT parquet, COMPRESSION zstd, ROW_GROUP_SIZE {rows})", what)


def run(connection: duckdb.DuckDBPyConnection, statement: str, what: str) -> duckdb.DuckDBPyConnection:
    try:
        return connection.execute(statement)
    except duckdb.Error as exc:
        if "No space left on device" in str(exc) or "max_temp_directory_size" in str(exc):
            raise TransformError(f"{what} {NO_SPACE}") from exc
        if isinstance(exc, duckdb.OutOfMemoryException):
            raise TransformError(f"{what} needs more memory than DUCKDB_MEMORY_LIMIT allows: {_brief(exc)}") from exc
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
    columns = describe(connection, relation)
    _refuse_rounding(connection, relation, columns)
    if key:
        names = [column["name"] for column in columns]
        missing = [name for name in key if name not in names]
        if missing:
            raise TransformError(f"key column {missing[0]!r} is not in the result; its columns: {', '.join(names)}")
        order = ", ".join(identifier(name) for name in (*key, *(name for name in names if name not in key)))
        _copy(connection, f"FROM {identifier(relation)} ORDER BY {order}", len(columns), path, f"the sorted {relation} table")
    elif os.path.exists(_file_of(connection, relation)):
        os.link(_file_of(connection, relation), path)
    else:
        _copy(connection, f"FROM {identifier(relation)}", len(columns), path, f"the {relation} table")
    with open(path, "rb") as handle:
        return hashlib.file_digest(handle, "sha256").hexdigest()


def _refuse_rounding(connection: duckdb.DuckDBPyConnection, relation: str, columns: list[dict[str, str]]) -> None:
    """Parquet has no HUGEINT: DuckDB writes it as DOUBLE."""
    for column in columns:
        if column["type"].endswith("HUGEINT"):
            name = identifier(column["name"])
            query = f"SELECT {name} FROM {identifier(relation)} WHERE try_cast({name}::DOUBLE AS {column['type']}) IS DISTINCT FROM {name} LIMIT 1"
            for (value,) in run(connection, query, f"the {relation} table").fetchall():
                raise TransformError(
                    f"column {column['name']!r}: Parquet would round the {column['type']} {value}; use DECIMAL(38,0) or VARCHAR in types or SQL"
                )
