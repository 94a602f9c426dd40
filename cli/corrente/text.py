# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads times as people type them, and formats output. Pure."""

from __future__ import annotations

import datetime
import re
import typing as t

UNITS = {"d": 86400, "h": 3600, "m": 60, "s": 1}
# All but tabs and colours. A visitor can put text into a log, and a terminal would obey it.
CONTROLS = re.compile(r"(?!\t|\x1b\[[0-9;]*m)[\x00-\x1f\x7f-\x9f]")


def seconds_of(text: str) -> float:
    """Since 1970. A time without a zone is in UTC. Raises ValueError."""
    found = datetime.datetime.fromisoformat(text)
    return found.replace(tzinfo=found.tzinfo or datetime.UTC).timestamp()


def moment(text: str, now: float) -> float:
    """Seconds since 1970 of an age such as 1h30m, or of a time. Raises ValueError."""
    if re.fullmatch(r"([0-9]{1,6}[dhms])+", text):
        age = sum(int(count) * UNITS[unit] for count, unit in re.findall(r"([0-9]+)([dhms])", text))
        return max(0.0, now - age)
    try:
        return max(0.0, seconds_of(text))
    except ValueError:
        raise ValueError(f"It is {text!r}. Accepted is an age such as 10m, 2h or 7d, or 2026-12-17T14:30.") from None


def age(seconds: float) -> str:
    for unit, length in UNITS.items():
        if seconds >= 2 * length:
            return f"{int(seconds // length)}{unit}"
    return "1s"


def printable(text: str) -> str:
    return CONTROLS.sub(lambda found: f"\\x{ord(found[0]):02x}", text.removesuffix("\r"))


def table(rows: t.Sequence[t.Sequence[object]]) -> str:
    widths = [max(len(str(cell)) for cell in column) for column in zip(*rows, strict=True)]
    lines = []
    for row in rows:
        lines.append("  ".join(str(cell).ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())
    return "\n".join(lines)


def short_image(image: str) -> str:
    name, _sign, digest = image.rpartition("/")[2].partition("@sha256:")
    return name if ":" in name or not digest else f"{name}@{digest[:8]}"
