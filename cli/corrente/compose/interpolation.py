# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose's $NAME, ${NAME:-default}, ${NAME:+other} and ${NAME:?error}. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from corrente import dotenv
from corrente.errors import Failure
from corrente.user_text import printable

DOLLAR = re.compile(r"\$(\$|\{|[A-Za-z_]\w*)", re.ASCII)
BRACED = re.compile(r"([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?", re.ASCII | re.DOTALL)


def inside_braces(text: str) -> str:
    """``text`` follows an opening brace. Empty if none closes it."""
    depth = 1
    for brace in re.finditer("[{}]", text):
        depth += 1 if brace[0] == "{" else -1
        if not depth:
            return text[: brace.start()]
    return ""


@dataclasses.dataclass
class Interpolation:
    """``used`` collects the names with what was filled in, and ``unset`` the places where a variable had no value.

    Those names are not kept: one may be the rest of a password after its `$`.
    """

    values: dict[str, str]
    used: set[tuple[str, str]] = dataclasses.field(default_factory=set)
    unset: set[str] = dataclasses.field(default_factory=set)

    def text(self, text: str, place: str) -> str:
        done = ""
        while match := DOLLAR.search(text):
            done, expression, text = done + text[: match.start()], match[1], text[match.end() :]
            if expression == "{":
                expression = inside_braces(text)
                text = text[len(expression) + 1 :]
            done += "$" if match[1] == "$" else self.expression(expression, place)
        return done + text

    def expression(self, expression: str, place: str) -> str:
        match = BRACED.fullmatch(expression)
        if not match:
            advice = "Accepted are ${NAME} and ${NAME:-default}. Write $$ for a dollar sign."
            raise Failure(f"{printable(place)} has a ${{ that Compose does not accept.", advice)
        name, colon, operator, other = match.groups()
        value = self.values.get(name, "")
        is_set = bool(value) if colon else name in self.values
        if operator == "+":
            return self.text(other, place) if is_set else ""
        if not is_set and operator == "?":
            raise Failure(f"{printable(place)} needs the variable {name}.", "Set it in .env, or use --env-file.")
        if not is_set and operator == "-":
            value = self.text(other, place)
        elif not is_set:
            self.unset.add(place)
        self.used.add((name, value))
        return value

    def tree(self, value: t.Any, place: str) -> t.Any:
        if isinstance(value, dict):
            return {key: self.tree(item, f"{place}.{key}") for key, item in value.items()}
        if isinstance(value, list):
            return [self.tree(item, f"{place}[{index}]") for index, item in enumerate(value)]
        return value if value is None else self.text(value, place)

    def env_file(self, text: str, file: str) -> dict[str, str]:
        found: dict[str, str] = {}
        for line in dotenv.parse(text, file):
            if line.value is not None:
                scope = dataclasses.replace(self, values=found | self.values)
                found[line.name] = scope.text(line.template, f"{line.name} in {file}")
            elif line.name in self.values:
                found[line.name] = self.values[line.name]
        return found
