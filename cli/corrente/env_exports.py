# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the variables that Heroku and Dokku export. Pure.

Each quotes in its own way, and none as Compose does. A text counts as an export only if all of it has that form.
"""

from __future__ import annotations

import json
import re
import shlex

from corrente import dotenv
from corrente.errors import Failure

NAME = r"[\w.-]++"
# Dokku's formats exports, shell and docker-args.
QUOTED = rf"{NAME}='[^']*+'(?:\\''[^']*+')*+"
SHELL = re.compile(rf"(?:export {QUOTED}\s*+)++|(?:--env={QUOTED}\s*+)++|{QUOTED}(?: {QUOTED})++\s*+")
DOUBLE = r'"(?:[^"\\$`!\n]|\\["\\$`!nr])*+"'
# Heroku quotes a value only if it has one of these, and takes double quotes only for an apostrophe or a line break.
SPECIAL = r"""["\s#!$&'()*,:;<=>?@[\\\]^`{|}\ufeff]"""
HEROKU = rf"""(?:(?!{SPECIAL}).)*+|'(?=[^']*?(?!'){SPECIAL})(?:[^'\\\n]|\\\\)*+'|(?=.*(?:'|\\n)){DOUBLE}"""
# `heroku config --shell`, and Dokku's format envfile.
ESCAPED = [re.compile(rf"({NAME})=({value})\r?") for value in (HEROKU, rf"-?\d++|{DOUBLE}")]
ESCAPES = {"n": "\n", "r": "\r", **{sign: sign for sign in '"\\$`!'}}
TABLE = re.compile(r"=+>? .*(Config Vars|env vars)\s*$", re.MULTILINE)


def from_json(text: str, file: str) -> dict[str, str]:
    """Reads a dictionary, or Dokku's list of `name` and `value`."""
    try:
        given = json.loads(text, parse_int=str, parse_float=str)
        pairs = given.items() if isinstance(given, dict) else [(each["name"], each["value"]) for each in given]
        if all(isinstance(name, str) and isinstance(value, str) for name, value in pairs):
            return dict(pairs)
    except (ValueError, LookupError, TypeError, RecursionError):
        pass
    raise Failure(f"{file} is no export in JSON.", "Accepted is a dictionary of names and texts.")


def values_in(text: str, file: str) -> dict[str, str] | None:
    """Returns the variables of an export, or None for any other text. No error quotes a value."""
    if re.match(r"\s*[{[]\s*[\"{}\]]", text):
        return from_json(text, file)
    if TABLE.match(text):
        advice = "Export them with `heroku config --json`, or `dokku config:export APP --format json`."
        raise Failure(f"{file} is a table for people, which loses spaces and line breaks.", advice)
    if SHELL.fullmatch(text):
        words = [word.removeprefix("--env=").partition("=") for word in shlex.split(text) if word != "export"]
        return {name: value for name, _sign, value in words}
    lines = [line for line in text.split("\n") if line.strip()]
    for form in ESCAPED:
        if len(matches := [match for line in lines if (match := form.fullmatch(line))]) == len(lines):
            bodies = {each[1]: each[2][1:-1] if each[2].startswith(("'", '"')) else each[2] for each in matches}
            return {name: dotenv.unescaped(body, ESCAPES) for name, body in bodies.items()}
    return None
