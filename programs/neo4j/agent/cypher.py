# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks a server of Neo4j over HTTP (https://neo4j.com/docs/http-api/5/)."""

from __future__ import annotations

import base64
import json
import typing as t

from ....plugins.module_utils._base import web
from ...backup_base.settings import Problem


class Answer(t.NamedTuple):
    """`transaction` is the number of the database's last committed transaction; 0 where the server does not tell it."""

    rows: list[list[t.Any]]
    transaction: int


def transaction_of(bookmark: str) -> int:
    """The number in a bookmark, the only place where Community tells it: after "FB:", in PackStream, a list with the database's UUID and the number."""
    data = base64.b64decode(bookmark[3:]) if bookmark.startswith("FB:") else b""
    if len(data) < 21 or data[:3] != b"\x91\xcc\x10":
        return 0
    marker, rest = data[19], data[20:]
    if 0xC8 <= marker <= 0xCB:
        return int.from_bytes(rest[: 1 << (marker - 0xC8)], "big")
    return marker if marker < 0x80 else 0


def query(origin: str, ca_file: str, password: str, statement: str, database: str, timeout: float) -> Answer:
    """Runs a statement as the administrator. Raises Problem."""
    headers = {**web.basic("neo4j", password), "Content-Type": "application/json", "Accept": "application/json"}
    target = web.target_of(f"{origin}/db/{database}/tx/commit", ca_file)
    body = json.dumps({"statements": [{"statement": statement}]})
    try:
        with web.request(*target, headers, body, timeout) as answer:
            found = json.load(answer)
    except web.FAILURES as exc:
        raise Problem("GONE", f"Neo4j does not answer at {origin}: {exc}") from exc
    if found.get("errors"):
        raise Problem("FAILED", "Neo4j answers {code}: {message}".format(**found["errors"][0]))
    return Answer([row["row"] for row in found["results"][0]["data"]], max(map(transaction_of, found.get("lastBookmarks", [])), default=0))
