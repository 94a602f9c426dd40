# SPDX-License-Identifier: GPL-3.0-or-later
"""How one column becomes typed values."""

from __future__ import annotations

import dataclasses
import typing as t

from ..errors import ReadError
from .forms import trimmed

UNREADABLE = "unreadable cell"
AS_TEXT = "set the column's type to VARCHAR in types"


class MixedCells(ReadError):
    """The cells of a column have no type in common but text, which holds each of them unchanged."""


class Plain(t.NamedTuple):
    """Cells of this pattern get the right value of this type from DuckDB's own CSV reader."""

    kind: str
    pattern: str


@dataclasses.dataclass(frozen=True)
class Reading:
    # SQL that gives the value, or NULL for a cell that does not fit
    value: str
    # What is said about such a cell; empty if every cell fits
    misfit: str = ""
    # What was detected, for the report
    note: str = ""
    plain: Plain | None = None
    warning: str = ""

    def misfits(self, cell: str) -> str:
        return f"({self.value}) IS NULL AND {trimmed(cell)} <> ''"

    def guarded(self, cell: str) -> str:
        """SQL that gives the value, and fails for a cell that does not fit."""
        if not self.misfit:
            return self.value
        return f"coalesce({self.value}, CASE WHEN {trimmed(cell)} <> '' THEN error('{UNREADABLE}') END)"


@dataclasses.dataclass(frozen=True)
class Habits:
    """What the columns of a file show without doubt, taken together."""

    decimal_separators: frozenset[str]
    date_orders: frozenset[str]
