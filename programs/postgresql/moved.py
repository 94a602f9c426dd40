# SPDX-License-Identifier: GPL-3.0-or-later
"""The only member of PostgreSQL during a move."""

from __future__ import annotations

import contextlib
import http.client
import json
import ssl

# Patroni gives up its leader lock in etcd when it stops.
STOPS_LAST = ("etcd",)
PATRONI_PORT = 8008


def takes_writes(member: str, address: str) -> bool:
    trust = ssl.create_default_context(cafile=f"{member}/live/tls/ca.crt")
    try:
        with contextlib.closing(http.client.HTTPSConnection(address, PATRONI_PORT, timeout=5, context=trust)) as patroni:
            patroni.request("GET", "/primary")
            answer = patroni.getresponse()
            return answer.status == 200 and json.load(answer).get("role") == "primary"
    except (OSError, ValueError, http.client.HTTPException):
        return False
