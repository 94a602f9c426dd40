# SPDX-License-Identifier: GPL-3.0-or-later
"""The API's logging: what its libraries may write."""

from __future__ import annotations

import logging
import typing as t

from common import logs


def _no_query(record: logging.LogRecord) -> bool:
    return '"WebSocket ' not in str(record.msg)


def configure(level: str, stream: t.TextIO | None = None) -> None:
    """To standard output unless told; a command whose output is its answer logs elsewhere."""
    logs.configure(level, stream)
    for name in ("uvicorn", "uvicorn.error", "uvicorn.asgi"):
        logger = logging.getLogger(name)
        logger.handlers.clear()
        logger.propagate = True
    # our own access log carries the request's id, and never the query, which may hold a token
    logging.getLogger("uvicorn.access").disabled = True
    # which uvicorn writes here for a WebSocket; and at debug level its library all headers
    logging.getLogger("uvicorn.error").addFilter(_no_query)
    logging.getLogger("uvicorn.error").setLevel(max(logging.getLogger().level, logging.INFO))
    for name in ("urllib3", "websockets", "asyncio", "rq", "pymongo", "neo4j"):
        logging.getLogger(name).setLevel(logging.ERROR)
