# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads times as people type them, and formats output."""

from __future__ import annotations

import datetime
import importlib.machinery
import json
import re
import types
import typing as t

from corrente import installation

UNITS = {"d": 86400, "h": 3600, "m": 60, "s": 1}


def loaded(path: str) -> types.ModuleType:
    """A file of the collection. An import would need Ansible, which the quick verbs do not load."""
    module = types.ModuleType(path)
    importlib.machinery.SourceFileLoader(path, str(installation.collection() / path)).exec_module(module)
    return module


SHARED = loaded("plugins/module_utils/_base/inert.py")
inert: t.Callable[..., str] = SHARED.inert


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


def printable(text: str, secrets: t.Iterable[str] | None = None) -> str:
    """`inert` for what has to stay on one line."""
    return inert(text.removesuffix("\r").replace("\r", "\\x0d").replace("\n", "\\x0a"), secrets)


def as_json(value: object, indent: int | None = None) -> str:
    """JSON escapes all control characters, but not the commands of a CI runner."""
    return str(SHARED.INLINE_COMMAND.sub(r"\\u0023", json.dumps(value, indent=indent)))


def table(rows: t.Sequence[t.Sequence[object]]) -> str:
    cells = [[printable(str(cell)) for cell in row] for row in rows]
    widths = [max(map(len, column)) for column in zip(*cells, strict=True)]
    lines = []
    for row in cells:
        lines.append("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)).rstrip())
    return inert("\n".join(lines))


def short_image(image: str) -> str:
    name, _sign, digest = image.rpartition("/")[2].partition("@sha256:")
    return name if ":" in name or not digest else f"{name}@{digest[:8]}"
