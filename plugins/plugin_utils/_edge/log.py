# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the edge's log: the requests, each with the rules of the web application firewall that it has matched. Pure.

Private to this collection.
"""

from __future__ import annotations

import collections
import json
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge import spelling

# Rules that have matched a request, each with its target or an empty text.
Matches = list[tuple[int, str]]
# ModSecurity logs so many bytes of a path, and then says how many it has left out.
LOGGED_BYTES = 200
OMITTED = re.compile(r" \(\d+ characters omitted\)$")


class Request(t.NamedTuple):
    fields: dict[str, t.Any]
    matches: Matches


def events(lines: t.Iterable[str]) -> t.Iterator[dict[str, t.Any]]:
    for line in lines:
        try:
            event = json.loads(line, strict=False)
        except ValueError:
            continue
        if isinstance(event, dict) and isinstance(event.get("request_id"), str):
            yield event


def as_modsecurity_logs(path: str) -> str:
    decoded = spelling.path_bytes(path.partition("#")[0])[:LOGGED_BYTES]
    return "".join(chr(byte) if 32 <= byte < 127 else f"\\x{byte:02x}" for byte in decoded)


def read_log(lines: t.Iterable[str]) -> list[Request]:
    """Clients choose request IDs and may repeat them, so a match belongs to the next request with its ID and path.

    Matches that an older edge has logged have no path. They are kept under None.
    """
    waiting: dict[tuple[str, str | None], Matches] = collections.defaultdict(list)
    requests: list[Request] = []
    latest: dict[tuple[str, str | None], Request] = {}
    paths: dict[str, set[str]] = collections.defaultdict(set)
    for event in events(lines):
        name = event["request_id"]
        if event.get("waf") == "match" and isinstance(event.get("rule"), int):
            logged = OMITTED.sub("", str(event["uri"])) if event.get("uri") else None
            waiting[name, logged].append((event["rule"], spelling.written_target(str(event.get("target")))))
        elif "status" in event:
            path = as_modsecurity_logs(str(event.get("path")))
            requests.append(Request(event, [*waiting.pop((name, path), ()), *waiting.pop((name, None), ())]))
            latest[name, path] = latest[name, None] = requests[-1]
            paths[name].add(path)
    # Another process writes the matches, so they can also come after their request.
    for (name, logged), matches in waiting.items():
        if (name, logged) in latest and (logged or len(paths[name]) == 1):
            latest[name, logged].matches.extend(matches)
    return requests
