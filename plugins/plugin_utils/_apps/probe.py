# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads an entry of an application's key `probe`. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

LONGEST_TEXT = 200


def wanted_text(value: t.Any) -> str:
    found = v.text(value)
    if not 0 < len(found) <= LONGEST_TEXT:
        raise Problem("", value, "is empty or too long", f"a text of 1 to {LONGEST_TEXT} characters")
    return found


def expression(value: t.Any) -> str:
    found = v.text(value)
    try:
        import jmespath
    except ImportError:
        raise Problem("", value, "needs the Python package jmespath", "json on a controller that has it") from None
    try:
        jmespath.compile(found)
    except ValueError:
        raise Problem("", value, "cannot be read", "a JMESPath expression, such as status == 'ok'") from None
    return found


KEYS = v.record(path=(v.request_path, v.REQUIRED), contains=(wanted_text, ""), json=(expression, ""))


def entry(value: t.Any) -> dict[str, str]:
    """``path``, and those of ``contains`` and ``json`` that are given."""
    if not isinstance(value, t.Mapping):
        return {"path": v.request_path(value)}
    for key in ("contains", "json"):
        if key in value and value[key] is None:
            raise Problem(f".{key}", None, "is empty", "a text")
    return {key: given for key, given in KEYS(value).items() if given}
