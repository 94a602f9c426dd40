# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks an ACME server when to renew a certificate (ARI, RFC 9773). It tells an early time before it revokes one.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import datetime
import json
import re
import ssl
import typing as t
import zlib

from .._base.https import Client, place_of

HOUR = 3600
# Seconds between two requests for a certificate: the fewest, the usual and the most.
SOONEST, USUAL, LATEST = 60, 6 * HOUR, 12 * HOUR
TIMEOUT = 10


@dataclasses.dataclass(frozen=True)
class Advice:
    """What is known of the certificate that ``expires`` then. ``renew_at`` is None until the server has told it."""

    expires: float = 0
    renew_at: float | None = None
    ask_at: float = 0


def identifier(described: str) -> str:
    """Returns a certificate's name in ARI, from what `openssl x509 -serial -ext authorityKeyIdentifier` prints.

    Raises ValueError.
    """
    serial = re.search(r"^serial=(\w+)$", described, re.MULTILINE)
    key = re.search(r"^\s+(?:keyid:)?([0-9A-F:]+)$", described, re.MULTILINE)
    if not serial or not key:
        raise ValueError("The certificate has no identifier of its issuer's key.")
    # As in DER, a zero byte precedes a number whose first bit is set.
    number = int(serial[1], 16)
    parts = bytes.fromhex(key[1].replace(":", "")), number.to_bytes(number.bit_length() // 8 + 1, "big")
    return ".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)


def seconds_of(stamp: str) -> float:
    """Reads a time of RFC 3339, without its fraction of a second. Raises ValueError."""
    return datetime.datetime.strptime(re.sub(r"\.\d+", "", stamp.upper()), "%Y-%m-%dT%H:%M:%S%z").timestamp()


def moment_in(window: t.Mapping[str, str], name: str) -> float:
    """Picks a time in the window. It differs by certificate, and stays while the window does. Raises ValueError."""
    start, end = seconds_of(window["start"]), seconds_of(window["end"])
    if end <= start:
        raise ValueError("The window ends before it begins.")
    return start + (end - start) * zlib.crc32(name.encode()) / 2**32


def get(url: str, context: ssl.SSLContext) -> tuple[t.Any, t.Mapping[str, str]]:
    """Returns the JSON and the headers of an answer. Raises ValueError."""
    place, path = place_of(url)
    answer = Client(place, context, TIMEOUT).get(path, keep=False)
    if answer.status != 200:
        raise ValueError(answer.error or f"The status is {answer.status}.")
    return json.loads(answer.body), answer.headers


def asked(known: Advice, directory: str, name: str, context: ssl.SSLContext, now: float) -> Advice:
    """Returns the server's advice for the certificate ``name``. If it gives none, the ``known`` one stays."""
    try:
        found, headers = get(f"{get(directory, context)[0]['renewalInfo'].rstrip('/')}/{name}", context)
        renew_at = moment_in(found["suggestedWindow"], name)
    except (ValueError, LookupError, TypeError, AttributeError):
        return dataclasses.replace(known, ask_at=now + USUAL)
    wait = headers.get("retry-after", "")
    return Advice(known.expires, renew_at, now + (min(max(int(wait), SOONEST), LATEST) if wait.isdecimal() else USUAL))
