# SPDX-License-Identifier: GPL-3.0-or-later
"""Show how a local file would be read. No server is contacted."""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import shutil
import tempfile
import typing as t

import yaml

from . import config, engine, limits, reader
from .errors import ConfigError, SourceError
from .settings import Settings

_FORMATS = {".csv": "csv", ".tsv": "csv", ".txt": "csv", ".json": "json", ".jsonl": "json", ".ndjson": "json", ".xlsx": "xlsx", ".parquet": "parquet"}


def main(arguments: argparse.Namespace, settings: Settings) -> int:
    if arguments.rows < 0:
        raise ConfigError([f"--rows: {arguments.rows} is not accepted; accepted: a whole number from 0"])
    table = _table(arguments, settings)
    try:
        limits.check_file(arguments.file, settings.max_source_bytes, arguments.file)
        with tempfile.TemporaryDirectory(dir=settings.scratch) as scratch, engine.connect(scratch, settings.memory_limit, settings.threads) as connection:
            # DuckDB reads Parquet itself, and sees only the scratch directory.
            path = shutil.copy(arguments.file, os.path.join(scratch, "data.parquet")) if table.format == "parquet" else arguments.file
            report = reader.read_source(connection, table, path)
            rows = engine.run(connection, f"SELECT COLUMNS(*)::VARCHAR FROM source LIMIT {arguments.rows}", "the source file").fetchall()
    except OSError as exc:
        raise SourceError(f"cannot preview {arguments.file}: {exc.strerror}") from exc
    print(json.dumps({**report, "first_rows": rows}, ensure_ascii=False) if arguments.json else _text(report, rows))
    return 0


def _table(arguments: argparse.Namespace, settings: Settings) -> config.Table:
    """The configured table or a new one, with the format and options of the command line."""
    suffix = pathlib.Path(arguments.file.lower().removesuffix(".gz")).suffix
    if arguments.table:
        (table,) = config.load(settings.config).select([arguments.table])[:1]
    else:
        table = config.Table("preview", "", _FORMATS.get(suffix, ""), {}, (), "", (), ())
    file_format = arguments.format or table.format
    if not file_format:
        raise ConfigError([f"--format: the name {arguments.file!r} does not tell the format; accepted: {', '.join(config.FORMATS)}"])
    return config.with_source(table, file_format, table.options | dict(_option(word, file_format) for word in arguments.option))


def _option(word: str, file_format: str) -> tuple[str, t.Any]:
    name, equals, value = word.partition("=")
    if not equals:
        raise ConfigError([f"--option: {word!r} is not accepted; accepted: NAME=VALUE, such as locale=pt-BR"])
    kinds = config.OPTIONS.get(file_format, {}).get(name, (str,))
    # Text such as ; or %d/%m/%Y needs no quotes.
    if kinds == (str,):
        return name, value
    try:
        parsed = yaml.safe_load(value)
    except yaml.YAMLError:
        return name, value
    return name, parsed if isinstance(parsed, kinds) and not (str in kinds and isinstance(parsed, list) and not value.startswith("[")) else value


def _text(report: dict[str, t.Any], rows: list[tuple[str | None, ...]]) -> str:
    lines = [f"{name}: {json.dumps(value, ensure_ascii=False)}" for name, value in report["detected"].items()]
    lines.append("lines: " + ", ".join(f"{count} {name}" for name, count in report["lines"].items()))
    lines += [f"skipped line {item['line']} ({item['reason']}): {_printable(item['text'])}" for item in report["skipped_text"]]
    lines += [f"column {_printable(column['name'])}: {column['note']}" for column in report["columns"] if "note" in column]
    lines += [f"warning: {_printable(warning)}" for warning in report["warnings"]]
    grid = [[column[part] for column in report["columns"]] for part in ("name", "type")]
    grid = [[_printable(cell) for cell in row] for row in (*grid, *rows)]
    widths = [max(map(len, column)) for column in zip(*grid, strict=True)]
    grid.insert(2, ["-" * width for width in widths])
    lines += ["", *("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip() for row in grid)]
    return "\n".join([*lines, f"({len(rows)} of {report['rows']} rows)"])


def _printable(cell: str | None) -> str:
    """A cell on one line, without codes that a terminal would obey."""
    return "NULL" if cell is None else "".join(sign if sign.isprintable() else repr(sign)[1:-1] for sign in cell)
