# SPDX-License-Identifier: GPL-3.0-or-later
"""Prometheus hosts on loopback: the roles' own files below a directory, and the servers started by the command lines of the roles' own units."""

from __future__ import annotations

import contextlib
import http.server
import json
import pathlib
import re
import shlex
import shutil
import ssl
import subprocess
import threading
import time
import typing as t
import urllib.parse

import pytest
from authority import Authority, Leaf
from ports import free_ports
from templates import REPOSITORY, evaluate, inventory

from ansible_collections.novacorrente.platform.plugins.module_utils._base import web

PASSWORD = "password-of-prometheus"
DOMAIN = "platform.test"
PORTS = (443, 2514, 8404, 9090, 9093, 9094, 9110, 9115)
# Metrics that test_collector.py expects from the real redis_exporter.
RELEASED_OF_REDIS = """
uptime_in_seconds connected_clients blocked_clients memory_used_bytes memory_max_bytes commands_processed_total keys
rejected_connections_total keyspace_hits_total keyspace_misses_total evicted_keys_total connected_slaves
"""
T = t.TypeVar("T")


def needs(*programs: str) -> pytest.MarkDecorator:
    missing = [program for program in programs if not shutil.which(program)]
    return pytest.mark.skipif(bool(missing), reason=f"needs {', '.join(missing)}")


def until(condition: t.Callable[[], T], seconds: float = 90) -> T:
    """The condition's first true value. A server that does not answer yet is no error."""
    deadline, last = time.monotonic() + seconds, t.cast(object, None)
    while time.monotonic() < deadline:
        try:
            if value := condition():
                return value
            last = value
        except web.FAILURES as error:
            last = error
        time.sleep(0.2)
    raise AssertionError(f"not within {seconds} s; last: {last!r}")


class Request(t.NamedTuple):
    path: str
    headers: dict[str, str]
    body: t.Any


@contextlib.contextmanager
def answering(port: int, answer: t.Callable[[Request], tuple[int, str]], leaf: Leaf | None = None, address: str = "127.0.0.1") -> t.Iterator[None]:
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            sent = self.rfile.read(int(self.headers.get("Content-Length") or 0))
            status, text = answer(Request(self.path, dict(self.headers), json.loads(sent) if sent else None))
            self.send_response(status)
            self.send_header("Content-Type", "text/plain; version=0.0.4")
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

        do_POST = do_GET

        def log_message(self, *_words: t.Any, **_more: t.Any) -> None:
            """Quiet."""

    with http.server.ThreadingHTTPServer((address, port), Handler) as server:
        if leaf:
            server.socket = leaf.server_context().wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


class Site(contextlib.ExitStack[t.Any]):
    """An inventory whose hosts are 127.0.0.1, 127.0.0.2 and so on, with free ports in place of the usual ones. Its processes end with it."""

    def __init__(self, home: pathlib.Path, groups: t.Mapping[str, t.Sequence[str]], **variables: t.Any) -> None:
        super().__init__()
        self.home, self.authority = home, Authority(home)
        self.ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
        hosts = dict.fromkeys(host for members in groups.values() for host in members)
        self.addresses = {host: f"127.0.0.{number}" for number, host in enumerate(hosts, 1)}
        shared = {
            "platform_name": "test",
            "platform_domain": DOMAIN,
            "platform_vip": "127.0.0.1",
            "prometheus_uptime_address": "127.0.0.1:443",
            "prometheus_password": PASSWORD,
            "platform_pki_dir": str(home),
            **variables,
        }
        children = {name: {"hosts": {host: {"ansible_host": self.addresses[host]} for host in members}} for name, members in groups.items()}
        (home / "hosts.json").write_text(json.dumps({"all": {"children": children, "vars": shared}}), encoding="utf-8")
        self.inventory = inventory(home / "hosts.json")

    def path(self, host: str, path: str) -> pathlib.Path:
        return self.home / host / path.lstrip("/")

    def value(self, role: str, text: str, host: str, **changes: t.Any) -> t.Any:
        groups, hostvars = self.inventory
        return evaluate(role, text, ({**groups, role: [host]}, hostvars), role_path=str(REPOSITORY / "roles" / role), **changes)

    def install(self, host: str, role: str, *trees: str, tier: str = "", replace: t.Mapping[str, str] | None = None) -> None:
        """`replace` has regular expressions, such as for waits that a test cannot afford."""
        leaf = self.authority.leaf(f"{host}-{tier or role}", f"{tier or role}.{DOMAIN}", self.addresses[host])
        issued = {"platform_leaf_certificate": leaf.certificate.read_text(), "platform_leaf_key": leaf.key.read_text()}
        for folder in (REPOSITORY / "roles" / role / "templates" / tree for tree in trees):
            for source in (path for path in folder.rglob("*") if path.is_file()):
                text = source.read_text(encoding="utf-8")
                text = str(self.value(role, text, host, **issued) or "") if source.suffix == ".j2" else text
                if source.suffixes[0] not in (".crt", ".key", ".pem") if source.suffixes else False:
                    text = re.sub(r"(?<![\w/])/(etc|var|run)/(?=prometheus|platform|lib/|log/)", lambda found: f"{self.home / host}{found[0]}", text)
                    text = re.sub(
                        rf"(?:(?<=\d:)|(?<=port=\")|(?<=\"port\": ))({'|'.join(map(str, PORTS))})\b", lambda found: str(self.ports[int(found[0])]), text
                    )
                    for pattern, new in (replace or {}).items():
                        text = re.sub(pattern, new, text)
                if text.strip():
                    target = self.path(host, str(source.relative_to(folder)).removesuffix(".j2"))
                    target.parent.mkdir(parents=True, exist_ok=True)
                    target.write_text(text, encoding="utf-8")

    def run(self, name: str, command: t.Sequence[str]) -> subprocess.Popen[bytes]:
        with (self.home / f"{name}.log").open("ab") as log:
            process = self.enter_context(subprocess.Popen(command, stdout=log, stderr=log))
        self.callback(process.kill)
        return process

    def start(self, host: str, unit: str, *more: str) -> subprocess.Popen[bytes]:
        path = self.path(host, f"etc/systemd/system/{unit}.service")
        text = (path if path.exists() else path.with_suffix(".service.d") / "60-platform.conf").read_text(encoding="utf-8")
        program, *words = shlex.split(re.findall(r"(?m)^ExecStart=(.+)", text.replace("\\\n", " "))[-1])
        return self.run(f"{host}-{unit}", [pathlib.Path(program).name, *words, *more])

    def url(self, host: str, port: int) -> str:
        return f"https://{self.addresses[host]}:{self.ports[port]}"

    def ask(self, host: str, port: int, path: str, body: t.Any = None) -> str:
        headers = {**web.basic("platform", PASSWORD), "Content-Type": "application/json"}
        context = ssl.create_default_context(cafile=self.authority.file)
        return web.fetch(self.addresses[host], self.ports[port], path, context, headers, None if body is None else json.dumps(body).encode(), timeout=30)

    def query(self, host: str, query: str) -> list[dict[str, t.Any]]:
        return list(json.loads(self.ask(host, 9090, "/api/v1/query?" + urllib.parse.urlencode({"query": query})))["data"]["result"])
