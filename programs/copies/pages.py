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
HEADERS = {"User-Agent": "novacorrente-check", "X-Forwarded-Proto": "https", "Connection": "close"}


class Answer(t.TypedDict):
    """Status 0 stands for no answer. `problem` is empty if the answer is what the probe expects."""

    status: int
    seconds: float
    problem: str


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
            status, body = answer.status, answer.read(content.LONGEST)
        except (OSError, http.client.HTTPException):
            return Answer(status=0, seconds=time.monotonic() - began, problem="no answer")
    seconds = time.monotonic() - began
    problem = f"status {status}" if status >= request["below"] else content.mismatch(request, body)
    return Answer(status=status, seconds=seconds, problem=problem)


def typical(path: pathlib.Path, request: Json) -> Answer:
    """The first wrong answer of several, or else the median time."""
    times = []
    for _sample in range(SAMPLES):
        answer = ask(path, request)
        if answer["problem"]:
            return answer
        times.append(answer["seconds"])
    return {**answer, "seconds": statistics.median(times)}


def is_worse(before: Answer, after: Answer) -> bool:
    """A page or a text that only the new release has does not count against the old one."""
    if after["problem"] and not before["problem"]:
        return True
    return after["status"] != before["status"] and not 0 < after["status"] < 400
