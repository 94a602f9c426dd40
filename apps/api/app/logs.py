# SPDX-License-Identifier: GPL-3.0-or-later
"""One JSON object a line on stdout, with the request's id where there is one."""

from __future__ import annotations

import contextvars
import datetime
import json
import logging
import sys
import typing as t

request_id: contextvars.ContextVar[str | None] = contextvars.ContextVar("request_id", default=None)

_STANDARD = set(vars(logging.makeLogRecord({}))) | {"message", "asctime", "taskName", "color_message"}


class JsonFormatter(logging.Formatter):
    def format(self, record: logging.LogRecord) -> str:
        entry: dict[str, t.Any] = {
            "ts": datetime.datetime.fromtimestamp(record.created, datetime.UTC).isoformat(timespec="milliseconds"),
            "level": record.levelname.lower(),
            "logger": record.name,
            "message": record.getMessage(),
        }
        if request_id.get():
            entry["request_id"] = request_id.get()
        entry.update({key: value for key, value in vars(record).items() if key not in _STANDARD})
        if record.exc_info and record.exc_info[0] is not None:
            entry["exception"] = self.formatException(record.exc_info)
        return json.dumps(entry, default=str, ensure_ascii=False)


def _no_query(record: logging.LogRecord) -> bool:
    return '"WebSocket ' not in str(record.msg)


def configure(level: str, stream: t.TextIO | None = None) -> None:
    """To standard output unless told; a command whose output is its answer logs elsewhere."""
    handler = logging.StreamHandler(stream or sys.stdout)
    handler.setFormatter(JsonFormatter())
    root = logging.getLogger()
    root.handlers[:] = [handler]
    root.setLevel(level.upper())
    for name in ("uvicorn", "uvicorn.error", "uvicorn.asgi"):
        logger = logging.getLogger(name)
        logger.handlers.clear()
        logger.propagate = True
    # our own access log carries the request's id, and never the query, which may hold a token
    logging.getLogger("uvicorn.access").disabled = True
    # which uvicorn writes here for a WebSocket; and at debug level its library all headers
    logging.getLogger("uvicorn.error").addFilter(_no_query)
    logging.getLogger("uvicorn.error").setLevel(max(root.level, logging.INFO))
    for name in ("urllib3", "websockets", "asyncio", "rq", "pymongo", "neo4j"):
        logging.getLogger(name).setLevel(logging.ERROR)
