# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the table out of the records of a file or sheet: without titles, blank rows and footers, and with no row of another width."""

from __future__ import annotations

import collections
import itertools
import re
import typing as t

from ..errors import ReadError, quoted
from . import footer, header, subheader
from .cells import NATIVE, Cells, Column
from .options import Options
from .records import HEAD, Block, Record
from .report import Report


def tail_length(options: Options) -> int:
    """So many records must follow a block. A block that ends with a longer footer is split again."""
    return max(footer.SHORT_LINES, options.skip_footer or 0) + 1


def extract(items: t.Iterator[Record | Block], cells: Cells, options: Options, report: Report) -> None:
    start = _first_records(items, report)
    if cells.format == "xlsx":  # a sheet stores no empty cells at the end of a row
        width = max(len(record.cells) for record in start)
        start = [record._replace(cells=record.cells + [""] * (width - len(record.cells))) for record in start]
    rows = [record for record in start if record.filled]
    table = footer.without_notes(rows)
    titles = header.count_titles(table, options)
    for record in rows[:titles]:
        report.skip("title", record.line, record.span, header.text_of(record))
    first, *body = table[titles:]
    named = header.is_header(first, body, options)
    if named and options.header_rows is None:
        subheader.check(first, body, options, report)
    count = (options.header_rows or 1) if named else 0
    head, body = rows[titles : titles + count], rows[titles + count :]
    if len(head) < count:
        raise ReadError(f"option header_rows: {count} is more than the table has; accepted: 1 to {len(head)}")
    data_line = head[-1].line + head[-1].span if head else first.line
    report.detected.update(header=named, first_line=first.line)
    report.lines_header = sum(record.span for record in head)
    for record in start:
        if record.line < data_line and not record.filled:
            report.skip("blank", record.line, record.span)
    names = subheader.names(head) if named else [""] * len(first.cells)
    while named and body and not names[-1] and len(names) > max(len(row.cells) for row in body):
        names.pop()  # only the header ends with a delimiter
    unique = header.distinct(name or header.default_name(index, len(names)) for index, name in enumerate(names))
    optional = {name for name, given in zip(unique, names, strict=True) if named and not given} - set(options.usage.unnamed_columns)
    cells.columns = [Column(name, index, optional=name in optional) for index, name in enumerate(unique)]
    rest = [record for record in start if record.line >= data_line]
    records = _without_repeats(itertools.chain(rest, items), head, cells.delimiter, report)
    _Body(cells, first, body, options, report).write(records)


def _without_repeats(
    items: t.Iterable[Record | Block],
    head: list[Record],
    delimiter: str,
    report: Report,
) -> t.Iterator[Record | Block]:
    """Leave out the header where it comes again: on each page of a report, or in files that were joined."""
    if not head or len(head[0].filled) < 2:
        yield from items
        return
    known = [_bare(record) for record in head]
    between = f'[" \t{re.escape(delimiter)}]+'
    pattern = re.compile(between.join(re.escape(name.replace('"', '""')) for name in head[0].filled).encode())
    position = 0
    for item in items:
        if isinstance(item, Block) and not position and not pattern.search(item.data):
            yield item
            continue
        for record in item.records() if isinstance(item, Block) else [item]:
            if known[position][-1] in "".join(record.cells) and _bare(record) == known[position]:
                report.skip("header", record.line, record.span, header.text_of(record))
                position = (position + 1) % len(known)
            else:
                position = 0
                yield record


def _bare(record: Record) -> list[str]:
    """The filled cells without the byte order mark of a joined file, and without the quotes that it turns into text."""
    return [cell.lstrip("\ufeff").strip('"') for cell in record.filled]


def _first_records(items: t.Iterator[Record | Block], report: Report) -> list[Record]:
    """The records in which the table starts. The first is not blank."""
    start: list[Record] = []
    for item in items:
        if isinstance(item, Block):
            start += item.records()
        elif start or item.filled:
            start.append(item)
        else:
            report.skip("blank", item.line, item.span)
        if len(start) >= HEAD:
            break
    if not start:
        raise ReadError("the file has no header and no rows; check the source, and the options skip and comment")
    return start


class _Body:
    """Writes the rows. The last ones are held back until it is known that they are no footer."""

    def __init__(self, cells: Cells, first: Record, head: list[Record], options: Options, report: Report) -> None:
        self.cells = cells
        self.first = first
        self.head = head
        self.options = options
        self.report = report
        self.width = len(cells.columns)
        self.held: collections.deque[Record] = collections.deque()
        self.keep = max(footer.LINES, tail_length(options))
        self.ended = False
        # In a table of one column, an empty line between two rows is a missing value.
        self.gaps: collections.deque[int] = collections.deque()
        self.all_end_empty = all(len(row.cells) != self.width for row in head)
        self.last_always_filled = all(row.cells[self.width - 1].strip() for row in head if len(row.cells) >= self.width)

    def write(self, items: t.Iterable[Record | Block]) -> None:
        for item in items:
            if isinstance(item, Record):
                self._hold(item)
            elif item.width == self.width and not (self.width > 1 and footer.is_lone_text(item.last())):
                self._release(0)
                self._fill_gaps(item.line)
                self.cells.add_block(item)
                self.report.lines_loaded += item.span
            else:
                for record in item.records():
                    self._hold(record)
        self.ended = True
        footers = footer.count_footers(list(self.held), self.head, self.width, self.options, self.report)
        self._release(footers)
        for record in self.held:
            self.report.skip("footer", record.line, record.span, header.text_of(record))
        for line in self.gaps:
            self.report.skip("blank", line)

    def _hold(self, record: Record) -> None:
        if "".join(record.cells).strip():
            self.held.append(record)
            self._release(self.keep)
        elif self.width == 1 and record.span == 1:
            self.gaps.append(record.line)
        else:
            self.report.skip("blank", record.line, record.span)

    def _release(self, keep: int) -> None:
        while len(self.held) > keep:
            record = self.held.popleft()
            self._fill_gaps(record.line)
            self.cells.add(record.line, record.cells if len(record.cells) == self.width else self._fitted(record))
            self.report.lines_loaded += record.span

    def _fill_gaps(self, before: int) -> None:
        while self.gaps and self.gaps[0] < before:
            self.cells.add(self.gaps.popleft(), [None])
            self.report.lines_loaded += 1

    def _fitted(self, record: Record) -> list[str]:
        """The cells of a row of another width, if it lacks or exceeds only what is certainly empty."""
        cells, surplus = record.cells[: self.width], record.cells[self.width :]
        empty = not "".join(surplus).strip()
        if self.cells.format == "xlsx":
            if empty:
                return cells + [""] * (self.width - len(cells))
            raise ReadError(
                f"row {record.line}: {quoted(''.join(surplus).replace(NATIVE, ''))} is to the right of the table; give its column a name in the header"
            )
        # An empty last cell is pushed out just the same by a delimiter inside a text.
        if surplus and empty and (self.all_end_empty or (self.last_always_filled and not cells[-1].startswith(" "))):
            return cells
        text = quoted(self.cells.delimiter.join(record.cells))
        if record.cells[0].startswith("#") and self.options.comment is None:
            raise ReadError(f"line {record.line}: {text}: {header.COMMENT_HINT}")
        advice = "put cells that contain the delimiter in quotes" if surplus else "complete the line"
        below = "skip_footer (lines below the table)"
        if self.ended and all(len(row.cells) != self.width or len(row.filled) == 1 for row in self.held):
            below = f"skip_footer: {len(self.held) + 1} if the table ends above this line"
        raise ReadError(
            f"line {record.line}: {text} has {len(record.cells)} cell{'s' if len(record.cells) > 1 else ''}, but line {self.first.line} has {self.width}; "
            f"{advice}, or set the option delimiter, skip (lines above the header) or {below}"
        )
