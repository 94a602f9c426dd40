# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose's $NAME, ${NAME:-default}, ${NAME:+other} and ${NAME:?error}. Pure."""

from __future__ import annotations

import collections
import dataclasses
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import input_limits
from corrente import dotenv, variables
from corrente.errors import Failure
from corrente.text import printable

DOLLAR = re.compile(r"\$(\$|\{|[A-Za-z_]\w*)", re.ASCII)
BRACE = re.compile("[{}]")
BRACED = re.compile(r"([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?", re.ASCII | re.DOTALL)
MAX_NESTING, MAX_REFERENCES = 16, 100_000
Values = t.Mapping[str, str]


def inside_braces(text: str, start: int) -> str:
    """``start`` follows an opening brace. Empty if none closes it."""
    depth = 1
    for brace in BRACE.finditer(text, start):
        depth += 1 if brace[0] == "{" else -1
        if not depth:
            return text[start : brace.start()]
    return ""


@dataclasses.dataclass
class Interpolation:
    """``used`` collects the names with what was filled in, and ``unset`` the places where a variable had no value.

    Those names are not kept: one may be the rest of a password after its `$`.
    """

    values: dict[str, str]
    used: set[tuple[str, str]] = dataclasses.field(default_factory=set)
    unset: set[str] = dataclasses.field(default_factory=set)
    # The variables of env files whose comment Compose would take for their value.
    commented: set[str] = dataclasses.field(default_factory=set)
    # The first line with each text in the Compose file, and that of the text which is being filled.
    lines: t.Mapping[str, int] = dataclasses.field(default_factory=dict)
    line: str = ""
    # What has been filled in so far, in all files.
    characters: int = 0
    references: int = 0
    # The texts of Compose files that got a value which is not plainly harmless, and how often one was filled in.
    private: set[str] = dataclasses.field(default_factory=set)
    private_references: int = 0

    def text(self, text: str, place: str, values: Values, depth: int = 0) -> str:
        parts, position = [], 0
        while match := DOLLAR.search(text, position):
            parts.append(text[position : match.start()])
            expression, position = match[1], match.end()
            if expression == "{":
                expression = inside_braces(text, position)
                position += len(expression) + 1
            parts.append("$" if match[1] == "$" else self.expression(expression, place, values, depth + 1))
        return "".join([*parts, text[position:]])

    def expression(self, expression: str, place: str, values: Values, depth: int) -> str:
        match = BRACED.fullmatch(expression)
        if not match:
            advice = "Accepted are ${NAME} and ${NAME:-default}. Write $$ for a dollar sign."
            raise Failure(f"{printable(place)} has a ${{ that Compose does not accept{self.line}.", advice)
        name, colon, operator, other = match.groups()
        value = values.get(name, "")
        self.count(value, place, depth)
        is_set = bool(value) if colon else name in values
        if operator == "+":
            return self.text(other, place, values, depth) if is_set else ""
        if not is_set and operator == "?":
            cause = f"{printable(place)} needs the variable {name}{self.line}."
            raise Failure(cause, "Set it in .env, or use --env-file.")
        if not is_set and operator == "-":
            value = self.text(other, place, values, depth)
        elif not is_set:
            self.unset.add(place)
        elif not (operator == "-" and value == other) and not variables.is_harmless(name, value):
            self.private_references += 1
        self.used.add((name, value))
        return value

    def count(self, value: str, place: str, depth: int) -> None:
        self.characters += len(value)
        self.references += 1
        if depth > MAX_NESTING:
            cause = f"{printable(place)} has more than {MAX_NESTING} levels of ${{...}} inside each other."
            raise Failure(cause, f"Accepted are at most {MAX_NESTING}.")
        if self.characters > input_limits.MAX_BYTES or self.references > MAX_REFERENCES:
            limit = f"{MAX_REFERENCES:,} references to variables, which fill in {input_limits.SIZE} of text"
            cause = f"Too much is filled in by {printable(place)} and the values before it."
            raise Failure(cause, f"Accepted are at most {limit}. Check variables that repeat other variables.")

    def tree(self, value: t.Any, place: str) -> t.Any:
        if isinstance(value, dict):
            return {key: self.tree(item, f"{place}.{key}") for key, item in value.items()}
        if isinstance(value, list):
            return [self.tree(item, f"{place}[{index}]") for index, item in enumerate(value)]
        self.line = f", in line {self.lines[value]}" if value in self.lines else ""
        if value is None:
            return None
        before, filled = self.private_references, self.text(value, place, self.values)
        if self.private_references > before:
            self.private.add(filled)
        return filled

    def env_file(self, text: str, file: str) -> dict[str, str]:
        found: dict[str, str] = {}
        self.line = ""
        values = collections.ChainMap(self.values, found)
        for line in dotenv.parse(text, file):
            if line.drops_comment:
                self.commented.add(f"{line.name} in {file}")
            if line.value is not None:
                found[line.name] = self.text(line.template, f"{line.name} in {file}", values)
            elif line.name in self.values:
                found[line.name] = self.values[line.name]
        return found
