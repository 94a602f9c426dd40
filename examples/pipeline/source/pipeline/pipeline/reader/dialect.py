# SPDX-License-Identifier: GPL-3.0-or-later
"""Find delimiter and quotes of a CSV file from its beginning, where no option names them."""

from __future__ import annotations

import collections
import dataclasses
import re

from ..errors import ReadError, quoted
from . import footer
from .options import Options
from .records import DELIMITERS, HEAD, Dialect, QuoteError, Record, Splitter, regular_shape
from .report import Report

# The quotes are checked in so many lines. A later line that does not fit them is refused.
QUOTE_LINES = 20480
_DELIMITER_LINES = 200
_NUMBER = re.compile(r"\s*[-+(]?(?:[A-Z]*\$|€)?\s?-?[0-9][0-9.]*(?:,[0-9]+|(?:,[0-9]{3})+(?:\.[0-9]+)?)[-)%]?\s*")
# A sign that would rather be a delimiter than text: a comma with a space after it is prose.
_STRAY = re.compile(r"[;\t|]|,(?! )")


def detect(lines: list[bytes], first: int, options: Options) -> Dialect:
    """`lines` are the first of the file, and `first` of its lines were skipped before them."""
    quote = '"' if options.quote is None else options.quote
    given = Dialect(options.delimiter or "", quote, options.escape or quote, options.comment or "")
    if options.delimiter is None:
        given = dataclasses.replace(given, delimiter=_delimiter(lines, first, given, options))
    dialect = _quotes(lines, given, options)
    return dataclasses.replace(dialect, spaced=options.delimiter is None and _is_spaced(lines[:_DELIMITER_LINES], dialect))


def _is_spaced(lines: list[bytes], dialect: Dialect) -> bool:
    """Whether a space follows every delimiter that a cell follows."""
    if dialect.delimiter in ("", "\t"):
        return False
    text = re.sub(b'"[^"]*"', b"x", b"".join(lines))
    sign = re.escape(dialect.delimiter).encode()
    return len(lines) > 1 and bool(re.search(sign + b" ", text)) and not re.search(sign + rb"[^\s" + sign + b"]", text)


def _sample(lines: list[bytes], dialect: Dialect, first: int = 0) -> list[Record]:
    """The records that are not blank. A line with broken quotes is split as if it had none."""
    splitter = Splitter(dialect, Report(), first)
    rows: list[Record] = []
    for line in lines:
        try:
            rows += splitter.lines(line)
        except QuoteError:
            rows += Splitter(dataclasses.replace(dialect, quote=""), Report(), splitter.line - 1).lines(line)
            splitter = Splitter(dialect, Report(), splitter.line)
    if splitter.open and not rows:
        return _sample(lines, dataclasses.replace(dialect, quote=""), first)
    return [row for row in rows if row.filled]


@dataclasses.dataclass(frozen=True)
class _Fit:
    """How well a delimiter splits the sample. Better fits compare greater."""

    delimiter: str
    rows: list[Record]
    fitting: list[Record]
    # So many of `rows` are notes at the end. If they outnumber the others, another delimiter may fit more lines.
    notes: int

    @property
    def rank(self) -> tuple[bool, bool, int, int]:
        clean = sum(not any(_STRAY.search(cell) and not _NUMBER.fullmatch(cell) for cell in row.cells) for row in self.fitting)
        count = len(self.fitting)
        return count == len(self.rows), self.notes > count, clean, count


def _fit(lines: list[bytes], first: int, dialect: Dialect) -> _Fit | None:
    sample = _sample(lines, dialect, first)
    rows = footer.without_notes(sample)
    notes = sample[len(rows) :]
    if sum(bool(_STRAY.search(row.filled[0])) for row in notes) * 2 >= len(notes):
        rows = sample  # what looks like notes may be a table with another delimiter
    split = [index for index, row in enumerate(rows) if len(row.cells) > 1]
    if not split:
        return None
    width = collections.Counter(len(rows[index].cells) for index in split).most_common(1)[0][0]
    fitting = [row for row in rows if len(row.cells) == width]
    # Where the first line is not split, the sign is a delimiter only if a table of some lines follows.
    if split[0] and (len(fitting) < 2 or len(fitting) * 2 <= split[-1] - split[0] + 1):
        return None
    return _Fit(dialect.delimiter, sample, fitting, len(sample) - len(rows))


def _delimiter(lines: list[bytes], first: int, given: Dialect, options: Options) -> str:
    """The delimiter, or "" for a file of one column."""
    lines = lines[:_DELIMITER_LINES]
    text = b"".join(lines)
    found = [_fit(lines, first, dataclasses.replace(given, delimiter=sign)) for sign in DELIMITERS if sign.encode() in text]
    fits = sorted((fit for fit in found if fit and not _is_text_comma(fit, options)), key=lambda fit: fit.rank, reverse=True)
    if len(fits) > 1 and fits[0].rank == fits[1].rank:
        row, signs = fits[0].fitting[0], " or ".join(quoted(fit.delimiter) for fit in fits[:2])
        raise ReadError(f"line {row.line}: {quoted(fits[0].delimiter.join(row.cells))} can be split at {signs}; set the option delimiter")
    if fits:
        return fits[0].delimiter
    if re.fullmatch(rb"(?:\s*+[,;|])+\s*", text):
        return text.strip()[:1].decode()  # nothing but blank rows
    # One column. A sign that the sample lacks stays a delimiter, so that a later line with more cells is refused.
    return next((sign for sign in DELIMITERS[options.decimal_separator == "," :] if sign.encode() not in text), "")


def _is_text_comma(fit: _Fit, options: Options) -> bool:
    """Whether the commas are those of decimal numbers or of prose, in a file of one column."""
    if fit.delimiter != ",":
        return False
    head, *body = fit.rows
    numbers = all(_NUMBER.fullmatch(",".join(row.cells)) for row in body if len(row.cells) > 1)
    if len(head.cells) > 1:
        return numbers and bool(body) and options.decimal_separator == "," and all(cell.startswith(" ") for cell in head.cells[1:])
    if numbers:
        return True
    if not all(cell.startswith(" ") for row in body for cell in row.cells[1:]):
        return False
    if len(fit.fitting) == len(body) and body[0].line == head.line + 1:
        raise ReadError(
            f"line {body[0].line}: {quoted(','.join(body[0].cells))} may be one cell, or a header below a title; "
            f'set delimiter: ";" for one column, or skip: {head.line} for a title'
        )
    return body[0].line == head.line + 1


def _quotes(lines: list[bytes], given: Dialect, options: Options) -> Dialect:
    text = b"".join(lines)
    if options.quote is None and b"'" in text and not re.search(_cell_start(given.delimiter) + b'"', text):
        single = dataclasses.replace(given, quote="'", escape=options.escape or "'")
        if re.search(_cell_start(given.delimiter) + b"'", text) and _has_single_quotes(lines, single):
            return single
    if not given.quote or given.quote.encode() not in text:
        return given
    if given.quote == '"' == given.escape and regular_shape(text.replace(b"\r\n", b"\n"), given.stored_delimiter):
        return given
    error = _error(lines, given)
    if error is None:
        return given
    escaped = dataclasses.replace(given, escape="\\")
    if options.escape is None and _error(lines, escaped) is None:
        return escaped
    literal = dataclasses.replace(given, quote="", escape="")
    # Quotes are text only if no cell is enclosed in them: else these would stay in the table.
    if options.quote is None and error.closed and not any(re.fullmatch(r'\s*"(.*"|[^"]*)\s*', cell) for row in _sample(lines, literal) for cell in row.cells):
        return literal
    return given


def _cell_start(delimiter: str) -> bytes:
    return b"(?m)(?:^|\r|" + re.escape(delimiter or "\n").encode() + b") ?"


def _error(lines: list[bytes], dialect: Dialect) -> QuoteError | None:
    splitter = Splitter(dialect, Report())
    try:
        collections.deque(splitter.lines(b"".join(lines)), maxlen=0)
    except QuoteError as exc:
        return exc
    # The sample of a long file may end inside a cell.
    return QuoteError(splitter.line, splitter.open[0], closed=False) if splitter.open and len(lines) < HEAD else None


def _has_single_quotes(lines: list[bytes], single: Dialect) -> bool:
    """Whether apostrophes enclose cells: the lines only fit that way, or all cells of a column have them."""
    lines = lines[:HEAD]
    if _error(lines, single):
        return False
    literal = _sample(lines, dataclasses.replace(single, quote=""))
    if len({len(row.cells) for row in literal}) > 1:
        return len({len(row.cells) for row in _sample(lines, single)}) == 1
    columns = [[cell for cell in column if cell] for column in zip(*(row.cells for row in literal[1:]), strict=True)]
    marked = [column for column in columns if any(cell.startswith("'") for cell in column)]
    return bool(marked) and all(len(cell) > 1 and cell[0] == cell[-1] == "'" for column in marked for cell in column)
