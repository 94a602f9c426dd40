# SPDX-License-Identifier: GPL-3.0-or-later
"""The only node of MinIO during a move."""

from __future__ import annotations

import contextlib
import http.client
import ssl

PORT = 9000


def takes_writes(member: str, address: str) -> bool:
    """The container is healthy before the server has read its buckets and users."""
    trust = ssl.create_default_context(cafile=f"{member}/live/certs/CAs/ca.crt")
    try:
        with contextlib.closing(http.client.HTTPSConnection(address, PORT, timeout=5, context=trust)) as server:
            server.request("GET", "/minio/health/cluster")
            return server.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
