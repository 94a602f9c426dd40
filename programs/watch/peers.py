# SPDX-License-Identifier: GPL-3.0-or-later
"""How healers read each other's reports: by TLS, with a certificate on both sides. Nothing can be changed this way."""

from __future__ import annotations

import concurrent.futures
import contextlib
import http.server
import json
import socket
import socketserver
import ssl
import threading
import typing as t

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.files import Json


def context_of(settings: Json, purpose: ssl.Purpose) -> ssl.SSLContext:
    context = ssl.create_default_context(purpose, cafile=f"{settings['tls']}/ca.crt")
    context.load_cert_chain(f"{settings['tls']}/tls.pem")
    return context


def serve(settings: Json, report: t.Callable[[], Json | None]) -> socketserver.TCPServer:
    context = context_of(settings, ssl.Purpose.CLIENT_AUTH)
    # Prometheus checks the port without a certificate.
    context.verify_mode = ssl.CERT_OPTIONAL

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            known = ("DNS", settings["peer_name"].lower()) in [(kind, name.lower()) for kind, name in self.names()]
            current = report() if known else None
            body = json.dumps(current).encode()
            self.send_response(200 if current else 503 if known else 403)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def names(self) -> list[tuple[str, str]]:
            return list((self.request.getpeercert() or {}).get("subjectAltName", ()))

        def log_message(self, *_words: t.Any, **_more: t.Any) -> None:
            """Requests are routine."""

    class Server(socketserver.ThreadingTCPServer):
        allow_reuse_address = daemon_threads = True
        request_queue_size = 64

        def finish_request(self, request: t.Any, client_address: t.Any) -> None:
            # In the connection's own thread, so that a silent client holds up nobody.
            t.cast(socket.socket, request).settimeout(5)
            with contextlib.suppress(OSError), context.wrap_socket(request, server_side=True) as secured:
                Handler(secured, client_address, self)

    server = Server((settings["addresses"][settings["host"]], settings["port"]), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def reports_of(settings: Json, hosts: t.Collection[str]) -> dict[str, Json]:
    """Of the hosts that answer."""
    context = context_of(settings, ssl.Purpose.SERVER_AUTH)

    def ask(host: str) -> Json | None:
        try:
            return dict(json.loads(web.fetch(settings["addresses"][host], settings["port"], "/", context, timeout=3)))
        except (*web.FAILURES, KeyError):
            return None

    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        return {host: report for host, report in zip(hosts, pool.map(ask, hosts), strict=True) if report}
