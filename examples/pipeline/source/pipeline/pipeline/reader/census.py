# SPDX-License-Identifier: GPL-3.0-or-later
"""Count the cells of each column by the form in which they are written. Types are decided from these counts."""

from __future__ import annotations

import dataclasses
import typing as t

import duckdb

from .. import engine
from ..engine import literal
from ..errors import ReadError, quoted
from . import forms
from .cells import NATIVE, Cells, Column
from .forms import CLOCK, EXPONENT, SPACES, WHOLE, first_of, grouped, matches
from .options import Options

_YEAR = "(?:[12][0-9]{3}|0001|9999)"
_MONTH = "(?:0?[1-9]|1[0-2])"
_DAY = "(?:0?[1-9]|[12][0-9]|3[01])"
_LATE_DAY = "(?:1[3-9]|2[0-9]|3[01])"
_TIME = f"(?:{forms.BEFORE_CLOCK}{CLOCK}(?:{forms.MERIDIEM}|{forms.OFFSET}| UTC)?)?"


def _date(*parts: str, signs: str = "-/.") -> str:
    return "(?:" + "|".join(f"[{sign}]".join(parts) for sign in signs) + ")" + _TIME


def _fraction(point: str, thousands: str) -> str:
    return f"(?:{WHOLE}|{grouped(thousands)}|{grouped(SPACES)})[{point}][0-9]*|[{point}][0-9]+"


# kind -> pattern of a number without its sign and currency; the first that fits counts
_NUMBERS = {
    "long": WHOLE,
    "padded": "0[0-9]+(?:[.,][0-9]+)?",
    # One separator and three digits: a fraction or thousands
    "dot3": grouped(".", "{1}"),
    "comma3": grouped(",", "{1}"),
    "dot": _fraction(".", ","),
    "comma": _fraction(",", "."),
    "dots": grouped("."),
    "commas": grouped(","),
    "spaces": grouped(SPACES),
}
# kind -> pattern of any other cell
_OTHERS = [
    ("iso", _date(_YEAR, _MONTH, _DAY)),
    ("dmy", _date(_LATE_DAY, _MONTH, _YEAR)),
    ("mdy", _date(_MONTH, _LATE_DAY, _YEAR)),
    ("same", "(?:" + "|".join(f"0?{number}[-/.]0?{number}" for number in range(1, 13)) + f")[-/.]{_YEAR}{_TIME}"),
    ("either", _date(_MONTH, _MONTH, _YEAR)),
    ("short", _date(_DAY, _DAY, "[0-9]{2}", signs="/")),
    ("time", CLOCK),
    ("code", "[0-9]+(?:E[0-9]+|e[0-9]{3,})"),
    ("dot", rf"[-+]?[0-9]*\.[0-9]+{EXPONENT}"),
    ("comma", f"[-+]?[0-9]*,[0-9]+{EXPONENT}"),
    ("power", f"[-+]?{WHOLE}{EXPONENT}"),
    ("not_finite", forms.NOT_FINITE),
    ("boolean", "(?i)true|false"),
    ("answer", "(?i)yes|no"),
    ("t", "[tT]"),
    ("f", "[fF]"),
    ("booleano", "(?i)verdadeiro|falso"),
    ("uuid", "(?i)[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"),
    ("missing", forms.MISSING),
    ("outline", r"[0-9]+(?:\.[0-9]+){2,}"),
    ("code", "[A-Za-z][A-Za-z._/-]*[0-9][A-Za-z0-9._/-]*|[0-9][A-Z0-9._/,:-]*|[0-9]+[a-f]+[0-9][0-9a-f]*"),
]
DATES = ("iso", "dmy", "mdy", "same", "either", "short")


class Group(t.NamedTuple):
    """The cells of a column that are written alike."""

    kind: str
    # Of a number: its sign and currency. Of a date: `time` or `zone` if that follows it.
    frame: str
    # Digits after the last separator; whether the first and the last of them is 0
    scale: int
    zero_first: bool
    zero_last: bool
    fits_dateformat: bool
    fits_timestampformat: bool
    cells: int
    least: str
    greatest: str


@dataclasses.dataclass(frozen=True)
class Census:
    """The groups of one column. Empty cells are in none."""

    column: Column
    groups: list[Group]
    survey: Survey

    def of(self, *kinds: str) -> list[Group]:
        return [group for group in self.groups if group.kind in kinds]

    def count(self, *kinds: str) -> int:
        return sum(group.cells for group in self.of(*kinds))

    @property
    def total(self) -> int:
        return sum(group.cells for group in self.groups)

    def refusal(self, groups: t.Sequence[Group], problem: str) -> ReadError:
        """An error that names the first cell of these groups."""
        keys = [f"(kind, frame, fits_dateformat, fits_timestampformat) = ({', '.join(map(literal, (g.kind, g.frame, *g[5:7])))})" for g in groups]
        return self.survey.refusal(self.column, " OR ".join(keys), problem)


class Survey:
    """Questions about the cells in `relation`: all rows, or the first ones."""

    def __init__(self, connection: duckdb.DuckDBPyConnection, cells: Cells, relation: str, options: Options) -> None:
        self.connection = connection
        self.cells = cells
        self.relation = relation
        self.options = options

    def query(self, sql: str) -> list[tuple[t.Any, ...]]:
        return engine.run(self.connection, sql, "the source file").fetchall()

    def take(self, columns: t.Sequence[Column]) -> list[Census]:
        if not columns:
            return []
        names = ", ".join(column.cell for column in columns)
        cells = f"SELECT unnest({[column.index for column in columns]}) AS place, unnest([{names}]) AS cell FROM {self.relation}"
        rows = self.query(f"SELECT place, {', '.join(Group._fields[:7])}, count(*), min(v), max(v) FROM ({self._classified(cells)}) GROUP BY ALL ORDER BY ALL")
        groups: dict[int, list[Group]] = {column.index: [] for column in columns}
        for place, *group in rows:
            groups[place].append(Group(*group))
        return [Census(column, groups[column.index], self) for column in columns]

    def refusal(self, column: Column, condition: str, problem: str) -> ReadError:
        cells = f"SELECT row_number() OVER () - 1 AS place, {column.cell} AS cell FROM {self.relation}"
        ((row, cell),) = self.query(f"SELECT place, cell FROM ({self._classified(cells)}) WHERE {condition} LIMIT 1")
        return self.error(row, column, cell, problem)

    def error(self, row: int, column: Column, cell: str, problem: str) -> ReadError:
        return ReadError(f"{self.cells.place(row)}, column {quoted(column.name)}: {quoted(cell.removeprefix(NATIVE))} {problem}")

    def missing_signs(self, column: Column) -> list[str]:
        """The column's signs for a missing value, exactly as they are written."""
        is_sign = matches(forms.trimmed(column.cell), forms.MISSING)
        rows = self.query(f"SELECT DISTINCT {column.cell} FROM {self.relation} WHERE {is_sign} ORDER BY ALL LIMIT 20")
        return [cell for (cell,) in rows]

    def _classified(self, cells: str) -> str:
        """`cells` has the columns place and cell."""
        edge = literal("^[^0-9.,]+|[^0-9.,]+$")
        core = first_of(
            (matches("v", "[0-9.,]+"), "v"),
            (matches("v", forms.framed(f"[0-9.,](?:[0-9.,{SPACES}]*[0-9.,])?")), f"regexp_replace(v, {edge}, '', 'g')"),
        )
        whole = (f"{matches('core', WHOLE)} AND try_cast(core AS HUGEINT) - (v ^@ '-')::INTEGER <= {2**63 - 1}", "'whole'")
        number = first_of(whole, *((matches("core", pattern), literal(kind)) for kind, pattern in _NUMBERS.items()))
        native = [(f"v ^@ {literal(NATIVE)}", "'native'")] if self.cells.format != "csv" else []
        other = first_of(*native, *((matches("v", pattern), literal(kind)) for kind, pattern in _OTHERS))
        frame = first_of(
            (f"kind IN {DATES} AND {matches('v', f'.*{CLOCK}{forms.OFFSET}')}", "'zone'"),
            (f"kind IN {DATES} AND contains(v, ':')", "'time'"),
            (f"kind IN {('whole', *_NUMBERS)} AND core <> v", f"regexp_replace(v, {literal(f'[0-9.,{SPACES}]')}, '', 'g')"),
        )
        fits = [
            f"try_strptime(v, {literal(pattern)}) IS NOT NULL" if pattern else "false" for pattern in (self.options.dateformat, self.options.timestampformat)
        ]
        return f"""
            WITH trimmed AS (SELECT place, cell, {forms.trimmed("cell")} AS v FROM ({cells})),
            cores AS (SELECT *, {core} AS core FROM trimmed WHERE v <> ''),
            kinds AS (SELECT *, coalesce(CASE WHEN core IS NOT NULL THEN {number} END, {other}, 'word') AS kind FROM cores),
            fractions AS (
                SELECT *, CASE WHEN kind IN ('dot', 'dot3', 'comma', 'comma3') THEN regexp_extract(coalesce(core, ''), '[.,]([0-9]*)$', 1) ELSE '' END
                    AS fraction FROM kinds
            )
            SELECT place, cell, v, kind, coalesce({frame}, '') AS frame, least(strlen(fraction), 40) AS scale, fraction ^@ '0' AS zero_first,
                suffix(fraction, '0') AS zero_last, {fits[0]} AS fits_dateformat, {fits[1]} AS fits_timestampformat
            FROM fractions
        """
