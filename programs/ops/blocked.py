# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines of the edge's log about requests that it may have refused. They have no query, cookie or body."""

from __future__ import annotations

import collections
import re
import typing as t

from ..ops_base.session import Refusal
from .logs import NANO, Line, Reader, seconds
from .members import members

# Requests are kept for each status, so that a flood of 429 does not hide what the firewall has blocked.
KEPT_REQUESTS, KEPT_LINES = 2000, 50000
# Quotes in what a visitor sends are escaped, so it cannot match these.
REQUEST = re.compile(r'\{"time":"[^"]*","request_id":"([\w-]+)".*?,"status":(\d+),')
MATCH = re.compile(r'\{"waf":"match","request_id":"([\w-]+)"')
BAN = re.compile(r'\{"time": *"?\d+"?, *"banned": *"([0-9a-fA-F.:]+)"')


class Entry(t.NamedTuple):
    number: int
    request_id: str
    text: str


def selected(nginx: t.Iterable[Line], haproxy: t.Iterable[Line], request_id: str) -> dict[str, t.Any]:
    """The lines keep their order, which tells apart requests that have the same ID."""
    requests: dict[str, collections.deque[Entry]] = {}
    matches: collections.deque[Entry] = collections.deque(maxlen=KEPT_LINES)
    cut = False
    for number, (_moment, _service, text) in enumerate(nginx):
        found = REQUEST.match(text) or MATCH.match(text)
        if not found or request_id not in ("", found[1]):
            continue
        if found.re is MATCH:
            matches.append(Entry(number, found[1], text))
        elif request_id or found[2] in ("413", "429") or '"refused":"waf"' in text:
            kept = requests.setdefault(found[2], collections.deque(maxlen=KEPT_REQUESTS))
            cut = cut or len(kept) == KEPT_REQUESTS
            kept.append(Entry(number, found[1], text))
    chosen = [each for kept in requests.values() for each in kept]
    ids = {each.request_id for each in chosen}
    lines = [each.text for each in sorted([*chosen, *matches]) if each.request_id in ids]
    bans: collections.deque[tuple[float, str]] = collections.deque(maxlen=KEPT_REQUESTS)
    for moment, _service, text in haproxy if "429" in requests else ():
        if found := BAN.match(text):
            bans.append((moment / NANO, found[1]))
    return {"lines": lines, "bans": list(bans), "cut": cut}


def blocked(since: float, request_id: str) -> dict[str, t.Any]:
    """With a ``request_id`` it has that request, whatever its status."""
    containers = {each["service"]: each["id"] for each in members("edge")}
    if not containers.keys() >= {"nginx", "haproxy"}:
        raise Refusal("The edge is not deployed here. Run `corrente deploy`.")
    reader = Reader(int(float(since) * NANO), "all", follow=False)
    nginx = reader.container(containers["nginx"], "nginx", f"--since={seconds(reader.since)}")
    # A ban may have begun earlier.
    return selected(nginx, reader.container(containers["haproxy"], "haproxy"), request_id)
