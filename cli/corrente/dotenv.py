# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads .env files as Compose does. Pure."""

from __future__ import annotations

import re
import typing as t

from corrente.errors import Failure

# The quantifiers are possessive, so that a long line takes neither much time nor much memory.
BETWEEN = re.compile(r"(?:\s++|#.*+)*+")
LINE = re.compile(
    r"""(?:export[ \t]++)? (?P<name>[\w.\[\]-]++) [ \t]*+
    (?: [=:] [^\S\n]*+
        (?: '(?P<single>(?:\\[\s\S]|[^'\\]++)*+)' | "(?P<double>(?:\\[\s\S]|[^"\\]++)*+)" | (?!['"])(?P<bare>.*) ))?
    [^\S\n]*+ (?:\#.*)? $""",
    re.VERBOSE | re.MULTILINE,
)
MAX_VARIABLES = 10_000
ESCAPES = dict(zip('abfnrtv"\\$', '\a\b\f\n\r\t\v"\\$', strict=True))


class Line(t.NamedTuple):
    """``value`` is None for a name alone. ``template`` is the value with `$$` for each `$` that is only text."""

    name: str
    value: str | None
    template: str
    number: int = 0


def unescaped(text: str, escapes: t.Mapping[str, str]) -> str:
    return re.sub(r"\\(.)", lambda match: escapes.get(match[1], match[0]), text)


def line_of(match: re.Match[str]) -> Line:
    name = match["name"]
    if match["single"] is not None:
        value = unescaped(match["single"], {"'": "'"})
        return Line(name, value, value.replace("$", "$$"))
    if match["double"] is not None:
        return Line(name, unescaped(match["double"], ESCAPES), unescaped(match["double"], {**ESCAPES, "$": "$$"}))
    if match["bare"] is not None:
        value = match["bare"].partition(" #")[0].rstrip()
        return Line(name, value, value)
    return Line(name, None, "")


def parse(text: str, file: str) -> list[Line]:
    """No error quotes a line, which may have a secret."""
    text, position, number = re.sub(r"\r\n?", "\n", text), 0, 1
    lines: list[Line] = []
    while (gap := BETWEEN.match(text, position)) and gap.end() < len(text):
        match, number = LINE.match(text, gap.end()), number + gap[0].count("\n")
        if len(lines) == MAX_VARIABLES:
            cause = f"{file} has more than {MAX_VARIABLES:,} variables."
            raise Failure(cause, f"Accepted are at most {MAX_VARIABLES:,}. Check that it is the right file.")
        # The lines of a key in PEM would be taken for names, and shown.
        if not match or (match["bare"] or "").startswith("-----BEGIN") and "-----END" not in match["bare"]:
            advice = "Accepted is NAME=value. A value of several lines needs quotes at both ends."
            raise Failure(f"Line {number} of {file} cannot be read.", advice)
        lines.append(line_of(match)._replace(number=number))
        position, number = match.end(), number + match[0].count("\n")
    return lines
