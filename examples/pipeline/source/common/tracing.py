# SPDX-License-Identifier: GPL-3.0-or-later
"""Traces by OpenTelemetry, set up by its standard variables. Without OTEL_TRACES_EXPORTER nothing is recorded, and the SDK is not imported.

Spans name operations and never hold statements, documents or query strings.
"""

from __future__ import annotations

import contextlib
import logging
import os
import typing as t

from opentelemetry import propagate, trace

from . import logs

if t.TYPE_CHECKING:
    from opentelemetry.sdk.trace import ReadableSpan

log = logging.getLogger("trace")
tracer = trace.get_tracer("platform")


def log_span(span: ReadableSpan) -> None:
    """One line a span, in the form that `platform-watch trace` reads."""
    assert span.context is not None and span.start_time is not None and span.end_time is not None
    described = {
        "id": trace.format_span_id(span.context.span_id),
        "parent": trace.format_span_id(span.parent.span_id) if span.parent else None,
        "name": span.name,
        "service": span.resource.attributes.get("service.name"),
        "start": span.start_time / 1e9,
        "seconds": (span.end_time - span.start_time) / 1e9,
        "failed": not span.status.is_ok,
        "attributes": dict(span.attributes or {}),
    }
    log.info("span", extra={"trace_id": trace.format_trace_id(span.context.trace_id), "span": described})


def configure() -> None:
    """`otlp` sends spans by HTTP in the background, and `console` logs them."""
    exporter = os.environ.get("OTEL_TRACES_EXPORTER") or "none"
    if exporter == "none":
        return
    if exporter not in ("otlp", "console"):
        log.warning("OTEL_TRACES_EXPORTER is %r, so nothing is traced; accepted: otlp, console, none", exporter)
        return
    from opentelemetry.sdk.trace import SpanProcessor, TracerProvider

    class Logged(SpanProcessor):
        def on_end(self, span: ReadableSpan) -> None:
            log_span(span)

    provider = TracerProvider()
    if exporter == "console":
        log.setLevel(logging.INFO)
        provider.add_span_processor(Logged())
    else:
        from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
        from opentelemetry.sdk.trace.export import BatchSpanProcessor

        provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(provider)


@contextlib.contextmanager
def identified(**attributes: str) -> t.Iterator[None]:
    """Adds attributes to the current span, and its trace's id to what is logged meanwhile."""
    span = trace.get_current_span()
    span.set_attributes(attributes)
    token = logs.trace_id.set(trace.format_trace_id(span.get_span_context().trace_id) if span.is_recording() else None)
    try:
        yield
    finally:
        logs.trace_id.reset(token)


def step(name: str, system: str = "") -> contextlib.AbstractContextManager[object]:
    """A span within a trace; background work begins none. `system` names the database that is called."""
    if not trace.get_current_span().is_recording():
        return contextlib.nullcontext()
    kind, attributes = (trace.SpanKind.CLIENT, {"db.system.name": system}) if system else (trace.SpanKind.INTERNAL, {})
    return tracer.start_as_current_span(f"{system} {name}".strip(), kind=kind, attributes=attributes, record_exception=False)


def carried() -> dict[str, str]:
    """What continues the current trace in another process."""
    carrier: dict[str, str] = {}
    propagate.inject(carrier)
    return {key: value for key, value in carrier.items() if key == "traceparent"}


@contextlib.contextmanager
def job(name: str, carrier: t.Mapping[str, t.Any], **attributes: str) -> t.Iterator[None]:
    """The span of a job. Its process ends without running exit handlers, so the spans are sent here."""
    parent = propagate.extract({"traceparent": str(carrier.get("traceparent", ""))})
    try:
        with tracer.start_as_current_span(name, parent, trace.SpanKind.CONSUMER, record_exception=False), identified(**attributes):
            yield
    finally:
        if flush := getattr(trace.get_tracer_provider(), "force_flush", None):
            flush()
