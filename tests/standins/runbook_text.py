# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the commands in the text of a runbook."""

import re

CODE = re.compile(r"(?m)^ *```(?P<language>\w*)\n(?P<fenced>(?s:.*?))```|^ {4,}(?P<line>\S.*)|`(?P<span>[^`]+)`")
BEGINS_LIKE_A_COMMAND = re.compile(r"(\w+=\S+ )*([a-z./][a-z\d./-]*|\S+\.yml) ")
# Messages that begin like a command.
QUOTED = ("cannot reindex", "could not", "creating replica", "idle in", "nothing was", "version mismatch")
EXAMPLE_TIME = "2026-12-17T14:30:00Z"


def commands(text: str) -> list[str]:
    """Each line of a block, and each span that begins like a command."""
    found = []
    for match in CODE.finditer(re.sub(r"\\\n *", "", text)):
        if match["span"]:
            if BEGINS_LIKE_A_COMMAND.match(match["span"]) and not match["span"].startswith(QUOTED):
                found.append(match["span"])
        elif match["language"] != "cypher":
            found += filter(None, map(str.strip, (match["fenced"] or match["line"]).splitlines()))
    return found


def spans(text: str) -> list[str]:
    return [match["span"] for match in CODE.finditer(text) if match["span"]]


def filled(command: str, values: dict[str, str]) -> str:
    """With a value for each <placeholder>. The example of a time is one too."""
    return re.sub(r"<([\w ]+)>", lambda match: values[match[1]], command.replace(EXAMPLE_TIME, "<time>"))
