# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches the stored logs. Entries are printed as JSON lines in the order of their time, and the spans of a trace as a tree."""

from __future__ import annotations

import argparse
import contextlib
import datetime
import gzip
import heapq
import json
import os
import pathlib
import re
import time
import typing as t

from .files import Json

UNITS = {"s": 1, "m": 60, "h": 3600, "d": 86400}


def seconds_of(text: str) -> int:
    found = re.fullmatch(r"([0-9]{1,6})([smhd])", text)
    if not found:
        raise ValueError(f"--since is {text!r}. Accepted is a number with s, m, h or d, such as 30m.")
    return int(found[1]) * UNITS[found[2]]


def moment_of(entry: Json) -> float:
    """By the source's clock, or else by the store's."""
    for key in ("time", "received"):
        with contextlib.suppress(ValueError, OverflowError, OSError):
            return datetime.datetime.fromisoformat(str(entry.get(key))).timestamp()
    return 0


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


def entries(folder: pathlib.Path, since: float, text: str = "", host: str = "") -> t.Iterator[Json]:
    """The entries with `text` in one of their values."""
    # Lines are parsed only if they have the longest part of the text that JSON does not escape.
    needle = max(re.findall(r"[A-Za-z0-9_. -]+", text), key=len, default="").encode()
    for name in sorted(os.listdir(folder)):
        for path in sorted((folder / name).glob("[0-9]*.jsonl*")) if host in ("", name) else ():
            if path.name[:13] < time.strftime("%Y-%m-%dT%H", time.gmtime(max(since, 0))):
                continue
            for line in (line for line in lines_of(path) if needle in line):
                try:
                    entry = json.loads(line.decode("utf-8", "replace"))
                except ValueError:
                    # A power cut has left half a line.
                    continue
                if isinstance(entry, dict) and entry.get("source") != "mark" and any(text in value for value in texts_of(entry)):
                    yield entry


def search(folder: pathlib.Path, since: float, text: str = "", request: str = "", host: str = "", tier: str = "", limit: int = 1000) -> list[Json]:
    """A request's id also finds plain lines that contain it."""
    found = (
        entry
        for entry in entries(folder, since, request or text, host)
        if tier in ("", entry.get("tier")) and moment_of({"received": entry.get("received")}) >= since and any(text in value for value in texts_of(entry))
    )
    newest = heapq.nlargest(limit, enumerate(found), key=lambda pair: (moment_of(pair[1]), pair[0]))
    return [entry for _number, entry in reversed(newest)]


def spans_of(folder: pathlib.Path, since: float, request: str) -> list[Json]:
    traces = {
        entry["trace_id"] for entry in entries(folder, since, request) if request in (entry.get("request_id"), entry.get("trace_id")) and "trace_id" in entry
    }
    found = [entry for trace in sorted(traces) for entry in entries(folder, since, trace) if entry.get("trace_id") == trace]
    spans = [{**entry["fields"]["span"], "host": entry["host"]} for entry in found if isinstance(entry.get("fields", {}).get("span"), dict)]
    return sorted({span["id"]: span for span in spans if {"id", "name", "start", "seconds"} <= span.keys()}.values(), key=lambda span: span["start"])


def tree(spans: t.Sequence[Json], parent: str | None = None, depth: int = 0) -> t.Iterator[str]:
    known = {span["id"] for span in spans}
    for span in spans:
        if (span.get("parent") if span.get("parent") in known else None) == parent:
            text = f"{'  ' * depth}{span['name']}  [{span.get('service')} on {span['host']}]{'  FAILED' if span.get('failed') else ''}"
            yield f"{1000 * (span['start'] - spans[0]['start']):9.1f} {1000 * span['seconds']:9.1f}  " + "".join(c if c.isprintable() else "?" for c in text)
            yield from tree(spans, span["id"], depth + 1)


def main(arguments: argparse.Namespace) -> None:
    since, folder = time.time() - seconds_of(arguments.since), pathlib.Path(arguments.directory, "audit" if arguments.command == "audit" else "logs")
    if arguments.command != "trace":
        for entry in search(folder, since, arguments.text, arguments.request, arguments.host, arguments.tier, arguments.limit):
            print(json.dumps(entry))
    elif spans := spans_of(folder, since, arguments.request):
        print(" start ms length ms  span", *tree(spans), sep="\n")
    else:
        raise ValueError(f"no span of {arguments.request!r} was logged within {arguments.since}.")
