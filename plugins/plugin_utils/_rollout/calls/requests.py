# SPDX-License-Identifier: GPL-3.0-or-later
"""What a flow can ask of its driver. A flow is a generator: it gives a request, and takes the answer.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..model import HostStep, Plan, Values
from ..steps.calls import Call


class Together(t.NamedTuple):
    """Flows that may run at the same time. The driver answers when all have ended."""

    generators: t.Sequence[Calls[t.Any]]


class Progress(t.NamedTuple):
    """A step begins, or has ended with a ``result``. The driver answers with the `time`."""

    at: HostStep
    result: Values | None = None


class Planned(t.NamedTuple):
    plan: Plan


Returned = t.TypeVar("Returned")
Calls = t.Generator[Call | Together | Progress | Planned, Values, Returned]


def on(host: str, call: Call) -> Call:
    """The call is for ``host``, unless it names another."""
    return dataclasses.replace(call, host=call.host or host)


def on_host(host: str, made: t.Generator[Call, Values, Values]) -> Calls[Values]:
    try:
        call = next(made)
        while True:
            call = made.send((yield on(host, call)))
    except StopIteration as ended:
        return t.cast(Values, ended.value)
