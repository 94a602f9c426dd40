# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an answer has what an entry of an application's `probe` expects. Pure.

Private to this collection.
"""

from __future__ import annotations

import json
import typing as t
import zlib

KEYS = ("contains", "json")
LONGEST = 8 * 1024 * 1024  # bytes of an answer that are looked at
GZIP = b"\x1f\x8b"


def expected(entry: t.Mapping[str, t.Any]) -> dict[str, str]:
    return {key: entry[key] for key in KEYS if entry.get(key)}


def mismatch(entry: t.Mapping[str, t.Any], body: bytes) -> str:
    """What is wrong with the answer, or nothing. The answer may be private, so it is never quoted."""
    if expected(entry) and body.startswith(GZIP):
        try:
            body = zlib.decompressobj(16 + zlib.MAX_WBITS).decompress(body, LONGEST)
        except zlib.error:
            return "the answer is damaged gzip"
    body = body[:LONGEST]
    if entry.get("contains") and entry["contains"].encode() not in body:
        return f"the answer does not contain {entry['contains']!r}"
    return json_mismatch(entry["json"], body) if entry.get("json") else ""


def json_mismatch(expression: str, body: bytes) -> str:
    try:
        import jmespath
    except ImportError:
        return "the answer cannot be checked without the Python package jmespath (python3-jmespath)"
    try:
        document = json.loads(body)
    except (ValueError, RecursionError):
        return "the answer is not JSON" if len(body) < LONGEST else "the answer is too long to be read as JSON"
    try:
        found = jmespath.search(expression, document)
    except (ValueError, TypeError):
        found = None
    # In JMESPath, 0 is true.
    is_false = found is False or found in (None, "", [], {})
    return f"the answer does not meet {expression!r}" if is_false else ""
