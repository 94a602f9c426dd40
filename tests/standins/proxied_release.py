# SPDX-License-Identifier: GPL-3.0-or-later
"""A release of shop_releases.py behind a real HAProxy on loopback, with the configuration of a member's proxy.

It differs from a member in its addresses, in plain HTTP in place of TLS, and in the server's name.
"""

import contextlib
import http.client
import http.server
import re
import socket
import subprocess
import threading

import edge_servers
import jinja2
import ports
from plays import REPOSITORY
from shop_releases import DOMAIN, Request

from ansible_collections.novacorrente.platform.plugins.module_utils._base import https, times
from ansible_collections.novacorrente.platform.plugins.module_utils._gate import app
from ansible_collections.novacorrente.platform.plugins.module_utils._pages import asking, tables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec

PROXY = REPOSITORY / "roles/app/templates/release/config/proxy"
TEMPLATE = jinja2.Template((PROXY / "inbound.cfg.j2").read_text(), trim_blocks=True)
UNTIL_END_OF_INPUT = 'printf %s "$1" >/tmp/$$.cfg; haproxy -db -q -f /tmp/$$.cfg & read -r _; kill $!'


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        request = Request(self.command, self.path.partition("?")[0], self.headers.get("Cookie", ""))
        self.server.seen.append((self.headers.get("User-Agent", ""), self.path, request))
        answer = self.server.release(request)
        self.send_response(answer.status)
        for name, value in {
            "Content-Type": answer.media,
            "Location": answer.location,
            "Set-Cookie": answer.cookie,
        }.items():
            if value:
                self.send_header(name, value)
        self.send_header("Content-Length", len(answer.body))
        self.end_headers()
        self.wfile.write(answer.body.encode())

    do_POST = do_GET

    def log_message(self, *_words):
        pass


def configuration(port, admin_port, app_port, assets=False):
    entry = {"image": "shop", "hosts": "app", "port": app_port, "health": "/up", "routes": ["/"], "assets": assets}
    settings, problems = spec.parse("shop", entry)
    assert not problems
    text = TEMPLATE.render({"__app_settings": {**settings, "services": ["app"]}, "platform_domain": DOMAIN})
    text = re.sub(r"bind :8443 .*", f"bind 127.0.0.1:{port}", text.replace("app.invalid", "127.0.0.1"))
    text = re.sub(r"resolvers engine resolve-prefer .*? check", "check", text)
    options = ["nbthread 1", "maxconn 100", "max-spread-checks 5ms", "lua-load /proxy.lua"]
    return "\n ".join(["global", *options, f"stats socket ipv4@127.0.0.1:{admin_port} level admin"]) + f"\n{text}\n"


class Proxied:
    """``seen`` has the agent, the path with its query, and the request of all that the application has answered."""

    def __init__(self, port, admin_port, seen):
        self.port, self.admin_port, self.seen = port, admin_port, seen
        self.place = https.Place("127.0.0.1", port, "", DOMAIN, secure=False)
        self.ask = asking.at(self.place, None, 30)
        self.connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)

    def visit(self, request, agent="Firefox", **headers):
        headers = {
            "Host": DOMAIN,
            "User-Agent": agent,
            **({"Cookie": request.cookie} if request.cookie else {}),
            **headers,
        }
        self.connection.request(request.method, request.path, headers=headers)
        with self.connection.getresponse() as answer:
            answer.read()
            return answer.status

    def tables(self):
        with socket.create_connection(("127.0.0.1", self.admin_port), 30) as stream:
            stream.sendall(f"{tables.PAGES_AND_VISITS}\n".encode())
            return stream.makefile().read()

    def state(self):
        return app.proxy_of(https.Client(self.place, None, 30).get(app.READY, keep=False))


@contextlib.contextmanager
def container(*more):
    """Yields the id of a container with HAProxy, in which all proxies run."""
    options = ["--detach", "--init", "--network=host", f"--volume={PROXY / 'proxy.lua'}:/proxy.lua:ro"]
    made = edge_servers.docker("run", *options, *more, "--entrypoint=sleep", edge_servers.IMAGE, "3600").split()[-1]
    try:
        yield made
    finally:
        edge_servers.docker("rm", "--force", made)


@contextlib.contextmanager
def running(proxies, release, assets=False):
    """Starts a release, and its proxy in the container ``proxies``."""
    port, admin_port = ports.free_ports(2)
    with contextlib.ExitStack() as stack:
        server = stack.enter_context(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        server.release, server.seen = release, []
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        stack.callback(server.shutdown)
        text = configuration(port, admin_port, server.server_port, assets)
        words = ["docker", "exec", "--interactive", proxies, "sh", "-c", UNTIL_END_OF_INPUT, "sh", text]
        stack.enter_context(subprocess.Popen(words, stdin=subprocess.PIPE))
        proxied = Proxied(port, admin_port, server.seen)
        stack.callback(proxied.connection.close)
        assert not times.still_missing(lambda: "" if proxied.state().serves else "a proxy that is ready", 20, 0.02)
        yield proxied
