# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows what a process behind the platform gets. It exits at once on SIGTERM, as many applications do."""

from __future__ import annotations

import concurrent.futures
import getpass
import http.server
import json
import os
import pathlib
import socket
import socketserver
import sys
import threading
import time
import urllib.parse
import urllib.request

SEEN = []


def call(url):
    with urllib.request.urlopen(url, data=b"x", timeout=20) as answer:
        return json.load(answer)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    requests = 0

    def do_GET(self):
        url = urllib.parse.urlsplit(self.path)
        query, last = dict(urllib.parse.parse_qsl(url.query)), url.path.rpartition("/")[2]
        self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.requests += 1
        if "closing" in query and self.requests > 1:
            # As if its keep-alive timeout had ended just now.
            self.close_connection = True
            return None
        if "mark" in query:
            SEEN.append(query["mark"])
        if last == "stream":
            return self.stream(float(query["pause"]))
        time.sleep(float(query.get("sleep", 0)))
        found = {"path": self.path, "headers": dict(self.headers), "container": socket.gethostname(), "release": os.environ.get("RELEASE")}
        found["request_of_connection"] = self.requests
        if last == "process":
            found.update(env=dict(os.environ), arguments=sys.argv[1:], user=getpass.getuser(), home=str(pathlib.Path.home()), seen=SEEN)
        if last == "call":
            found["answer"] = call(os.environ["CONVERTER_URL"] + "/convert?sleep=0.3")
        body = json.dumps(found).encode()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
        return None

    do_POST = do_GET

    def stream(self, pause):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\ndata: first\n\n")
        time.sleep(pause)
        self.wfile.write(b"data: last\n\n")
        self.close_connection = True

    def log_message(self, *_arguments):
        pass


class Greeter(socketserver.StreamRequestHandler):
    """Speaks first, as SSH does, and then returns a line."""

    def handle(self):
        self.wfile.write(b"hello\n")
        self.wfile.write(self.rfile.readline())


def serve_grpc():
    import grpc
    from grpc_health.v1 import health, health_pb2_grpc

    server = grpc.server(concurrent.futures.ThreadPoolExecutor(4))
    health_pb2_grpc.add_HealthServicer_to_server(health.HealthServicer(), server)
    server.add_insecure_port("0.0.0.0:8000")
    server.start()
    server.wait_for_termination()


if os.environ.get("GRPC"):
    serve_grpc()
threading.Thread(target=socketserver.ThreadingTCPServer(("", 7000), Greeter).serve_forever, daemon=True).start()
http.server.ThreadingHTTPServer.request_queue_size = 256
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
