# SPDX-License-Identifier: GPL-3.0-or-later
"""Says why a text is not valid YAML, without quoting a value, which may be a secret. Pure."""

from __future__ import annotations

import re

import yaml

from .characters import as_meant, character_name, first_odd
from .written import LOADER, nodes_below

# What a paste or an editor leaves in YAML, and is hard to see.
SLIPS = {r"```": "is the fence of a block of code. Remove it", r" *\t": "is indented with a tab. Use spaces"}
# Each line with an odd character costs a run of the parser.
MAX_SUSPECTS = 20
ANSIBLE_TAGS = ("!vault", "!vault-encrypted", "!unsafe")
QUOTE = "If it is part of a value, put the value in quotes."
TEMPLATE = "has a template without quotes. Put the whole value in quotes."
# By the words of the parser's own message.
CAUSES = {
    "mapping values are not allowed": f"has a colon where no key can end. Check its indentation. {QUOTE}",
    "undefined alias|has no anchor": f"has a * that names no anchor before it. {QUOTE}",
    "alphabetic or numeric": "has a value that begins with * or &. Put it in quotes.",
    "tag": "has a value that begins with !. Put it in quotes.",
    "comment or (a )?line break|chomping": "has a value that begins with > or |. Put it in quotes.",
    "entries are not allowed|keys are not allowed": f"has a - or ? where no entry can begin. {QUOTE}",
    "unknown escape|hexdecimal|hexadecimal": "has a backslash that double quotes do not accept. Use single quotes.",
    "another document": "begins a second document. Remove the line ---, or split the file.",
    "expected ',' or": "does not fit the [ or { before it. Close that bracket.",
    "expected (key|<block end>|'-')": "does not fit the lines before it. Check its indentation and its quotes.",
}


def outcome_of(text: str) -> tuple[int, str]:
    """Returns the line and the words of the parser's error, or else the kind of the document."""
    try:
        return 0, type(yaml.compose(text, Loader=LOADER)).__name__
    except yaml.MarkedYAMLError as error:
        return error.problem_mark.line + 1 if error.problem_mark else 1, str(error.problem)
    except yaml.YAMLError:
        return 1, ""


def odd_character_in(text: str) -> str:
    """Names the first pasted character without which the parser gets further. Others are part of a value."""
    lines, before = text.split("\n"), outcome_of(text)
    suspects = [at for at, line in enumerate(lines) if first_odd(line) and not line.lstrip(" ").startswith("#")]
    for at in suspects[:MAX_SUSPECTS]:
        after = outcome_of("\n".join([*lines[:at], as_meant(lines[at]), *lines[at + 1 :]]))
        if after == before or 0 < after[0] < before[0]:
            continue
        odd = first_odd(lines[at])
        if odd == "\xa0":
            return f"Line {at + 1} has a no-break space (U+00A0), as text from a web page does. Use a plain space."
        plain = {"": "Remove it", " ": "Use a plain space"}.get(as_meant(odd), f"Use a plain {as_meant(odd)}")
        return f"Line {at + 1} has {character_name(odd)}. {plain}."
    return ""


def slip_in(text: str) -> str:
    """Advice for a text that is not valid YAML. Empty if it has none of the usual slips."""
    for number, line in enumerate(text.split("\n"), 1):
        for pattern, advice in SLIPS.items():
            if re.match(pattern, line):
                return f"Line {number} {advice}."
    return odd_character_in(text.removeprefix("\ufeff"))


def explained(error: Exception, text: str) -> str:
    """Advice that names the line, and the character if one is the cause."""
    if slip := slip_in(text):
        return slip
    if isinstance(error, yaml.reader.ReaderError):
        character = chr(error.character) if isinstance(error.character, int) else str(error.character)
        line = text.count("\n", 0, max(text.find(character), 0)) + 1
        return f"Line {line} has {character_name(character)}, which YAML does not accept. Remove it."
    if not isinstance(error, yaml.MarkedYAMLError) or not error.problem_mark:
        return "Accepted are keys that are texts, and a merge key << only with dictionaries."
    mark, problem = error.problem_mark, error.problem or ""
    if "quoted scalar" in (error.context or "") and "escape" not in problem and error.context_mark:
        return f"Line {error.context_mark.line + 1} opens a quote that is not closed. Close it."
    if "expected ':'" in problem and error.context_mark:
        line = error.context_mark.line + 1
        return f"Line {line} is neither `key: value` nor `- item`. A colon needs a space after it."
    written = "".join(text.split("\n")[mark.line : mark.line + 1])
    character = written[mark.column : mark.column + 1]
    if character == "\t":
        return f"Line {mark.line + 1} has a tab in column {mark.column + 1}. Use spaces."
    if "cannot start any token" in problem and character:
        return f"Line {mark.line + 1} has a value that begins with {character_name(character)}. Put it in quotes."
    if re.match(r"""[^"'#]*\{[{%]""", written):
        return f"Line {mark.line + 1} {TEMPLATE}"
    if re.match(r"""[^"'#]*: +\*(?![\w-]+\s*$)""", written):
        return f"Line {mark.line + 1} has a value that begins with *, and is no alias. Put it in quotes."
    for pattern, cause in CAUSES.items():
        if re.search(pattern, f"{problem} {error.context or ''}"):
            return f"Line {mark.line + 1} {cause}"
    return f"Line {mark.line + 1} cannot be read from column {mark.column + 1} on. {QUOTE}"


def fault_in(text: str) -> str:
    """Says why Ansible cannot read a text as YAML. Empty if no cause is found."""
    try:
        root = yaml.compose(text, Loader=LOADER)
    except yaml.YAMLError as error:
        return explained(error, text)
    for node in nodes_below(root):
        line = node.start_mark.line + 1
        if node.tag.startswith("!") and node.tag not in ANSIBLE_TAGS:
            return f"Line {line} {CAUSES['tag']}"
        if isinstance(node, yaml.MappingNode) and any(isinstance(key, yaml.MappingNode) for key, _value in node.value):
            return f"Line {line} {TEMPLATE}"
    return slip_in(text) if isinstance(root, yaml.ScalarNode) else ""
