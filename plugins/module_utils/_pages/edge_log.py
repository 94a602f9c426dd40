# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from the edge's log what visitors have asked for, and what they got."""

from __future__ import annotations

import collections
import contextlib
import json
import typing as t

from .._base import docker
from .._base.files import Json
from .counts import Count, generalized, total
from .site import Site, Target, prefix_of, route_for

CONTAINER = "edge-nginx-1"
LINES, TIMEOUT = 100000, 60
OWN_AGENTS = ("novacorrente-", "Blackbox")
KEYS = {"method", "host", "path", "status", "upstream_status", "agent"}


def read(since: str) -> list[Json]:
    """Returns the requests of visitors among the last lines. ``since`` is a time or a duration, as Docker takes it."""
    # The log has errors and the firewall's lines too.
    return entries_in(docker.run("logs", f"--tail={LINES}", f"--since={since}", CONTAINER, timeout=TIMEOUT).out)


def entries_in(log: str) -> list[Json]:
    found = []
    for line in log.splitlines():
        with contextlib.suppress(ValueError):
            entry = json.loads(line)
            if isinstance(entry, dict) and entry.keys() >= KEYS and not entry["agent"].startswith(OWN_AGENTS):
                found.append(entry)
    return found


def count_of(entry: Json) -> Count:
    """Counts one request. nginx logs 499 if the visitor has left before the answer."""
    return Count(1, entry["status"] >= 500, 400 <= entry["status"] < 499)


def summary(entries: t.Iterable[Json]) -> dict[str, int]:
    """Counts the requests of all sites, and those among them that got 5xx and 4xx."""
    found = total(map(count_of, entries))
    return {"requests": found.answers, "errors": found.errors, "refusals": found.refusals}


def of_application(entries: t.Iterable[Json], site: Site) -> tuple[dict[str, Count], dict[str, int]]:
    """Returns what its proxy would have counted: the answers by page, and the visits by host name and path."""
    pages: dict[str, list[Count]] = collections.defaultdict(list)
    visits: collections.Counter[str] = collections.Counter()
    for entry in entries:
        route = route_for(entry["host"], entry["path"], site.routes)
        if route.get("own") and entry["upstream_status"]:
            path = Target(entry["host"], entry["path"], prefix_of(route)).inner_path
            pages[f"{entry['method']}:{generalized(path)}"].append(count_of(entry))
            if entry["method"] == "GET" and 200 <= entry["status"] < 400:
                visits[entry["host"] + entry["path"]] += 1
    return {page: total(counts) for page, counts in pages.items()}, visits
