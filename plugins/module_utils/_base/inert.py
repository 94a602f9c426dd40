# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes text from an application, a migration, a visitor or a commit safe to print. Pure.

The command `corrente` loads this file by itself, so it imports only the standard library.

Private to this collection.
"""

from __future__ import annotations

import json
import re
import typing as t
import urllib.parse

# Colours and movements of the cursor, which mean nothing as text.
SEQUENCES = re.compile(r"\x1b\[[0-?]*[ -/]*[@-~]")
# Control characters but tab and newline, Unicode's line ends and bidirectional controls, and undecodable bytes.
CONTROLS = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")
# GitHub's runner obeys ::name:: at the start of a line, and ##[name] anywhere. Azure has ##vso[name].
LINE_COMMAND = re.compile(r"^([^\S\n]*):(?=:[A-Za-z][\w-]*(?: .*)?::)", re.MULTILINE)
INLINE_COMMAND = re.compile(r"(?<=#)#(?=\w*\[)")
REMOVED = "<secret>"
SHORTEST_IN_A_WORD = 4
NAMES = "password|passwd|secret|token|(?:api|secret|access|private)[_-]?key"
# What looks like a credential, wherever it came from; the first group stays.
CREDENTIALS = (
    re.compile(r"(://)[^/\s@]+(?=@)"),
    re.compile(r"(\b(?:basic|bearer)\s+)[\w.~+/=-]{8,}", re.IGNORECASE),
    re.compile(rf"""((?:{NAMES})["'\\]*\s*[=:]\s*["'\\]*)[^\s"',}}\\&]+""", re.IGNORECASE),
    # A migration that creates a database user.
    re.compile(r"(\b(?:PASSWORD|IDENTIFIED BY) ')[^'\n]+"),
    re.compile(r"()\beyJ[\w-]+\.[\w-]+\.[\w-]+"),
)


def escaped(found: re.Match[str]) -> str:
    code = ord(found[0])
    return f"\\x{code:02x}" if code < 256 else f"\\u{code:04x}"


def hide_secrets(text: str, secrets: t.Iterable[str]) -> str:
    """Replaces each secret and each of its lines, also as JSON and URLs write them. A line of brackets is no secret.

    No value is too short to be hidden. One of up to three characters stays only as a part of a longer word or number.
    """
    forms = {REMOVED}
    for secret in secrets:
        for part in (secret, *(line.strip() for line in secret.splitlines() if line.strip(" \t{}[],"))):
            forms |= {part, json.dumps(part)[1:-1], urllib.parse.quote(part, safe="", errors="replace")}
    patterns = [
        re.escape(form) if len(form) >= SHORTEST_IN_A_WORD else rf"(?<![^\W_]){re.escape(form)}(?![^\W_])"
        for form in sorted(forms, key=len, reverse=True)
        if form.strip() and form in text
    ]
    return re.sub("|".join(patterns), REMOVED, text) if patterns else text


def inert(text: str, secrets: t.Iterable[str] | None = None) -> str:
    """Text in which neither a terminal nor a CI runner finds anything to obey. A second call changes nothing.

    With ``secrets``, even an empty list, those values are hidden, and so is whatever looks like a credential.
    The platform's own messages go without, since they name secrets and show links with tokens.
    """
    text = re.sub(r"\r\n?", "\n", SEQUENCES.sub("", text))
    if secrets is not None:
        text = hide_secrets(text, secrets)
        for pattern in CREDENTIALS:
            text = pattern.sub(rf"\g<1>{REMOVED}", text)
    text = CONTROLS.sub(escaped, text)
    return INLINE_COMMAND.sub(escaped, LINE_COMMAND.sub(r"\1\\x3a", text))
