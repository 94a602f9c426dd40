# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the commands in the text of a runbook."""

import re

CODE = re.compile(r"(?m)^ *```(?P<language>\w*)\n(?P<fenced>(?s:.*?))```|^ {4,}(?P<line>\S.*)|`(?P<span>[^`]+)`")
BEGINS_LIKE_A_COMMAND = re.compile(r"(\w+=\S+ )*([a-z./][a-z\d./-]*|\S+\.yml) ")
EXAMPLE_TIME = "2026-12-17T14:30:00Z"


def commands(text: str) -> list[str]:
    """Each line of a block, and each span that begins like a command."""
    found = []
    for match in CODE.finditer(re.sub(r"\\\n *", "", text)):
        if match["span"]:
            if BEGINS_LIKE_A_COMMAND.match(match["span"]):
                found.append(match["span"])
        elif match["language"] != "cypher":
            found += filter(None, map(str.strip, (match["fenced"] or match["line"]).splitlines()))
    return found


def spans(text: str) -> list[str]:
    return [match["span"] for match in CODE.finditer(text) if match["span"]]


def part(section: str, label: str) -> str:
    """Returns the text from a label such as **Check:** to the next one. A section without labels is one action."""
    whole, *labelled = re.split(r"(?m)^\*\*(Check|Action|Verification):\*\*", section)
    return (dict(zip(labelled[::2], labelled[1::2], strict=True)) or {"Action": whole})[label]


def filled(command: str, values: dict[str, str]) -> str:
    """With a value for each <placeholder>. The example of a time is one too."""
    return re.sub(r"<([\w ]+)>", lambda match: values[match[1]], command.replace(EXAMPLE_TIME, "<time>"))


def session(text: str) -> list[tuple[str, str]]:
    """Each command after a prompt, with the output below it."""
    return re.findall(r"(?m)^\$ (.*)\n((?:(?!\$ |```).*\n)*)", text)


def is_output(printed: str, actual: str) -> bool:
    """A printed line `...` stands for any lines. Spacing may differ, and so may words with a digit, such as times."""
    pattern = ""
    for words in filter(None, map(str.split, printed.splitlines())):
        parts = [r"\S+" if re.search(r"\d", word) else re.escape(word) for word in words]
        pattern += r"(?:.*\n)*?" if words == ["..."] else " ".join(parts) + "\n"
    lines = filter(None, map(str.split, actual.splitlines()))
    return bool(re.fullmatch(pattern, "".join(" ".join(words) + "\n" for words in lines)))
