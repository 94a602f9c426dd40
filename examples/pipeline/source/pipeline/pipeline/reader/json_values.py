# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of a JSON file, one at a time, with numbers as they are written."""

from __future__ import annotations

import json
import re
import typing as t

from ..errors import ReadError, quoted

_MAX_RECORD = 16 << 20
_SPACE = re.compile(r"[ \t\r\n]*")


class Number(str):
    """A JSON number's text."""

    __slots__ = ()


class NotOneArray(ReadError):
    """More follows the array with which the file starts."""


def _object(pairs: list[tuple[str, t.Any]]) -> dict[str, t.Any]:
    result = dict(pairs)
    if len(result) < len(pairs):
        keys = [key for key, _value in pairs]
        raise KeyError(next(key for key in result if keys.count(key) > 1))
    return result


_DECODER = json.JSONDecoder(parse_int=Number, parse_float=Number, parse_constant=Number, object_pairs_hook=_object)


def dump(value: t.Any) -> str:
    """Compact JSON in which numbers keep their text."""
    if isinstance(value, Number):
        return str(value)
    if isinstance(value, dict):
        return "{" + ",".join(f"{dump(key)}:{dump(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ",".join(map(dump, value)) + "]"
    return json.dumps(value, ensure_ascii=False)


def records(chunks: t.Iterator[bytes], layout: str) -> t.Iterator[tuple[int, t.Any]]:
    """Each record with the line on which it starts. `layout` is the option `records`."""
    text = _Text(chunks)
    if not text.peek():
        raise ReadError("line 1: the file has no JSON value; check the source")
    array = layout in ("auto", "array") and text.peek() == "["
    if layout == "array" and not array:
        raise text.error("is not the start of an array, as the option records: array says; set records: auto")
    if not array:
        while text.peek():
            yield text.value()
        return
    text.position += 1
    while text.peek() != "]":
        yield text.value()
        if text.peek() == ",":
            text.position += 1
        elif text.peek() != "]":
            raise text.error("is not valid JSON: a comma or ] is missing; fix the file")
    text.position += 1
    if text.peek():
        raise NotOneArray(str(text.error("follows the array; fix the file, or set records: newline_delimited")))


class _Text:
    """A window on the file."""

    def __init__(self, chunks: t.Iterator[bytes]) -> None:
        self.chunks = chunks
        self.text = ""
        self.position = 0
        # The line of the place `_counted`
        self._line = 1
        self._counted = 0

    def line(self) -> int:
        self._line += self.text.count("\n", self._counted, self.position)
        self._counted = self.position
        return self._line

    def more(self) -> bool:
        chunk = next(self.chunks, None)
        if chunk is None:
            return False
        self.line()
        self.text, self.position, self._counted = self.text[self.position :] + chunk.decode(), 0, 0
        return True

    def peek(self) -> str:
        """The next sign that is no white space; empty at the end."""
        while True:
            self.position = t.cast("re.Match[str]", _SPACE.match(self.text, self.position)).end()
            if self.position < len(self.text) or not self.more():
                return self.text[self.position : self.position + 1]

    def value(self) -> tuple[int, t.Any]:
        while True:
            try:
                value, end = _DECODER.raw_decode(self.text, self.position)
            except json.JSONDecodeError as exc:
                cut_off = exc.pos > len(self.text) - 16 or exc.msg.startswith("Unterminated")
                if cut_off and len(self.text) - self.position > _MAX_RECORD:
                    raise self.error(f"starts a record of more than {_MAX_RECORD >> 20} MiB; save the rows as an array or one a line") from exc
                if cut_off and self.more():
                    continue
                self.position = exc.pos
                cause = exc.msg.removesuffix(" at")
                raise self.error(f"is not valid JSON: {cause}; fix the file, or check the option format") from exc
            except KeyError as exc:
                raise self.error(f"has the key {quoted(exc.args[0])} twice; remove one of them") from exc
            except RecursionError as exc:
                raise self.error("is nested too deeply; save the record with fewer levels") from exc
            # A number at the end of the window may go on in the next chunk.
            if end < len(self.text) - 2 or not isinstance(value, Number) or not self.more():
                line, self.position = self.line(), end
                return line, value

    def error(self, problem: str) -> ReadError:
        here = self.text[self.position : self.position + 200].partition("\n")[0]
        return ReadError(f"line {self.line()}: {quoted(here) if here else 'the end'} {problem}")
