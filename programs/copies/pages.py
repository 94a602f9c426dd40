# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to a release in a copy."""

from __future__ import annotations

import contextlib
import http.client
import os
import pathlib
import socket
import statistics
import time
import typing as t

from ...plugins.module_utils._base import content
from ..backup_base.settings import Json

TIMEOUT = 30.0
SAMPLES = 7
VISIT_SAMPLES, VISIT_SECONDS = 3, 180
HEADERS = {"User-Agent": "novacorrente-check", "X-Forwarded-Proto": "https", "Connection": "close"}


class Answer(t.TypedDict):
    """Status 0 stands for no answer. `problem` is empty if the answer is what the probe expects."""

    status: int
    seconds: float
    problem: str
    # Of the body, as far as it is read. Stored results may lack it.
    size: t.NotRequired[int]


def connect(connection: socket.socket, path: pathlib.Path) -> None:
    """The whole path may be longer than the address of a socket can be."""
    folder = os.open(path.parent, os.O_PATH)
    try:
        connection.connect(f"/proc/self/fd/{folder}/{path.name}")
    finally:
        os.close(folder)


def ask(path: pathlib.Path, request: Json) -> Answer:
    began = time.monotonic()
    with contextlib.closing(http.client.HTTPConnection(request["host"])) as connection:
        try:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.settimeout(TIMEOUT)
            connect(connection.sock, path)
            connection.request("GET", request["path"], headers=HEADERS)
            answer = connection.getresponse()
            # A stream of events has no end.
            is_stream = answer.headers.get_content_type() == "text/event-stream"
            status, body = answer.status, answer.read1(content.LONGEST) if is_stream else answer.read(content.LONGEST)
        except (OSError, http.client.HTTPException):
            return Answer(status=0, seconds=time.monotonic() - began, problem="no answer")
    seconds = time.monotonic() - began
    problem = f"status {status}" if status >= request["below"] else content.mismatch(request, body)
    return Answer(status=status, seconds=seconds, problem=problem, size=len(body))


def typical(path: pathlib.Path, request: Json, samples: int = SAMPLES) -> Answer:
    """The first wrong answer of several, or else the median time."""
    times = []
    for _sample in range(samples):
        answer = ask(path, request)
        if answer["problem"]:
            return answer
        times.append(answer["seconds"])
    return {**answer, "seconds": statistics.median(times)}


def visit(path: pathlib.Path, requests: t.Iterable[Json]) -> dict[str, Answer]:
    """The pages that visitors use, as many as the time allows."""
    found, deadline = {}, time.monotonic() + VISIT_SECONDS
    for request in requests:
        if time.monotonic() < deadline:
            found[request["path"]] = typical(path, request, VISIT_SAMPLES)
    return found


def is_worse(before: Answer, after: Answer) -> bool:
    """A page or a text that only the new release has does not count against the old one."""
    if after["problem"] and not before["problem"]:
        return True
    return after["status"] != before["status"] and not 0 < after["status"] < 400
