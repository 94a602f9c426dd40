# SPDX-License-Identifier: GPL-3.0-or-later
"""The table as text, in a scratch file that DuckDB reads without a guess. Every format is first brought to this form."""

from __future__ import annotations

import array
import bisect
import dataclasses
import re
import typing as t

from ..engine import literal
from .records import MAX_RECORD, Block

# Starts a number that the file stores as a number: its decimal separator is a point in every locale.
NATIVE = "\x01"


@dataclasses.dataclass(frozen=True)
class Column:
    name: str
    index: int
    # The header has no name for it, so it is left out if it has no value either.
    optional: bool = False
    # JSON says what some columns are: a type, or strings, in which digits are not numbers.
    stored_type: str | None = None
    strings: bool = False

    @property
    def cell(self) -> str:
        return f"c{self.index}"


class Cells:
    def __init__(self, path: str, file_format: str, nullstr: t.Sequence[str] = (), delimiter: str = ",") -> None:
        self.path = path
        self.format = file_format
        self.nullstr = ["", *nullstr]
        self.delimiter = delimiter
        self.columns: list[Column] = []
        self.rows = 0
        self.longest = MAX_RECORD
        self._special = re.compile(f'["\r\n{re.escape(delimiter)}]')
        # From row `_starts[i]` on, a row's line is its number plus `_offsets[i]`.
        self._starts, self._offsets = array.array("I"), array.array("i")
        self._file = open(path, "wb")  # noqa: SIM115 - closed by close()
        self._file.write(b"cells\n")

    def close(self) -> None:
        self._file.close()

    def add(self, line: int, cells: t.Sequence[str | None]) -> None:
        """None is NULL. So is empty text, except in JSON."""
        special = self._special.search
        text = self.delimiter.join(["" if c is None else '"' + c.replace('"', '""') + '"' if not c or special(c) else c for c in cells])
        self._write(line, 1, text.encode() + b"\n")
        self.longest = max(self.longest, len(text) * 4)

    def add_block(self, block: Block) -> None:
        self._write(block.line, block.span, block.data)

    def _write(self, line: int, rows: int, data: bytes) -> None:
        if not self._offsets or self._offsets[-1] != line - self.rows:
            self._starts.append(self.rows)
            self._offsets.append(line - self.rows)
        self._file.write(data)
        self.rows += rows

    def place(self, row: int) -> str:
        """Where the row of this number, counted from 0, is in the source."""
        number = row + self._offsets[bisect.bisect_right(self._starts, row) - 1]
        return f"row {number}" if self.format == "xlsx" else f"line {number}"

    def relation(self, types: t.Mapping[Column, str] | None = None) -> str:
        """The cells as text, except in the columns that have one of `types`."""
        columns = {column.cell: (types or {}).get(column, "VARCHAR") for column in self.columns}
        # DuckDB's reader accepts no nullstr with a delimiter or a quote in it.
        special = [null for null in self.nullstr if self._special.search(null)]
        nulls = {"nullstr": [n for n in self.nullstr if n not in special], "allow_quoted_nulls": self.format != "json"}
        rows = self._read(columns=columns, delim=self.delimiter, quote='"', escape='"', **nulls)
        if not special:
            return rows
        values = [f"CASE WHEN {cell}::VARCHAR NOT IN {literal(special)} THEN {cell} END AS {cell}" for cell in columns]
        return f"(SELECT {', '.join(values)} FROM {rows})"

    def lines(self) -> str:
        """The file's lines, in the column `line`."""
        return self._read(columns={"line": "VARCHAR"}, delim="\x02", quote="", escape="", force_not_null=["line"])

    def line_pattern(self, patterns: t.Mapping[Column, str]) -> str:
        """A pattern for a line that is one whole row, in which these columns have NULL or a cell of their pattern."""
        nulls = "".join(f"|{_escaped(null)}" for null in self.nullstr if not self._special.search(null))
        delimiter = _escaped(self.delimiter)
        text = f'(?:[^"{delimiter}]*|(?:"[^"]*")+)'
        return delimiter.join(f'(?:{patterns[c]}{nulls}|"(?:{patterns[c]}{nulls})")' if c in patterns else text for c in self.columns)

    def _read(self, **options: t.Any) -> str:
        options |= {"auto_detect": False, "header": False, "skip": 1, "new_line": "\\n", "max_line_size": self.longest + 2, "buffer_size": self.longest * 2}
        return f"read_csv({literal(self.path)}, {', '.join(f'{name} = {literal(value)}' for name, value in options.items())})"


def _escaped(text: str) -> str:
    return "".join(f"\\x{{{ord(sign):x}}}" for sign in text)
