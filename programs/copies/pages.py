# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to a release in a copy."""

from __future__ import annotations

import pathlib
import statistics
import time
import typing as t

from ...plugins.module_utils._base import content, https
from ...plugins.module_utils._pages import asking
from ..backup_base.settings import Json

TIMEOUT = 30.0
SAMPLES = 7
HEADERS = {"User-Agent": "novacorrente-check", "X-Forwarded-Proto": "https", "Connection": "close"}


class Answer(t.TypedDict):
    """Status 0 stands for no answer. `problem` is empty if the answer is what the probe expects."""

    status: int
    seconds: float
    problem: str
    # Of the body, as far as it is read. Stored results may lack it.
    size: t.NotRequired[int]


def ask(path: pathlib.Path, request: Json) -> Answer:
    began, headers = time.monotonic(), {**HEADERS, "Host": request["host"], "Accept": "*/*"}
    client = https.Client(asking.socket_at(str(path)), None, TIMEOUT, headers, content.LONGEST)
    answer = client.get(request["path"], keep=False)
    seconds = time.monotonic() - began
    if answer.problem:
        return Answer(status=0, seconds=seconds, problem="no answer")
    problem = f"status {answer.status}" if answer.status >= request["below"] else content.mismatch(request, answer.body)
    return Answer(status=answer.status, seconds=seconds, problem=problem, size=len(answer.body))


def typical(path: pathlib.Path, request: Json, samples: int = SAMPLES) -> Answer:
    """The first wrong answer of several, or else the median time."""
    times = []
    for _sample in range(samples):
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
