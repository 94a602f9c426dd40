# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of a span from a real SDK into a real Zipkin."""

from __future__ import annotations

import json
import socket
import ssl
import subprocess
import sys
import time

import pytest
from log_stores import Stores
from monitoring_hosts import needs, until
from templates import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files, web
from ansible_collections.novacorrente.platform.programs.watch import log_rows

ENDPOINT, CERTIFICATE = "OTEL_EXPORTER_OTLP_ENDPOINT", "OTEL_EXPORTER_OTLP_TRACES_CERTIFICATE"
REQUEST = """
import contextlib
from common import logs, tracing
tracing.configure()
with tracing.tracer.start_as_current_span("GET /orders"), tracing.identified(**{"request.id": "Request-1"}):
    print(logs.trace_id.get())
    with contextlib.suppress(OSError), tracing.step("find", "mongodb"):
        raise OSError
"""


@pytest.mark.servers
@needs("java", "otelcol")
def test_a_request_id_leads_to_its_trace_with_database_spans(tmp_path):
    with Stores(tmp_path) as stores:
        stores.zipkin()
        given = dict(stores.value("api", "{{ __platform_otel | combine(__platform_otel_store) }}", "ops1"))
        assert (given[ENDPOINT], given[CERTIFICATE]) == ("https://127.0.0.1:4318", "/.platform/ca.crt")
        given.update({ENDPOINT: stores.url("ops1", 4318), CERTIFICATE: str(stores.authority.file)})
        command = [sys.executable, "-c", REQUEST]
        trace = subprocess.check_output(command, cwd=REPOSITORY / "examples/pipeline/source", env=given, text=True).strip()
        tree = until(lambda: stores.watch("trace", "Request-1"))
        assert [line[21:] for line in tree[1:]] == [
            "GET /orders  [api on ops1]",
            "  mongodb find  [api on ops1]  FAILED",
        ]

        now = log_rows.timestamp(time.time())
        logged = {"received": now, "host": "ops1", "request_id": "only-logged", "trace_id": trace}
        files.write(stores.folder / f"logs/ops1/{now[:13]}.jsonl", json.dumps(logged) + "\n")
        assert stores.watch("trace", "only-logged") == stores.watch("trace", trace) == tree
        assert stores.watch("trace", "f" * 32) == []
        assert "<title>Zipkin" in web.fetch("127.0.0.1", stores.ports[9411], f"/zipkin/traces/{trace}", timeout=30)

        # Who may send cannot read.
        tls = ssl.create_default_context(cafile=stores.authority.file)
        web.fetch("127.0.0.1", stores.ports[4318], f"/api/v2/trace/{trace}", tls, accepted=(404,))
        with pytest.raises(ConnectionRefusedError):
            socket.create_connection(("127.0.0.2", stores.ports[9411]))
