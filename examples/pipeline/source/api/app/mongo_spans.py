# SPDX-License-Identifier: GPL-3.0-or-later
"""A span for each command that a traced request sends to MongoDB."""

from __future__ import annotations

import time

from common import tracing
from opentelemetry import trace
from pymongo import monitoring


class CommandSpans(monitoring.CommandListener):
    """The driver calls it in the task that sends the command."""

    def started(self, event: monitoring.CommandStartedEvent) -> None:
        """The span is made at the end, so a command that is cancelled leaves none open."""

    def succeeded(self, event: monitoring.CommandSucceededEvent) -> None:
        self._record(event, trace.StatusCode.UNSET)

    def failed(self, event: monitoring.CommandFailedEvent) -> None:
        self._record(event, trace.StatusCode.ERROR)

    @staticmethod
    def _record(event: monitoring.CommandSucceededEvent | monitoring.CommandFailedEvent, status: trace.StatusCode) -> None:
        if trace.get_current_span().is_recording():
            attributes = {"db.system.name": "mongodb", "db.namespace": event.database_name, "server.address": event.connection_id[0]}
            began = time.time_ns() - event.duration_micros * 1000
            span = tracing.tracer.start_span(f"mongodb {event.command_name}", kind=trace.SpanKind.CLIENT, attributes=attributes, start_time=began)
            span.set_status(status)
            span.end()
