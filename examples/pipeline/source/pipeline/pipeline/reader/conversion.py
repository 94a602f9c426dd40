# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn cells into the typed relation `source`.

The first rows say how each column is read, and every cell is checked while it is converted. Only if a later one does not fit, or the first
rows leave a doubt, all rows are counted before the decision.
"""

from __future__ import annotations

import contextlib
import dataclasses

import duckdb

from .. import engine
from ..engine import identifier, literal
from ..errors import ReadError, TransformError, quoted
from . import columns, forms
from .cells import Cells, Column
from .census import Census, Survey
from .options import Options
from .reading import UNREADABLE, Reading
from .report import Report

SAMPLE_ROWS = 1000


class _Misfit(Exception):
    """A cell does not fit the reading of its column."""


@dataclasses.dataclass
class _Plan:
    readings: dict[Column, Reading] = dataclasses.field(default_factory=dict)
    # Columns that have no value and no name
    dropped: list[Column] = dataclasses.field(default_factory=list)
    # Columns that are text whatever the later rows hold
    settled: set[Column] = dataclasses.field(default_factory=set)
    # Conditions that hold for a row that proves the plan wrong
    surprises: list[str] = dataclasses.field(default_factory=list)


def convert(connection: duckdb.DuckDBPyConnection, cells: Cells, options: Options, report: Report) -> None:
    _check_declared(cells, options)
    whole = Survey(connection, cells, cells.relation(), options)
    plan, done = _Plan(), False
    if cells.rows > SAMPLE_ROWS:
        engine.run(connection, f"CREATE TEMP TABLE first_rows AS FROM {whole.relation} LIMIT {SAMPLE_ROWS}", "the source file")
        with contextlib.suppress(ReadError, _Misfit):
            _decide(Survey(connection, cells, "first_rows", options), plan)
            if not _store_plain(whole, plan):
                _store(whole, plan)
            done = True
        connection.execute("DROP TABLE first_rows")
    if not done:
        plan = _Plan(settled=plan.settled)
        _decide(whole, plan)
        try:
            _store(whole, dataclasses.replace(plan, surprises=[]))
        except _Misfit:
            raise _first_misfit(whole, plan) from None
    notes = {column.name: reading.note for column, reading in plan.readings.items()}
    report.columns = [column | ({"note": notes[column["name"]]} if notes.get(column["name"]) else {}) for column in engine.describe(connection, "source")]
    report.warnings += [reading.warning for reading in plan.readings.values() if reading.warning]
    if plan.dropped:
        report.detected["empty_columns"] = [column.index + 1 for column in plan.dropped]


def _check_declared(cells: Cells, options: Options) -> None:
    found = {options.declared(column.name) for column in cells.columns}
    if missing := ", ".join(quoted(name) for name in options.types if name not in found):
        known = ", ".join(quoted(column.name) for column in cells.columns[:50])
        raise ReadError(f"option types: the file has no column {missing}; accepted: {known}. If these are wrong, set delimiter, skip or header")


def _decide(survey: Survey, plan: _Plan) -> None:
    cells, options = survey.cells, survey.options
    kinds = {column: options.types.get(options.declared(column.name) or "") for column in cells.columns}
    for column, kind in kinds.items():
        plan.readings[column] = columns.stored(column.cell, column.stored_type) if column.stored_type else columns.text(column.cell, cells.format)
        if column.stored_type or kind == "VARCHAR":
            plan.settled.add(column)
    censuses = survey.take([column for column in cells.columns if column not in plan.settled])
    habits = columns.habits_of(censuses)
    for census in censuses:
        column, kind = census.column, kinds[census.column]
        reading = columns.declared(census, kind, habits) if kind else columns.inferred(census, habits)
        if reading:
            plan.readings[column] = reading
        elif census.count("missing") < census.total:
            plan.settled.add(column)
        else:
            plan.surprises.append(_has_value(census))
            if column.optional and not census.groups:
                plan.dropped.append(column)
                del plan.readings[column]


def _has_value(census: Census) -> str:
    """A condition for a cell that is neither empty nor one of the column's signs for a missing value."""
    known = ["", *(cell for group in census.groups for cell in (group.least, group.greatest))]
    return f"{forms.trimmed(census.column.cell)} NOT IN ({', '.join(map(literal, known))})"


def _store_plain(survey: Survey, plan: _Plan) -> bool:
    """Let DuckDB's reader convert the columns in which all cells are plain. One pattern for a whole line costs far less than one for each cell."""
    cells = survey.cells
    plain = {column: reading.plain for column, reading in plan.readings.items() if reading.plain}
    if not plain or cells.format != "csv":
        return False
    fits = forms.matches("line", cells.line_pattern({column: form.pattern for column, form in plain.items()}))
    typed = Survey(survey.connection, cells, cells.relation({column: form.kind for column, form in plain.items()}), survey.options)
    try:
        if survey.query(f"SELECT 1 FROM {cells.lines()} WHERE NOT {fits} LIMIT 1"):
            return False
        _store(typed, dataclasses.replace(plan, readings=plan.readings | {column: Reading(column.cell) for column in plain}))
    except TransformError:  # such as 2024-02-31: the conversion of each cell finds it and names it
        return False
    return True


def _store(survey: Survey, plan: _Plan) -> None:
    values = ", ".join(f"{reading.guarded(column.cell)} AS {identifier(column.name)}" for column, reading in plan.readings.items())
    check = f" WHERE CASE WHEN {' OR '.join(plan.surprises)} THEN error('{UNREADABLE}') ELSE true END" if plan.surprises else ""
    try:
        engine.make(survey.connection, "source", f"SELECT {values} FROM {survey.relation}{check}", "the source file")
    except TransformError as exc:
        if isinstance(exc.__cause__, duckdb.InvalidInputException) and UNREADABLE in str(exc.__cause__):
            raise _Misfit from exc
        raise


def _first_misfit(survey: Survey, plan: _Plan) -> ReadError:
    checked = [(column, reading) for column, reading in plan.readings.items() if reading.misfit]
    found = forms.first_of(*((reading.misfits(column.cell), f"({index}, {column.cell})") for index, (column, reading) in enumerate(checked)))
    rows = f"SELECT row_number() OVER () - 1 AS place, {found} AS found FROM {survey.relation}"
    ((row, (index, cell)),) = survey.query(f"FROM ({rows}) WHERE found IS NOT NULL LIMIT 1")
    column, reading = checked[index]
    return survey.error(row, column, cell, reading.misfit)
