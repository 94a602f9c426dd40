# SPDX-License-Identifier: GPL-3.0-or-later
"""The only node of MinIO during a move."""

from __future__ import annotations

import ssl

from ...plugins.module_utils._base import web

PORT = 9000


def takes_writes(member: str, address: str) -> bool:
    """The container is healthy before the server has read its buckets and users."""
    trust = ssl.create_default_context(cafile=f"{member}/live/certs/CAs/ca.crt")
    return web.answers(address, PORT, "/minio/health/cluster", trust)
