# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses a call to its module on a host."""

from __future__ import annotations

import json
import pathlib
import typing as t

DISPATCHER = "_engine"
MODULES = frozenset(file.stem for file in (pathlib.Path(__file__).resolve().parents[2] / "modules").glob("*.py"))


def addressed(name: str, arguments: t.Mapping[str, t.Any]) -> tuple[str, dict[str, t.Any]]:
    """Returns the module and its arguments for a call to a module, or to one of the dispatcher's functions."""
    if name in MODULES:
        return name, dict(arguments)
    return DISPATCHER, {"function": name, "arguments": json.dumps(arguments)}
