# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the hooks by tier."""

from __future__ import annotations

from . import edge, minio, mongodb, neo4j, postgresql, redis
from .member import Hook

# The key `calls` of each tier's descriptor names the same hooks.
HOOKS: dict[str, dict[str, Hook]] = {
    "edge": edge.HOOKS,
    "minio": minio.HOOKS,
    "mongodb": mongodb.HOOKS,
    "neo4j": neo4j.HOOKS,
    "postgresql": postgresql.HOOKS,
    "redis": redis.HOOKS,
}
