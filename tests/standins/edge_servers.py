# SPDX-License-Identifier: GPL-3.0-or-later
"""A member of the edge on loopback: the role's own files, run by real nginx, ModSecurity and HAProxy in containers. Only ports and paths are replaced.

EDGE_IMAGE names an image that has them all: images/nginx, and Debian's package haproxy.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import re
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import time
import typing as t
import uuid

import ports
import yaml
from applications import catalog_with
from authority import Authority
from templates import REPOSITORY, evaluate, inventory

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.release_files import SWITCH_MODES, SWITCHES
from inventories import LOCKED

IMAGE = os.environ.get("EDGE_IMAGE", "")
PREFIX = "edge-test"
OPTIONS = ["--network=host"]
DOMAIN = "example.org"
RELEASE = REPOSITORY / "roles/edge/templates/release"
TOKENS = "live/private/maintenance.map"
PORTS = (8080, 8081, 8404, 8405, 8443, 8480, 8843, 8880)
APPS = {
    "shop": {"port": 80, "routes": ["/shop"]},
    "blog": {"port": 80, "routes": ["/blog"]},
    "wiki": {"port": 80, "routes": ["/wiki"]},
    "files": {"port": 80, "routes": ["/files"], "max_body_mib": 200},
}


def docker(*words: str) -> str:
    done = subprocess.run(["docker", *words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace", timeout=600, check=False)
    assert done.returncode == 0, done.stdout
    return done.stdout


def wait_for(what: str, condition: t.Callable[[], object], polls: int = 600) -> None:
    for _poll in range(polls):
        with contextlib.suppress(OSError, http.client.HTTPException):
            if condition():
                return
        time.sleep(0.1)
    raise AssertionError(f"{what}: it did not happen")


class Echo(http.server.BaseHTTPRequestHandler):
    """Stands in for every application: says what it got. After an upgrade it sends one line back."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self) -> None:
        digest, left = hashlib.sha256(), int(self.headers.get("Content-Length") or 0)
        while left and (part := self.rfile.read(min(left, 1 << 20))):
            digest.update(part)
            left -= len(part)
        while self.headers.get("Transfer-Encoding") and (size := int(self.rfile.readline(), 16)) + 2:
            digest.update(self.rfile.read(size + 2)[:size])
            if not size:
                break
        if self.headers.get("Upgrade"):
            accept = base64.b64encode(hashlib.sha1(f"{self.headers['Sec-WebSocket-Key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11".encode()).digest())
            self.wfile.write(b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: " + accept + b"\r\n\r\n")
            self.wfile.write(self.rfile.readline())
            self.close_connection = True
            return
        body = json.dumps({"method": self.command, "path": self.path, "sha256": digest.hexdigest(), "headers": {k.lower(): v for k, v in self.headers.items()}})
        padding = int(self.headers.get("X-Padding-MiB", 0))
        self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body) + (padding << 20)}\r\n\r\n{body}".encode())
        for _mib in range(padding):
            self.wfile.write(b" " * (1 << 20))

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = do_PROPFIND = do_MKCOL = do_MOVE = do_LOCK = do_REPORT = answer


class Backend(http.server.ThreadingHTTPServer):
    context: ssl.SSLContext
    request_queue_size = 128

    def finish_request(self, request: t.Any, client_address: t.Any) -> None:
        # Health checks end with a reset.
        with contextlib.suppress(OSError), self.context.wrap_socket(request, server_side=True) as secured:
            super().finish_request(secured, client_address)


@contextlib.contextmanager
def application(authority: Authority) -> t.Iterator[int]:
    with Backend(("127.0.0.1", ports.free_ports(1)[0]), Echo) as server:
        server.context = authority.leaf("a1", "a2").server_context()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield int(server.server_address[1])
        server.shutdown()


def release_files(apps: t.Mapping[str, t.Any] = APPS, **variables: t.Any) -> dict[str, str]:
    """The release for the example's API and APPS, by path."""
    catalog, problems = catalog_with(apps, without=("mongodb", "neo4j"))
    assert not problems, problems
    del catalog["minio"], catalog["redis"]
    given = {
        "__platform_catalog": catalog,
        # This catalog lacks the preset frontend, so the edge would serve the files of that image.
        "platform_images": {name: image for name, image in LOCKED.items() if name != "frontend"},
        "groups": inventory()[0],
        "hostvars": inventory()[1] | {host: {"platform_address": "127.0.0.1"} for host in ("a1", "a2")},
        "edge_api_members": {"a1": "127.0.0.1"},
        "edge_s3_members": {},
        "platform_address": "127.0.0.1",
        "platform_domain": DOMAIN,
        "platform_operations_networks": [],
        "edge_trusted_proxies": [],
        "edge_threads": 1,
        **variables,
    }
    paths = [path for path in sorted(RELEASE.rglob("*")) if path.is_file() and not re.search("keepalived|secrets|reload", str(path.relative_to(RELEASE)))]
    texts = {str(path.relative_to(RELEASE)): path.read_text(encoding="utf-8") for path in paths}
    for name in (TOKENS, "live/acme-challenge.conf"):
        texts[f"{name}.j2"] = (RELEASE.parent / f"{name}.j2").read_text(encoding="utf-8")
    files = {name.removesuffix(".j2"): (evaluate("edge", text, **given) or "") if name.endswith(".j2") else text for name, text in texts.items()}
    extra = {name.removeprefix("release/"): text for name, text in evaluate("edge", "{{ __edge_files }}", **given).items()}
    return {**{name: text for name, text in files.items() if text.strip()}, **extra}


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self) -> t.Any:
        return json.loads(self.body)


class Edge:
    """Its containers are those of the release's Compose file, but for keepalived."""

    def __init__(self, home: pathlib.Path, authority: Authority, backend: int, **variables: t.Any) -> None:
        self.home, self.name = home, f"{PREFIX}-{uuid.uuid4().hex[:8]}"
        self.ports = dict(zip(PORTS, ports.free_ports(len(PORTS)), strict=True))
        self.context = ssl.create_default_context(cafile=authority.file)
        self.release = home / "releases/one"
        files, leaf = release_files(**variables), authority.leaf(DOMAIN)
        self.services = {name: service for name, service in yaml.safe_load(files["compose.yml"])["services"].items() if name != "keepalived"}
        pair = leaf.certificate.read_text() + leaf.key.read_text()
        live = {"ca.crt": authority.file.read_text(), "tls.crt": pair, "private/tls.key": pair, "private/haproxy.pem": pair}
        moved = {name: self.on_loopback(text, backend) for name, text in files.items() if "/crs/" not in name}
        for name, text in {**moved, ".env": "RELEASE_ID=one", **{f"../../live/tls/{name}": text for name, text in live.items()}}.items():
            (self.release / name).parent.mkdir(parents=True, exist_ok=True)
            (self.release / name).write_text(text, encoding="utf-8", errors="surrogateescape")
        self.backend = backend
        self.load(files)
        for name in ("api", "haproxy"):
            (home / "run" / name).mkdir(parents=True)
            (home / "run" / name).chmod(0o777)

    def load(self, files: t.Mapping[str, str]) -> None:
        """Put the configuration where the module release does."""
        copy = self.home / "loaded" / uuid.uuid4().hex
        for name, text in files.items():
            path = self.home / name if name.startswith("live/") else copy / name.removeprefix("config/")
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text if "/crs/" in name else self.on_loopback(text, self.backend), encoding="utf-8", errors="surrogateescape")
            if name.startswith(SWITCHES):
                path.chmod(int(SWITCH_MODES[text.encode()], 8))
        (copy.parent / "next").symlink_to(copy.name)
        (copy.parent / "next").rename(copy.parent / "config")

    def reload(self, **variables: t.Any) -> None:
        """Change to other variables, by the role's own script."""
        before = (self.home / "loaded/config").resolve()
        self.load(release_files(**variables))
        script = [sys.executable, str(RELEASE / "config/scripts/reload.py"), self.container("haproxy"), self.container("nginx")]
        subprocess.run(script, cwd=self.release, check=True, timeout=300)
        shutil.rmtree(before)

    def on_loopback(self, text: str, backend: int) -> str:
        text = re.sub(r"127\.0\.0\.1:[0-9]+ ssl verify", f"127.0.0.1:{backend} ssl verify", text)
        # The public port of an application.
        text = re.sub(r"bind :(4\d{4})\b", r"bind 127.0.0.1:\1", text)
        return re.sub(rf"(?:(?<=listen )|(?:127\.0\.0\.1)?:)({'|'.join(map(str, PORTS))})\b", lambda match: f"127.0.0.1:{self.ports[int(match[1])]}", text)

    def container(self, service: str) -> str:
        return f"{self.name}-{service}"

    def __enter__(self) -> Edge:
        with contextlib.ExitStack() as stack:
            for name, service in self.services.items():
                mounts = [re.sub(r"\$\{\w+:-(.*)\}", r"\1", volume).partition(":") for volume in service["volumes"]]
                volumes = [f"--volume={(self.release / source).resolve()}:{target}" for source, _colon, target in mounts]
                limits = [f"--user={service['user']}", f"--memory={service['mem_limit']}", f"--pids-limit={service['pids_limit']}", "--cap-drop=ALL"]
                limits += ["--read-only", *(f"--tmpfs={mount}" for mount in service.get("tmpfs", ())), f"--stop-signal={service['stop_signal']}"]
                made = docker("create", "--pull=never", f"--name={self.container(name)}", *OPTIONS, *limits, *volumes, IMAGE, *service["entrypoint"])
                stack.callback(docker, "rm", "--force", made.split()[-1])
            self.start()
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *_exception: object) -> None:
        self.stack.close()

    def start(self) -> None:
        docker("start", *map(self.container, self.services))
        try:
            wait_for("the edge answers", lambda: self.plain(8081, "/edge-live") == 200)
        except AssertionError:
            raise AssertionError("\n".join(map(self.log, self.services))) from None

    def log(self, service: str = "nginx") -> str:
        return docker("logs", self.container(service))

    def events(self, request: str) -> list[dict[str, t.Any]]:
        """The lines of nginx's log about a request. nginx buffers that of the access log."""
        wait_for("the request is logged", lambda: f'"request_id":"{request}","client"' in self.log(), 50)
        return [json.loads(line) for line in self.log().splitlines() if f'"request_id":"{request}"' in line]

    def plain(self, port: int, path: str) -> int:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.ports[port], timeout=30)) as connection:
            connection.request("GET", path)
            return connection.getresponse().status

    def connect(self, client: str = "127.0.0.1", port: int = 0) -> http.client.HTTPConnection:
        """``client`` is an address of the loopback."""
        connection = http.client.HTTPConnection(DOMAIN)
        stream = socket.create_connection(("127.0.0.1", port or self.ports[8443]), 300, (client, 0))
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.sock = self.context.wrap_socket(stream, server_hostname=DOMAIN)
        return connection

    def ask(self, path: str, method: str = "GET", body: t.Any = None, headers: t.Mapping[str, str] | None = None, **how: t.Any) -> Answer:
        with contextlib.closing(self.connect(**how)) as connection:
            connection.request(method, path, body, {"User-Agent": "test", "Accept": "*/*", **(headers or {})})
            answer = connection.getresponse()
            return Answer(answer.status, answer.headers, answer.read())

    def tell_haproxy(self, commands: str) -> None:
        with socket.socket(socket.AF_UNIX) as admin:
            admin.connect(str(self.home / "run/haproxy/admin.sock"))
            admin.sendall(f"{commands}\n".encode())
            while admin.recv(4096):
                pass

    def refused(self, backend: str) -> int:
        """How many requests HAProxy's metrics count for a backend `refused.*`."""
        metrics = self.ask("/metrics", port=self.ports[8404]).body.decode()
        (count,) = re.findall(rf'(?m)^haproxy_backend_http_requests_total{{proxy="refused.{backend}"}} (\d+)', metrics)
        return int(count)
