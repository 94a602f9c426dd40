# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads .env files as Compose does, except that a comment is never a value. Pure."""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.characters import character_name
from corrente.errors import Failure

# The quantifiers are possessive, so that a long line takes neither much time nor much memory.
BETWEEN = re.compile(r"(?:\s++|#.*+)*+")
LINE = re.compile(
    r"""(?:export[ \t]++)? (?P<name>[\w.\[\]-]++) [ \t]*+
    (?: [=:] [^\S\n]*+
        (?: (?P<shell>'[^']*+'(?:(?:\\'|"'")'[^']*+')++)
          | '(?P<single>(?:\\[\s\S]|[^'\\]++)*+)' | "(?P<double>(?:\\[\s\S]|[^"\\]++)*+)" | (?!['"])(?P<bare>.*) ))?
    [^\S\n]*+ (?:\#.*)? $""",
    re.VERBOSE | re.MULTILINE,
)
START = re.compile(r"""(?:export[ \t]++)?(?:[\w.\[\]-]++[ \t]*+(?:(?P<equals>[=:])[^\S\n]*+(?P<quote>['"])?)?)?""")
MAX_VARIABLES = 10_000
ESCAPES = dict(zip('abfnrtv"\\$', '\a\b\f\n\r\t\v"\\$', strict=True))


class Line(t.NamedTuple):
    """``value`` is None for a name alone. ``template`` is the value with `$$` for each `$` that is only text.

    With ``drops_comment``, Compose would have taken the line's comment for a part of the value. One that
    ``is_literal`` has single quotes.
    """

    name: str
    value: str | None
    template: str
    number: int = 0
    drops_comment: bool = False
    is_literal: bool = False


def unescaped(text: str, escapes: t.Mapping[str, str]) -> str:
    return re.sub(r"\\(.)", lambda match: escapes.get(match[1], match[0]), text)


def line_of(match: re.Match[str]) -> Line:
    name = match["name"]
    if match["shell"] or match["single"] is not None:
        # Compose refuses a shell's apostrophe, as in 'it'\''s'.
        value = shlex.split(match["shell"])[0] if match["shell"] else unescaped(match["single"], {"'": "'"})
        return Line(name, value, value.replace("$", "$$"), is_literal=True)
    if match["double"] is not None:
        return Line(name, unescaped(match["double"], ESCAPES), unescaped(match["double"], {**ESCAPES, "$": "$$"}))
    if match["bare"] is not None:
        is_after_space = match.string[match.start("bare") - 1].isspace()
        spaced = " " * is_after_space + match["bare"]
        value = re.split(r"[ \t]#", spaced, maxsplit=1)[0].strip()
        return Line(name, value, value, drops_comment=value != match["bare"].partition(" #")[0].rstrip())
    return Line(name, None, "")


def fault_in(rest: str) -> str:
    """Of the line with which ``rest`` begins. It names no letter or digit, since that may be part of a secret."""
    start = START.match(rest)
    if start and start["quote"]:
        if re.match(rf"(?:\\[\s\S]|[^{start['quote']}\\\n]++)*+{start['quote']}", rest[start.end() :]):
            return f"it has text after the closing {start['quote']}"
        return f"its {start['quote']} is not closed at the end of a line"
    if not start or start["equals"]:
        return "it begins a key of several lines without quotes"
    following = rest[start.end()]
    if following in "=:":
        return f"it has no name before {following}"
    return f"its name has {'a space' if following.isalnum() else character_name(following)}"


def too_many(file: str) -> Failure:
    cause = f"{file} has more than {MAX_VARIABLES:,} variables."
    return Failure(cause, f"Accepted are at most {MAX_VARIABLES:,}. Check that it is the right file.")


def parse(text: str, file: str) -> list[Line]:
    """No error quotes a line, which may have a secret."""
    text, position, number = re.sub(r"\r\n?", "\n", text), 0, 1
    lines: list[Line] = []
    while (gap := BETWEEN.match(text, position)) and gap.end() < len(text):
        match, number = LINE.match(text, gap.end()), number + gap[0].count("\n")
        if len(lines) == MAX_VARIABLES:
            raise too_many(file)
        # The lines of a key in PEM would be taken for names, and shown.
        if not match or (match["bare"] or "").startswith("-----BEGIN") and "-----END" not in match["bare"]:
            advice = "Accepted is NAME=value. A value of several lines needs quotes at both ends."
            raise Failure(f"Line {number} of {file} cannot be read: {fault_in(text[gap.end() :])}.", advice)
        lines.append(line_of(match)._replace(number=number))
        position, number = match.end(), number + match[0].count("\n")
    return lines
