# SPDX-License-Identifier: GPL-3.0-or-later
"""A CSV file as cells."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import re
import typing as t

from . import dialect, encoding, layout
from .cells import Cells
from .options import Options
from .records import Splitter, whole_lines
from .report import Report

# Excel's way to name the delimiter in the first line
_SEP_LINE = re.compile(rb'(?i)"?sep=([^\r\n"])"?\1*\s*')
_SAMPLE_BYTES = 4 << 20


def read(path: str, target: str, options: Options, report: Report) -> Cells:
    chunks = whole_lines(encoding.utf8_chunks(path, options.encoding, report))
    lines, skipped = _beginning(chunks, options.skip or 0, report)
    if lines and not skipped and (named := _SEP_LINE.fullmatch(lines[0])):
        report.skip("title", 1, text=lines.pop(0).decode().strip())
        skipped = 1
        if options.delimiter is None:
            options = dataclasses.replace(options, delimiter=named[1].decode())
    found = dialect.detect(lines[: dialect.QUOTE_LINES], skipped, options)
    report.detected.update(delimiter=found.delimiter + " " * found.spaced, quote=found.quote, escape=found.escape)
    items = Splitter(found, report, skipped).split(itertools.chain([b"".join(lines)], chunks), layout.tail_length(options))
    with contextlib.closing(Cells(target, "csv", options.nullstr, found.stored_delimiter)) as cells:
        layout.extract(items, cells, options, report)
    return cells


def _beginning(chunks: t.Iterator[bytes], skip: int, report: Report) -> tuple[list[bytes], int]:
    """The first lines after those that `skip` leaves out, and how many it left out."""
    lines: list[bytes] = []
    skipped = size = 0
    for chunk in chunks:
        new = chunk.splitlines(keepends=True)
        left_out = new[: skip - skipped]
        for line in left_out:
            skipped += 1
            report.skip("title", skipped, text=line.decode(errors="replace").strip())
        lines += new[len(left_out) :]
        size += len(chunk) if lines else 0
        if len(lines) >= dialect.QUOTE_LINES or size >= _SAMPLE_BYTES:
            break
    return lines, skipped
