# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches the logs and the audit trail, and prints the entries as JSON lines in the order of their time.

VictoriaLogs answers where it has all lines. The files are read for the audit trail, and where it has not.
"""

from __future__ import annotations

import argparse
import contextlib
import gzip
import heapq
import itertools
import json
import os
import pathlib
import re
import time
import typing as t

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from . import log_rows, metrics
from .log_server import COMPLETE, Server

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}
# The server is not asked if it is further behind the files.
LAG_SECONDS = 15


class Search(t.NamedTuple):
    since: float
    text: str = ""
    request: str = ""
    host: str = ""
    tier: str = ""
    limit: int = 1000

    def matches(self, entry: Json) -> bool:
        """A request's id also finds plain lines that contain it."""
        if self.tier not in ("", entry.get("tier")) or log_rows.moment_of(entry, ("received",)) < self.since:
            return False
        values = "\0".join(texts_of(entry))
        return self.text in values and self.request in values


def seconds_of(text: str) -> int:
    found = re.fullmatch(r"([0-9]{1,6})([smhd])", text)
    if not found:
        raise ValueError(f"--since is {text!r}. Accepted is a number with s, m, h or d, such as 30m.")
    return int(found[1]) * UNITS[found[2]]


def texts_of(value: t.Any) -> t.Iterator[str]:
    if isinstance(value, dict | list):
        for each in value.values() if isinstance(value, dict) else value:
            yield from texts_of(each)
    else:
        yield str(value)


def lines_of(path: pathlib.Path) -> t.Iterator[bytes]:
    # The file may just have expired, or been compressed.
    with contextlib.suppress(FileNotFoundError), (gzip.open if path.suffix == ".gz" else open)(path, "rb") as stream:
        yield from stream


def from_files(folder: pathlib.Path, search: Search) -> t.Iterator[Json]:
    # Lines are parsed only if they have the longest part of the text that JSON does not escape.
    needle = max(re.findall(r"[A-Za-z0-9_. -]+", search.request or search.text), key=len, default="").encode()
    for name in sorted(os.listdir(folder)):
        for path in sorted((folder / name).glob("[0-9]*.jsonl*")) if search.host in ("", name) else ():
            if path.name[:13] < log_rows.timestamp(search.since)[:13]:
                continue
            for line in lines_of(path):
                if needle in line and (entry := log_rows.parsed(line)) and search.matches(entry):
                    yield entry


def from_server(server: Server, search: Search, whole_id: bool = True) -> list[Json]:
    exact = {"host": search.host, "tier": search.tier}
    filters = [f"{{{key}={log_rows.quoted(value)}}}" for key, value in exact.items() if value]
    filters += [log_rows.containing(search.request, whole_id)] if search.request else []
    filters += [log_rows.received_since(search.since)]
    filters += [log_rows.containing(search.text, False)] if search.text else []
    limit = max(search.limit, 1)
    while True:
        rows = server.query(f"{' '.join(filters)} | sort by (_time desc) limit {limit}")
        rows.sort(key=lambda row: int(row.get("origin.offset", 0)))
        # The server also finds a text in the keys of a JSON line.
        found = [entry for entry in map(log_rows.entry_of, rows) if search.matches(entry)]
        if len(found) >= search.limit or len(rows) < limit:
            break
        limit *= 8
    if search.request and whole_id and not found:
        return from_server(server, search, whole_id=False)
    return found


def complete_server(arguments: argparse.Namespace) -> Server | None:
    settings = files.read_json(f"{arguments.settings}/log-index.json", {})
    if arguments.command == "audit" or settings.get("store") != arguments.directory:
        return None
    (complete,) = metrics.parse(pathlib.Path(settings["directory"], "metrics/index.prom").read_text("utf-8"), COMPLETE)
    return Server(settings["port"]) if time.time() - complete.value < LAG_SECONDS else None


def find(arguments: argparse.Namespace, search: Search) -> list[Json]:
    """The newest entries, oldest first."""
    store = pathlib.Path(arguments.directory)
    found = from_files(store / ("audit" if arguments.command == "audit" else "logs"), search)
    with contextlib.suppress(*web.FAILURES):
        if server := complete_server(arguments):
            audited = () if search.tier else from_files(store / "audit", search)
            found = itertools.chain(from_server(server, search), audited)
    newest = heapq.nlargest(search.limit, enumerate(found), key=lambda pair: (log_rows.moment_of(pair[1]), pair[0]))
    return [entry for _number, entry in reversed(newest)]


def main(arguments: argparse.Namespace) -> None:
    since = time.time() - seconds_of(arguments.since)
    search = Search(since, arguments.text, arguments.request, arguments.host, arguments.tier, arguments.limit)
    for entry in find(arguments, search):
        print(json.dumps(entry))
