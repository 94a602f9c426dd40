# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of this host's VictoriaLogs."""

from __future__ import annotations

import dataclasses
import json
import urllib.parse

from ...plugins.module_utils._base import web
from . import metrics
from .log_rows import Row

# When the server last had all stored lines.
COMPLETE = "platform_logs_indexed_timestamp_seconds"


@dataclasses.dataclass(frozen=True)
class Server:
    port: int

    def ask(self, path: str, body: bytes | None = None) -> str:
        headers = {"Content-Type": "application/stream+json"}
        return web.fetch("127.0.0.1", self.port, f"/logs{path}", headers=headers, body=body, timeout=45)

    def started(self) -> list[metrics.Sample]:
        """Differs after a restart."""
        return list(metrics.parse(self.ask("/metrics"), "vm_app_start_timestamp"))

    def insert(self, rows: list[Row]) -> None:
        body = "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in rows)
        self.ask("/insert/jsonline?_stream_fields=host,tier,service", body.encode("utf-8", "replace"))

    def query(self, text: str) -> list[Row]:
        answer = self.ask("/select/logsql/query?" + urllib.parse.urlencode({"query": text}))
        if len(answer.encode()) >= web.LARGEST:
            raise ValueError("the answer is too large")
        return [json.loads(line) for line in answer.split("\n") if line]
