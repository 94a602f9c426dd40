# SPDX-License-Identifier: GPL-3.0-or-later
"""A text file as a stream of UTF-8, whatever encoding it was saved in."""

from __future__ import annotations

import codecs
import itertools
import re
import typing as t

from .. import limits
from ..config import ENCODINGS, encoding_name
from ..errors import ReadError, quoted
from .report import Report

_MARKS = {codecs.BOM_UTF8: "utf-8", codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}
_NOT_TEXT = {
    rb"PK\x03\x04": "a zip archive or a workbook; unpack an archive, and set format: xlsx for a workbook",
    rb"\xd0\xcf\x11\xe0": "an xls workbook; save it as xlsx and set format: xlsx",
    rb"PAR1\x15": "Parquet; set format: parquet",
    rb"%PDF-": "a PDF document; export the table as CSV or xlsx",
    rb"(?i)\s*<(!doctype html|html|\?xml)": "an HTML or XML page; check source.uri, or export the table as CSV or xlsx",
    rb"\xff\xfe\0\0|\0\0\xfe\xff": "UTF-32; save it as UTF-8",
}
# An accented letter or a typographic sign in UTF-8
_UTF8_SIGN = re.compile(rb"[\xc2\xc3][\x80-\xbf]|\xe2\x80[\x80-\xbf]")
# What text in another code page looks like in Windows-1252: long runs of high bytes, or signs such as ‡ and ¢ inside a word
_FOREIGN = re.compile(rb"(?:([\x81-\xff])(?!\1)){6}|[a-z][\x82-\x84\x86-\x89\x8b\x8d\xa1-\xa4\xc6][a-z\xc6]")
_ACCEPTED = ", ".join(ENCODINGS)


def utf8_chunks(path: str, declared: str | None, report: Report) -> t.Iterator[bytes]:
    """The file's text without a byte order mark. A chunk ends with a whole character."""
    chunks = limits.unpacked(path)
    head = next(chunks, b"")
    for pattern, what in _NOT_TEXT.items():
        if re.match(pattern, head):
            raise ReadError(f"line 1: the file is {what}")
    mark = next((mark for mark in _MARKS if head.startswith(mark)), b"")
    decoder = _Decoder(_initial(head, _MARKS.get(mark), encoding_name(declared) if declared else None), declared)
    for chunk in itertools.chain([head[len(mark) :]], chunks):
        yield decoder.feed(chunk)
    yield decoder.finish()
    report.detected["encoding"] = decoder.name or "utf-8"


def _initial(head: bytes, marked: str | None, declared: str | None) -> str | None:
    """The encoding as far as the option and the first bytes tell it."""
    if marked:
        if declared and not marked.startswith(declared):
            raise ReadError(f"line 1: the byte order mark says {marked}, but the option is encoding: {declared}; remove the option or set encoding: {marked}")
        return marked
    even, odd = head[:400:2].count(0), head[1:400:2].count(0)
    wide = ("utf-16-be" if even > odd else "utf-16-le") if max(even, odd) * 4 > len(head[:400]) else None
    if declared and declared.startswith("utf-16"):
        if not even + odd or (wide and not wide.startswith(declared)):
            raise ReadError(f"line 1: the file is not {declared}, as the option encoding says; remove the option or set one of {_ACCEPTED}")
        return wide or ("utf-16-le" if declared == "utf-16" else declared)
    if wide:
        raise ReadError(f"line 1: the file seems to be UTF-16 without a byte order mark; set encoding: {wide}")
    # Files that are called Latin-1 are Windows-1252 in practice, which has signs where Latin-1 has control codes.
    return "windows-1252" if declared == "latin-1" else declared


class _Decoder:
    """Without a name, the first bytes beyond ASCII decide between UTF-8 and Windows-1252."""

    def __init__(self, name: str | None, declared: str | None) -> None:
        self.name = name
        self.declared = declared
        self.line = 1
        self.rest = b""
        # For a declared one-byte encoding: a line that reads as UTF-8, and whether any line does not.
        self.utf8_line: str | None = None
        self.not_utf8 = False

    def feed(self, chunk: bytes, *, final: bool = False) -> bytes:
        data, self.rest = self.rest + chunk, b""
        if self.name and self.name.startswith("utf-16"):
            data = self._unicode(data, self.name, final).encode()
        elif not data.isascii():
            data = self._beyond_ascii(data, final)
        self.line += data.count(b"\n")
        return data

    def finish(self) -> bytes:
        data = self.feed(b"", final=True)
        if self.utf8_line and not self.not_utf8:
            raise ReadError(f"{self.utf8_line} is UTF-8, but the option is encoding: {self.declared}; remove the option or set encoding: utf-8")
        return data

    def _beyond_ascii(self, data: bytes, final: bool) -> bytes:
        if self.name != "utf-8":
            try:
                text, used = codecs.utf_8_decode(data, "strict", final)
            except UnicodeDecodeError:
                self.name, self.not_utf8 = self.name or "windows-1252", True
                return self._one_byte(data, self.name)
            data, self.rest = data[:used], data[used:]
            if text.isascii():
                return data
            if self.name:
                self.utf8_line = self.utf8_line or self._place(data, next(index for index, byte in enumerate(data) if byte > 127))
                return self._one_byte(data, self.name, all_utf8=True)
            self.name = "utf-8"
            return data
        self._unicode(data, "utf-8", final)
        return data[: len(data) - len(self.rest)]

    def _unicode(self, data: bytes, name: str, final: bool) -> str:
        decoder = codecs.getincrementaldecoder(name)()
        try:
            text = decoder.decode(data, final)
        except UnicodeDecodeError as exc:
            before = data[: exc.start].decode(name).encode()
            place = self._place(before + data[exc.start : exc.start + 200].decode(name, "replace").encode(), len(before))
            cause = f"as the option encoding: {self.declared} says" if self.declared else "as the lines before it are"
            other = f", or set encoding to one of {_ACCEPTED}" if self.declared else ""
            raise ReadError(f"{place} is not {name}, {cause}; save the whole file as UTF-8{other}") from exc
        self.rest = decoder.getstate()[0]
        return text

    def _one_byte(self, data: bytes, name: str, *, all_utf8: bool = False) -> bytes:
        if not self.declared:
            for found in _UTF8_SIGN.finditer(data):
                if "\ufffd" not in _line_at(data, found.start()).decode(errors="replace"):
                    other = quoted(_line_at(data, found.start()).decode("windows-1252", "replace"))
                    raise ReadError(
                        f"{self._place(data, found.start())} is UTF-8, but other lines are not; "
                        f"save the whole file as UTF-8, or set encoding: windows-1252 if the line should read {other}"
                    )
            if foreign := _FOREIGN.search(data):
                raise ReadError(f"{self._place(data, foreign.start())} is not UTF-8 and does not look like Windows-1252; set encoding to one of {_ACCEPTED}")
        try:
            return data.decode(name).encode()
        except UnicodeDecodeError as exc:
            better = "encoding: utf-8" if all_utf8 else f"encoding to one of {_ACCEPTED}"
            raise ReadError(f"{self._place(data, exc.start)} is not {name}; set {better}") from exc

    def _place(self, data: bytes, offset: int) -> str:
        line = self.line + len(data[: offset + 1].splitlines()) - 1
        return f"line {line}: {quoted(_line_at(data, offset).decode(errors='replace'))}"


def _line_at(data: bytes, offset: int) -> bytes:
    start = max(0, offset - 200)
    return re.split(rb"[\r\n]", data[start:offset])[-1] + re.split(rb"[\r\n]", data[offset : offset + 200])[0]
