# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which values `env import` takes from a file, and what it says about them. Pure."""

from __future__ import annotations

import contextlib
import dataclasses
import re

from corrente import dotenv, env_exports
from corrente.errors import Failure

# In a line's template, where $$ is a dollar sign.
EXPANSION = re.compile(
    r"\$(?:(?P<dollar>\$)|(?P<command>\()|\{(?P<braced>\w++)(?P<end>[}:?+-])|(?P<bare>[A-Za-z_]\w*+))"
)
# A command in backticks, and the references of 1Password and vals.
POINTER = re.compile(r"`[^`]+`|op://.+|ref\+\w+://.+")
LONGEST_EXPANDED = 1 << 16


@dataclasses.dataclass
class Reading:
    """Holds the ``values`` of a file, and the ``pointers``: names whose line only says where the value comes from.

    ``sources`` has the names from which a value was put together, and ``remarks`` has names by heading.
    """

    values: dict[str, str] = dataclasses.field(default_factory=dict)
    pointers: list[str] = dataclasses.field(default_factory=list)
    sources: dict[str, set[str]] = dataclasses.field(default_factory=dict)
    remarks: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    def remark(self, heading: str, name: str) -> None:
        self.remarks.setdefault(heading, []).append(name)

    def add(self, line: dotenv.Line) -> None:
        """Takes a line, with the values of earlier lines in place of their names."""
        parts: list[str] = []
        end, used, remarks = 0, set(), set()
        is_pointer = not line.is_literal and bool(POINTER.fullmatch(line.template))
        for match in EXPANSION.finditer(line.template):
            name, text = match["braced"] or match["bare"], match[0]
            if match["dollar"]:
                text = "$"
            elif name in self.values and match["end"] in (None, "}") and sum(map(len, parts)) < LONGEST_EXPANDED:
                text = self.values[name]
                used |= {name, *self.sources[name]}
                remarks.add("With the value of an earlier line in place of its name")
            elif match["bare"] and match[0] != line.template and name not in self.pointers:
                remarks.add("With a $ that is kept as text")
            else:
                is_pointer = True
            parts += [line.template[end : match.start()], text]
            end = match.end()
        if is_pointer:
            # As in A=1 and then A=$(b), the last line counts.
            self.values.pop(line.name, None)
            self.pointers.append(line.name)
            return
        self.values[line.name], self.sources[line.name] = "".join(parts) + line.template[end:], used
        if line.template.replace("$$", "$") != line.value:
            remarks.add("With $$ read as $, as Compose does (single quotes keep both)")
        if re.search(r"\\\\" if line.is_literal else r"\\[!`]", line.template):
            remarks.add("With backslashes that are kept (if Heroku has added them, import `heroku config --json`)")
        if line.drops_comment:
            remarks.add("Without the comment after #, which Compose would keep")
        for heading in remarks:
            self.remark(heading, line.name)


def of_export(values: dict[str, str], text: str, file: str) -> Reading:
    """Names the values that would be others if the text were a .env file."""
    found, as_file = Reading(values), {}
    with contextlib.suppress(Failure):
        as_file = {line.name: line.value for line in dotenv.parse(text, file)}
    for name in values:
        if as_file.get(name, values[name]) != values[name] and not text.startswith("export "):
            found.remark("Without the backslashes that Heroku and Dokku add (--dotenv keeps them)", name)
        if POINTER.fullmatch(values[name]) and not values[name].startswith("`"):
            found.pointers.append(name)
    found.values = {name: value for name, value in values.items() if name not in found.pointers}
    return found


def read(text: str, file: str, is_dotenv: bool = False) -> Reading:
    """Reads an export of Heroku or Dokku, or else a .env file. Raises Failure."""
    if not is_dotenv and (values := env_exports.values_in(text, file)) is not None:
        if len(values) > dotenv.MAX_VARIABLES:
            raise dotenv.too_many(file)
        return of_export(values, text, file)
    found = Reading()
    for line in dotenv.parse(text, file):
        if line.value is None:
            # Such a line may be the rest of a secret, so it is not quoted.
            found.remark("Skipped, because they have no `=`, the lines", str(line.number))
        else:
            found.add(line)
    found.pointers = [name for name in dict.fromkeys(found.pointers) if name not in found.values]
    return found
