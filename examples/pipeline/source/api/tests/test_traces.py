# SPDX-License-Identifier: GPL-3.0-or-later
"""Traces of the API as a process, with a real MongoDB."""

from __future__ import annotations

import contextlib
import http.server
import json
import pathlib
import subprocess
import sys
import threading
import typing as t

import httpx
import pytest
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from servers import free_port, run_replica_set, wait_for

pytestmark = pytest.mark.servers

TRACE, PARENT = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
Ask = t.Callable[..., list[dict[str, t.Any]]]


@pytest.fixture(scope="module")
def mongodb(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[dict[str, str]]:
    with run_replica_set(tmp_path_factory.mktemp("set")) as cluster:
        uri = f"mongodb://{','.join(member.host for member in cluster.members)}/?replicaSet=rs0"
        yield {"MONGODB_URI": uri, "MONGODB_USERNAME": "root", "MONGODB_PASSWORD": "root-password", "MONGODB_CA_FILE": str(cluster.authority.file)}


@pytest.fixture
def ask(base_environment: dict[str, str], python_environment: dict[str, str], mongodb: dict[str, str], tmp_path: pathlib.Path) -> Ask:
    """Starts the API, makes one request that reads MongoDB, and returns the log."""

    def run(**variables: str) -> list[dict[str, t.Any]]:
        port, log = free_port(), tmp_path / "log"
        others = {
            "MINIO_ENDPOINT": f"127.0.0.1:{free_port()}",
            "MINIO_ACCESS_KEY": "a",
            "MINIO_SECRET_KEY": "b",
            "DRAIN_SECONDS": "0",
            "OTEL_SERVICE_NAME": "api",
        }
        environment = {**python_environment, **base_environment, **mongodb, **others, "API_HOST": "127.0.0.1", "API_PORT": str(port), **variables}
        with log.open("wb") as stream, subprocess.Popen([sys.executable, "-m", "app"], env=environment, stdout=stream) as process:
            try:
                with httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=30) as client:

                    def answers() -> bool:
                        with contextlib.suppress(httpx.HTTPError):
                            return client.get("/health").status_code == 200
                        return False

                    wait_for(answers, 120, "the API")
                    token = client.post("/api/v1/auth/token", json={"username": "admin", "password": base_environment["API_ADMIN_PASSWORD"]}).json()
                    headers = {"Authorization": f"Bearer {token['access_token']}", "X-Request-ID": "the-request", "traceparent": f"00-{TRACE}-{PARENT}-01"}
                    assert client.get("/api/v1/insights?tag=confidential", headers=headers).status_code == 200
                process.terminate()
                process.wait(60)
            finally:
                process.kill()
        assert "confidential" not in log.read_text(encoding="utf-8")
        return [json.loads(line) for line in log.read_text(encoding="utf-8").splitlines()]

    return run


def test_a_request_is_logged_as_a_trace_with_its_database_spans(ask: Ask) -> None:
    lines = ask(OTEL_TRACES_EXPORTER="console")
    spans = {line["span"]["name"]: line["span"] for line in lines if "span" in line and line["trace_id"] == TRACE}
    request = spans["GET /api/v1/insights"]
    assert (request["parent"], request["service"], request["attributes"]["request.id"]) == (PARENT, "api", "the-request")
    assert spans["mongodb find"]["parent"] == request["id"]
    assert [line["trace_id"] for line in lines if line.get("request_id") == "the-request" and line["logger"] == "app.access"] == [TRACE]
    assert not any(
        line["span"]["name"] == "GET /health" or line["span"]["name"].startswith("mongodb") and not line["span"]["parent"] for line in lines if "span" in line
    )


def test_spans_are_sent_by_otlp(ask: Ask) -> None:
    names: list[str] = []

    class Receiver(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            sent = ExportTraceServiceRequest.FromString(self.rfile.read(int(self.headers["Content-Length"])))
            names.extend(span.name for each in sent.resource_spans for scope in each.scope_spans for span in scope.spans if span.trace_id.hex() == TRACE)
            self.send_response(200)
            self.end_headers()

    with http.server.HTTPServer(("127.0.0.1", free_port()), Receiver) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        lines = ask(OTEL_TRACES_EXPORTER="otlp", OTEL_EXPORTER_OTLP_ENDPOINT=f"http://127.0.0.1:{server.server_port}")
        server.shutdown()
    assert {"GET /api/v1/insights", "mongodb find"} <= set(names) and not any("span" in line for line in lines)


def test_nothing_is_traced_unless_asked(ask: Ask) -> None:
    assert not any("span" in line or "trace_id" in line for line in ask())
