# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a browser's requests to one release, with the headers that the edge would add."""

from __future__ import annotations

import ssl
import typing as t

from .._base import https
from .browser import LONGEST, Ask
from .site import Target


def at(place: https.Place, context: ssl.SSLContext | None, timeout: float, backend: str = "") -> Ask:
    """Returns what asks at a ``place``. With a ``backend`` that is the edge's HAProxy, which takes the prefix off."""

    def ask(target: Target, headers: t.Mapping[str, str]) -> https.Answer:
        added = {"Host": target.host, "X-Forwarded-Host": target.host, "X-Forwarded-Proto": "https"}
        added.update({"X-Forwarded-Prefix": target.prefix} if target.prefix else {})
        added.update({"X-Platform-Backend": backend} if backend else {})
        client = https.Client(place, context, timeout, {**added, **headers}, LONGEST)
        return client.get(target.path if backend else target.inner_path, keep=False)

    return ask


def socket_at(path: str) -> https.Place:
    return https.Place(path, 0, "", "", secure=False)
