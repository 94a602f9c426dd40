# SPDX-License-Identifier: GPL-3.0-or-later
"""A user's service and its installer: shop.py FOLDER install|serve VERSION ADDRESS. The version `bad` is never ready.

FOLDER has the certificate, a file with the process id of each member, and a list of events.
"""

from __future__ import annotations

import contextlib
import http.server
import json
import os
import pathlib
import signal
import ssl
import subprocess
import sys
import time

# Longer than Ansible takes from one task to the next, so a playbook that does not wait would stop two members.
START_SECONDS = 3


def record(folder, event, address):
    with (folder / "events").open("a") as events:
        events.write(f"{event} {address}\n")


def install(folder, version, address):
    pid_file = folder / f"{address}.pid"
    if pid_file.exists():
        record(folder, "stop", address)
        with contextlib.suppress(ProcessLookupError):
            os.kill(int(pid_file.read_text()), signal.SIGKILL)
    command = [sys.executable, __file__, folder, "serve", version, address]
    quiet = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
    pid_file.write_text(str(subprocess.Popen(command, start_new_session=True, **quiet).pid))


def serve(folder, version, address):
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            body = json.dumps({"version": version}).encode()
            self.send_response(503 if version == "bad" else 200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    time.sleep(START_SECONDS)
    host, port = address.split(":")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "127.0.0.1.crt", folder / "127.0.0.1.key")
    server = http.server.ThreadingHTTPServer((host, int(port)), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    record(folder, "start", address)
    server.serve_forever()


if __name__ == "__main__":
    {"install": install, "serve": serve}[sys.argv[2]](pathlib.Path(sys.argv[1]), *sys.argv[3:])
