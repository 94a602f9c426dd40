# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times as text in UTC, and waiting. Private to this collection."""

from __future__ import annotations

import datetime
import time
import typing as t

Answer = t.TypeVar("Answer")


def iso(moment: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))


def day_of(moment: float) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(moment))


def nanoseconds(stamp: str) -> int:
    """Since 1970, of a time as the Docker engine writes it."""
    whole, _dot, fraction = stamp.rstrip("Z").partition(".")
    return int(datetime.datetime.fromisoformat(f"{whole}+00:00").timestamp()) * 10**9 + int(fraction.ljust(9, "0"))


def wait_until(
    question: t.Callable[[], Answer],
    seconds: float,
    interval: float = 0.1,
    done: t.Callable[[Answer], object] = bool,
) -> Answer:
    """Polls until an answer is ``done``, by default true, or the time is up. Returns the last answer."""
    deadline = time.monotonic() + seconds
    while not done(answer := question()) and time.monotonic() < deadline:
        time.sleep(interval)
    return answer


def still_missing(missing: t.Callable[[], str], seconds: float, interval: float) -> str:
    """Polls until nothing is missing. Returns what is missing when the time is up."""
    return wait_until(missing, seconds, interval, lambda text: not text)
