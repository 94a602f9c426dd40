# SPDX-License-Identifier: GPL-3.0-or-later
"""What the probe's kinds of request share: their headers, and how they fail."""

from __future__ import annotations

import asyncio
import typing as t

import aiohttp

OBJECTS = 32  # different documents, keys and objects that are written
PAUSE = 5.0  # seconds between two tries to log in, or to find something to read
AGENT = "novacorrente-probe"  # the proxy of an application counts these requests apart from those of visitors
APPLICATION = "X-Platform-App"  # the header in which that proxy names its application
MAINTENANCE = "X-Platform-Maintenance"  # has the token that passes a maintenance page, and marks that page

Config = dict[str, t.Any]


class Refused(Exception):
    """An answer that is an error; its text is the class of the failure."""


class Misrouted(Refused):
    """An answer that may mean that the route is not, or no longer, the application's."""

    def __init__(self, text: str, is_other: bool = False, is_own: bool = False) -> None:
        super().__init__(text)
        self.is_other, self.is_own = is_other, is_own


class NotAsked(Exception):
    """A request that was not sent, as its route still leads to another application or to a maintenance page."""


def failure(exc: BaseException) -> str:
    """The class of a failure, in words that hold no secret."""
    if isinstance(exc, Refused):
        return str(exc)
    if isinstance(exc, (asyncio.TimeoutError, TimeoutError)):
        return "timeout"
    if isinstance(exc, aiohttp.ClientConnectorError):
        return "no connection"
    if isinstance(exc, (aiohttp.ClientConnectionError, aiohttp.ClientPayloadError, ConnectionError)):
        return "connection lost"
    # redis-py has one of its own.
    return {"ConnectionError": "connection lost"}.get(type(exc).__name__, type(exc).__name__)


# What a request through the edge raises that was not answered as it should be.
FAILURES = (aiohttp.ClientError, asyncio.TimeoutError, OSError, Refused, ValueError, KeyError)
