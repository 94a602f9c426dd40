# SPDX-License-Identifier: GPL-3.0-or-later
"""A JSON file as cells. It is read twice: for the columns and their shapes, then for the values."""

from __future__ import annotations

import contextlib
import typing as t

from ..errors import ReadError
from . import encoding, json_values, numbers
from .cells import NATIVE, Cells, Column
from .json_shapes import MAX_KEYS, Shape, TooManyKeys, text_of
from .json_values import NotOneArray, Number, dump
from .options import Options
from .report import Report

# The one column of a file whose records are not objects
_WHOLE = "json"


def read(path: str, target: str, options: Options, report: Report) -> Cells:
    def records(layout: str) -> t.Iterator[tuple[int, t.Any]]:
        return json_values.records(encoding.utf8_chunks(path, options.encoding, report), layout)

    layout = options.records
    nulls = options.nullstr
    try:
        shape, objects = _survey(records(layout), options)
    except NotOneArray:
        if layout != "auto":
            raise
        layout = "newline_delimited"
        shape, objects = _survey(records(layout), options)
    with contextlib.closing(Cells(target, "json")) as cells:
        writers = []
        for index, (key, field) in enumerate(shape.fields.items()):
            column = _column(shape.names[key], index, field, options)
            cells.columns.append(column)
            writers.append((key, _writer(field, column, options.types.get(column.name))))
        for line, record in records(layout):
            values = (record or {}) if objects else {_WHOLE: record}
            try:
                cells.add(
                    line, [None if (value := values.get(key)) is None or (type(value) is str and value in nulls) else write(value) for key, write in writers]
                )
            except UnicodeEncodeError as exc:
                raise ReadError(f"line {line}: the record has half of a character ({exc.object[exc.start]!a}); fix the file") from exc
    report.lines_read = report.lines_loaded = cells.rows
    return cells


def _survey(records: t.Iterator[tuple[int, t.Any]], options: Options) -> tuple[Shape, bool]:
    """The shape of the records, and whether their keys are the columns."""
    keyed, whole = Shape(options), Shape(options)
    first: dict[bool, int] = {}
    for line, record in records:
        if record is None:
            continue
        is_object = isinstance(record, dict)
        first.setdefault(is_object, line)
        if len(first) > 1:
            other = min(first.values())
            raise ReadError(f"line {line}: the record and that of line {other} are not both objects; fix the file")
        try:
            (keyed if is_object else whole).see(record if is_object else {_WHOLE: record})
        except TooManyKeys:
            raise ReadError(
                f"line {line}: the records have more than {MAX_KEYS} different keys, and each would be a column; save the rows as an array"
            ) from None
    if keyed.fields:
        return keyed, True
    whole.see({_WHOLE: None})
    return whole, False


def _column(name: str, index: int, shape: Shape, options: Options) -> Column:
    if declared := options.declared(name):
        return Column(declared, index)
    gaps = shape.kinds == {"number", "VARCHAR"} and not shape.has_words and name.lower() not in options.usage.text_columns
    if gaps or shape.kinds in ({"number"}, {"BOOLEAN"}):
        return Column(name, index)
    if shape.kinds == {"VARCHAR"}:
        return Column(name, index, strings=True)
    return Column(name, index, stored_type=shape.sql_type())


def _writer(shape: Shape, column: Column, declared: str | None) -> t.Callable[[t.Any], str]:
    if declared == "JSON" and shape.kinds != {"VARCHAR"}:
        return dump
    if declared and declared.endswith("[]"):
        return lambda value: dump([None if item is None else text_of(item) for item in value]) if isinstance(value, list) else text_of(value)
    if numbers.is_numeric(declared) if declared else "number" in shape.kinds and not column.stored_type:
        return _number
    if not declared and shape.kind in ("list", "object"):
        return lambda value: dump(shape.fitted(value))
    return text_of


def _number(value: t.Any) -> str:
    if isinstance(value, Number):
        return value if value.lstrip("-").isdecimal() else NATIVE + value
    return str(int(value)) if isinstance(value, bool) else text_of(value)
