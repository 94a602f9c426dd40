# SPDX-License-Identifier: GPL-3.0-or-later
"""The forms in which numbers, dates and times are written, as patterns for DuckDB's regular expressions."""

from __future__ import annotations

from ..engine import literal

SPACES = " \u00a0\u202f"
SPACE = f"[{SPACES}]"
CURRENCY = r"(?:R\$|US\$|\$|€|£)"
WHOLE = "(?:0|[1-9][0-9]*)"
LEADING_GROUP = "[1-9][0-9]{0,2}"
EXPONENT = "[eE][-+]?[0-9]+"
NOT_FINITE = "(?i:[-+]?(?:nan|inf|infinity))"
# What people and programs write for a missing value
MISSING = r"(?i)[-–—.?*]+|n[/.]?[ad]\.?|null|none|nulo|#[a-z/0!?.]+"

CLOCK = r"(?:[01]?[0-9]|2[0-3]):[0-5][0-9](?::[0-5][0-9](?:\.[0-9]+)?)?"
MERIDIEM = f"{SPACE}?[AaPp][Mm]"
OFFSET = " ?(?:Z|[-+][0-9]{2}(?::?[0-9]{2})?)"
BEFORE_CLOCK = "(?:T|,? +)"


def framed(body: str, currency: str = CURRENCY) -> str:
    """A number with what may stand around it: a sign in front or behind, the brackets of accounts, a currency."""
    before, after = (f"(?:{currency}{SPACE}*)?", f"(?:{SPACE}*{currency})?") if currency else ("", "")
    return f"(?:[-+−] ?)?{before}(?:{body}){after}|{before}[-−](?:{body})|{before}(?:{body})-|{before}\\({before}(?:{body})\\)"


def grouped(separator: str, groups: str = "+") -> str:
    return f"{LEADING_GROUP}(?:[{separator}][0-9]{{3}}){groups}"


def matches(value: str, pattern: str) -> str:
    return f"regexp_full_match({value}, {literal(pattern)})"


def trimmed(value: str) -> str:
    return f"trim({value}, {literal(SPACES + chr(9))})"


def first_of(*branches: tuple[str, str]) -> str:
    """A CASE that gives the result of the first condition that holds, or NULL."""
    return "CASE " + " ".join(f"WHEN {condition} THEN {result}" for condition, result in branches) + " END"
