# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the spans of a request as a tree. They come from this host's Zipkin, and from the logs."""

from __future__ import annotations

import argparse
import json
import re
import sys
import time
import typing as t
import urllib.parse

from ...plugins.module_utils._base import files, web
from ...plugins.module_utils._base.files import Json
from .log_search import Search, find, seconds_of


def span_of(stored: Json) -> Json:
    """A span of Zipkin, in the form of a logged one."""
    tags = stored.get("tags", {})
    # Zipkin keeps names in lower case.
    name = re.sub(r"^[a-z]+(?= /)", lambda method: method[0].upper(), stored.get("name", ""))
    return {
        "id": stored["id"],
        "parent": stored.get("parentId"),
        "name": name,
        "service": stored.get("localEndpoint", {}).get("serviceName"),
        "host": tags.get("host.name", "unknown"),
        "start": stored.get("timestamp", 0) / 1e6,
        "seconds": stored.get("duration", 0) / 1e6,
        "failed": "error" in tags or "ERROR" in tags.get("otel.status_code", ""),
    }


def stored_spans(port: int, since: float, request: str, traces: set[str]) -> list[Json]:
    query = {"annotationQuery": f"request.id={request}", "lookback": int(1000 * (time.time() - since)) + 1}
    found = []
    tagged = web.fetch("127.0.0.1", port, "/api/v2/traces?" + urllib.parse.urlencode(query), timeout=20)
    for spans in json.loads(tagged):
        found += spans
    for trace in traces | {request}:
        if re.fullmatch("[0-9a-f]{16,32}", trace):
            answer = web.fetch("127.0.0.1", port, f"/api/v2/trace/{trace}", accepted=(200, 404), timeout=20)
            found += json.loads(answer) if answer.startswith("[") else []
    return [span_of(span) for span in found]


def traced_entries(arguments: argparse.Namespace, since: float, wanted: str) -> list[Json]:
    try:
        found = find(arguments, Search(since, request=wanted, limit=100_000))
    except FileNotFoundError:
        # Central logs are off.
        return []
    return [entry for entry in found if "trace_id" in entry and wanted in (entry.get("request_id"), entry["trace_id"])]


def spans_of(arguments: argparse.Namespace, since: float) -> list[Json]:
    traces = {entry["trace_id"] for entry in traced_entries(arguments, since, arguments.request)}
    spans = []
    for trace in sorted(traces):
        for entry in traced_entries(arguments, since, trace):
            span = entry.get("fields", {}).get("span")
            if isinstance(span, dict) and {"id", "name", "start", "seconds"} <= span.keys():
                spans.append({**span, "host": entry["host"]})
    if settings := files.read_json(f"{arguments.settings}/traces.json", {}):
        try:
            spans += stored_spans(settings["port"], since, arguments.request, traces)
        except web.FAILURES as error:
            print(f"Zipkin does not answer: {error}", file=sys.stderr)
    return sorted({span["id"]: span for span in spans}.values(), key=lambda span: span["start"])


def tree(spans: t.Sequence[Json], parent: str | None = None, depth: int = 0) -> t.Iterator[str]:
    known = {span["id"] for span in spans}
    for span in spans:
        if (span.get("parent") if span.get("parent") in known else None) == parent:
            text = f"{'  ' * depth}{span['name']}  [{span.get('service')} on {span['host']}]"
            text = "".join(letter if letter.isprintable() else "?" for letter in text)
            times = f"{1000 * (span['start'] - spans[0]['start']):9.1f} {1000 * span['seconds']:9.1f}"
            yield f"{times}  {text}{'  FAILED' if span.get('failed') else ''}"
            yield from tree(spans, span["id"], depth + 1)


def main(arguments: argparse.Namespace) -> None:
    spans = spans_of(arguments, time.time() - seconds_of(arguments.since))
    if not spans:
        raise ValueError(f"no span of {arguments.request!r} was logged within {arguments.since}.")
    print(" start ms length ms  span", *tree(spans), sep="\n")
