# SPDX-License-Identifier: GPL-3.0-or-later
"""Split delimited text into records. Runs of regular lines pass as blocks, which only DuckDB has to split."""

from __future__ import annotations

import dataclasses
import functools
import json
import re
import typing as t

from ..errors import ReadError, quoted
from .report import Report

DELIMITERS = (",", ";", "\t", "|")
MAX_RECORD = 2 << 20
# So many lines at the start are always split here: title and header are looked for in them.
HEAD = 1000


@dataclasses.dataclass(frozen=True)
class Dialect:
    delimiter: str
    quote: str = '"'
    escape: str = '"'
    comment: str = ""
    # A space follows each delimiter.
    spaced: bool = False

    @property
    def stored_delimiter(self) -> str:
        """The delimiter of blocks, and of the file that DuckDB reads."""
        return self.delimiter if self.delimiter in DELIMITERS else ","


class Record(t.NamedTuple):
    line: int
    cells: list[str]
    span: int = 1
    # Whether a workbook stores one of the cells as a number
    has_numbers: bool = False

    @property
    def filled(self) -> list[str]:
        return [cell.strip() for cell in self.cells if cell.strip()]

    @property
    def indent(self) -> int:
        """The number of empty cells before the first filled one."""
        return next((index for index, cell in enumerate(self.cells) if cell.strip()), 0)


class Block(t.NamedTuple):
    """Lines of standard CSV: each has `width` cells, is not blank, and ends with a line feed."""

    line: int
    span: int
    width: int
    data: bytes
    delimiter: str

    def records(self) -> t.Iterator[Record]:
        return Splitter(Dialect(self.delimiter), Report(), self.line - 1).lines(self.data)

    def last(self) -> Record:
        data = self.data[self.data.rfind(b"\n", 0, -1) + 1 :]
        return next(self._replace(line=self.line + self.span - 1, span=1, data=data).records())


class QuoteError(ReadError):
    """`closed` says that the quotes are closed and text follows them. `after` is the first sign of that text."""

    def __init__(self, line: int, text: str, *, closed: bool, after: str = "") -> None:
        problem = "has text after a closing quote" if closed else "has a quote that is never closed"
        advice = 'fix the line, or set quote: "" if quotes are text, or escape if they are escaped'
        if closed and after in DELIMITERS:
            problem = f"has {quoted(after)} after a closing quote, which is not the delimiter in use"
            advice = f"fix the line, or set delimiter: {json.dumps(after)}"
        super().__init__(f"line {line}: {quoted(text.rstrip())} {problem}; {advice}")
        self.closed = closed


def whole_lines(chunks: t.Iterable[bytes]) -> t.Iterator[bytes]:
    """The same bytes in chunks that end with a line's end."""
    rest = b""
    for chunk in chunks:
        data = rest + chunk
        end = max(data.rfind(b"\n"), data.rfind(b"\r", 0, -1)) + 1
        rest = data[end:]
        if end:
            yield data[:end]
        if len(rest) > MAX_RECORD:
            break  # the splitter refuses it, and knows the line
    if rest := rest.removesuffix(b"\x1a"):  # the end-of-file mark of DOS
        yield rest + b"\n"


class Splitter:
    def __init__(self, dialect: Dialect, report: Report, line: int = 0) -> None:
        self.dialect = dialect
        self.report = report
        self.line = line
        self.records = 0
        # The lines of a record whose quotes are still open
        self.open: list[str] = []
        self.open_size = 0
        quote, escape = re.escape(dialect.quote), re.escape(dialect.escape)
        inner = f"(?:[^{quote}{escape}]++|{escape}.)*+" if dialect.escape not in ("", dialect.quote) else f"(?:[^{quote}]++|{quote}{quote})*+"
        space = "" if dialect.delimiter.startswith(" ") else " *"
        if dialect.quote:
            self.inner = re.compile(inner, re.DOTALL)
            self.cell = re.compile(f"{space}{quote}({inner})(?:({quote}){space})?", re.DOTALL)

    def split(self, chunks: t.Iterable[bytes], tail: int) -> t.Iterator[Record | Block]:
        """All records. At least `tail` of them follow each block, so that a footer is never inside one."""
        for chunk in chunks:
            if self.records < HEAD:
                head = b"".join(chunk.splitlines(keepends=True)[:HEAD])
                yield from self.lines(head)
                chunk = chunk[len(head) :]
            if self.records >= HEAD and not self.open and (block := self._block(chunk, tail)):
                yield block[0]
                self.line += block[0].span
                chunk = block[1]
            yield from self.lines(chunk)
        if self.open:
            raise QuoteError(self.line - len(self.open) + 1, self.open[0], closed=False)
        self.report.lines_read = self.line

    def lines(self, data: bytes) -> t.Iterator[Record]:
        delimiter, quote, comment = self.dialect.delimiter, self.dialect.quote, self.dialect.comment
        for raw in data.splitlines(keepends=True):
            self.line += 1
            text = raw.decode(errors="ignore" if len(raw) > MAX_RECORD else "strict")
            if len(raw) > MAX_RECORD:
                raise ReadError(f"line {self.line}: {quoted(text)} is longer than {MAX_RECORD} bytes; check the options format and encoding")
            if self.open or (quote and quote in text) or (comment and comment in text):
                record = self._careful(text)
            else:
                text = text.rstrip("\r\n")
                cells = text.split(delimiter) if delimiter else [text]
                record = Record(self.line, [cells[0], *(cell.removeprefix(" ") for cell in cells[1:])] if self.dialect.spaced else cells)
            if record:
                self.records += 1
                yield record

    def _careful(self, text: str) -> Record | None:
        """A line with quotes or a comment; None if it is a comment, or if its record goes on."""
        if not self.open and self.dialect.comment and text.lstrip(" ").startswith(self.dialect.comment):
            self.report.skip("comment", self.line)
            return None
        inside = bool(self.open) and self.inner.fullmatch(text)
        self.open.append(text)
        self.open_size += len(text)
        first = self.line - len(self.open) + 1
        if self.open_size > MAX_RECORD:
            raise QuoteError(first, self.open[0], closed=False)
        cells = None if inside else self._cells("".join(self.open).rstrip("\r\n"), first)
        if cells is None:
            return None
        span, self.open, self.open_size = len(self.open), [], 0
        return Record(first, cells, span)

    def _cells(self, text: str, line: int) -> list[str] | None:
        delimiter, quote, escape, comment = self.dialect.delimiter, self.dialect.quote, self.dialect.escape, self.dialect.comment
        cells: list[str] = []
        start = 0
        while True:
            if quote and (found := self.cell.match(text, start)):
                if not found[2]:
                    return None
                cells.append(found[1].replace(quote * 2, quote) if escape in ("", quote) else re.sub(f"(?s){re.escape(escape)}(.)", r"\1", found[1]))
                end = found.end()
            else:
                stops = [text.find(sign, start) for sign in (delimiter, comment) if sign]
                end = min((stop for stop in stops if stop >= 0), default=len(text))
                cells.append(text[start:end].removeprefix(" " if self.dialect.spaced and start else ""))
            if end == len(text) or (comment and text.startswith(comment, end)):
                return cells
            if not delimiter or not text.startswith(delimiter, end):
                raise QuoteError(line, text, closed="\n" not in text and "\r" not in text, after=text[end])
            start = end + len(delimiter)

    def _block(self, chunk: bytes, tail: int) -> tuple[Block, bytes] | None:
        """The chunk as a block and its last lines, if all of it is regular."""
        dialect = self.dialect
        special = {dialect.quote, dialect.escape, dialect.comment} - {'"', ""} | (set() if dialect.quote == '"' else {'"'})
        if dialect.spaced or dialect.delimiter != dialect.stored_delimiter or len(chunk) > MAX_RECORD or any(sign.encode() in chunk for sign in special):
            return None
        if b"\r" in chunk:
            chunk = chunk.replace(b"\r\n", b"\n").replace(b"\r", b"\n")
        shape = regular_shape(chunk, dialect.delimiter)
        if shape is None or shape[0] <= tail:
            return None
        data = chunk.rsplit(b"\n", tail + 1)[0] + b"\n"
        return Block(self.line + 1, shape[0] - tail, shape[1], data, dialect.delimiter), chunk[len(data) :]


@functools.cache
def _tables(delimiter: bytes) -> tuple[bytes, bytes]:
    """All bytes but delimiter and line feed; and a translation of these two to a comma, of a quote to itself, of others to x."""
    others = bytes(byte for byte in range(256) if byte not in delimiter + b"\n")
    return others, bytes(byte if byte == ord('"') else ord("x") if byte in others else ord(",") for byte in range(256))


def regular_shape(data: bytes, delimiter: str) -> tuple[int, int] | None:
    """Lines and cells a line, if every line is one record of standard CSV, none is blank, and all have the same width."""
    sign = delimiter.encode()
    others, classes = _tables(sign)
    outside = data
    if b'"' in data:
        parts = data.split(b'"')
        outside = b'"'.join(parts[::2])
        edges = outside.translate(classes)
        if len(parts) % 2 == 0 or b'x"' in edges or b'"x' in edges or outside.count(b"\n") != data.count(b"\n"):
            return None
    skeleton = outside.translate(None, others)
    width = skeleton.find(b"\n") + 1
    if not width or skeleton != skeleton[:width] * (len(skeleton) // width):
        return None
    blank = b' \t"\xc2\xa0' + sign
    # Most files have no line that even starts like a blank one, which is quicker to see.
    if data[0] in blank + b"\n" or re.search(b"\n[\n" + blank + b"]", data):
        content = data.translate(None, blank)
        if content.startswith(b"\n") or b"\n\n" in content:
            return None
    return len(skeleton) // width, width
