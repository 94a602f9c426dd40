# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits a command into words, and finds what only a shell would understand in it. Pure."""

from __future__ import annotations

import re
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

WITH_SHELL = 'a text or a list of words; for a shell\'s syntax [sh, -c, "..."]'
OPERATORS = ("&&", "||", "|", ";", ">", ">>", "<", "&", "2>&1")
QUOTED = re.compile(r"""\\.|'[^']*'|"(?:\\.|[^"\\])*\"""", re.DOTALL)
# ${service.value} is a reference, which has a message of its own.
EXPANSION = re.compile(r"\$[A-Za-z_(]|\$\{(?![\w-]+\.\w+\})|`")
# The word after it is a script: sh -c, bash -lc, node -e.
SCRIPT_OPTION = re.compile(r"-[a-z]*[ce]")
DOUBTS = (
    (re.compile(r"&&|\|\||;(\s|$)|(^|\s)\d?>"), "an operator"),
    (re.compile(r"(^|\s)~/"), "~"),
    (re.compile(r"/\*|(^|\s)\*\."), "a pattern of files"),
    (re.compile(r"\S[ \t]*\n[^\s-]"), "a second line"),
)


def joined(text: str) -> str:
    """Without the line breaks that a backslash takes away."""
    return QUOTED.sub(lambda match: "" if match[0] == "\\\n" else match[0], text)


def unquoted(text: str) -> str:
    """The text with a letter in place of all that is quoted."""
    return QUOTED.sub("q", joined(text))


def command(value: t.Any) -> list[str]:
    """Words of a command. A text is split as a shell would do it, but no shell runs it."""
    if isinstance(value, (list, tuple)):
        return list(v.list_of(v.argument)(value))
    text = v.argument(value)
    try:
        words = shlex.split(joined(text))
    except ValueError as error:
        raise Problem("", value, f"cannot be split into words ({error})", WITH_SHELL) from None
    bare = unquoted(text)
    if EXPANSION.search(bare):
        raise Problem("", value, "needs a shell to fill in $NAME, and none runs it", f"{WITH_SHELL}, and '$NAME' in single quotes for these characters")
    if any(word in OPERATORS for word in bare.split()):
        raise Problem("", value, "needs a shell, and none runs it", WITH_SHELL)
    return words


def doubt(value: t.Any, variables: t.Container[str]) -> str:
    """What a valid command has that a shell would change and the program gets as it is. ``variables`` are those of the application."""
    words = command(value)
    if not any(SCRIPT_OPTION.fullmatch(word) for word in words):
        # In a text, single quotes say that the characters are meant.
        meant = QUOTED.sub(lambda part: part[0] * (part[0][0] == '"'), value) if isinstance(value, str) else None
        for name in re.findall(r"\$\{?(\w+)", " ".join(words) if meant is None else meant):
            if name in variables:
                return f"${name}"
    if isinstance(value, str):
        for pattern, what in DOUBTS:
            if pattern.search(unquoted(value)):
                return what
    return ""
