#!/usr/bin/env python
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the processor time that each server on the path of a request takes, on loopback. Prints Markdown.

    tests/benchmarks/bench_path.py [--seconds N] [--trials N]

The floor is one HAProxy with TLS before the same application. This needs wrk, the image of go-httpbin that the
end-to-end tests build, and EDGE_IMAGE as in tests/standins/edge_servers.py.
"""

from __future__ import annotations

import argparse
import contextlib
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import typing as t

import jinja2
from ansible.plugins.loader import init_plugin_loader

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/standins"), str(ROOT / "cli")]
init_plugin_loader([str(ROOT / ".ansible/collections")])
import ports  # noqa: E402
from applications import BASE  # noqa: E402
from authority import Authority  # noqa: E402
from edge_servers import DOMAIN, IMAGE, Edge, docker, wait_for  # noqa: E402

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec  # noqa: E402

APPLICATION = "novacorrente-lab/e2e-go-httpbin:2.18.3"
PROXY = ROOT / "roles/app/templates/release/config/proxy"
# The group api has one host.
WEB = {"port": 8080, "routes": ["/"], "hosts": "api"}
SETTINGS = {
    "apps": {"web": WEB},
    "platform_security_profile": "standard",
    "edge_unlimited_networks": ["127.0.0.0/8"],
    "edge_threads": 2,
}
SERVERS = ("nginx", "HAProxy", "proxy", "application")
PLAIN_PROXY = """
defaults
    mode http
    timeout connect 2s
    timeout client 30s
    timeout server 30s
listen plain
    bind 127.0.0.1:{port} ssl crt /live/tls/private/proxy.pem
    server app 127.0.0.1:{application}
"""
BROWSER = (
    "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36",
    "Accept: text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8",
    "Accept-Encoding: gzip, deflate, br, zstd",
    "Accept-Language: pt-BR,pt;q=0.9,en;q=0.8",
    "Cookie: session=5f2b8c1e9d7a4c3b8e6f0a1d2c3b4a59; theme=dark",
    f"Referer: https://{DOMAIN}/",
    "Sec-Fetch-Dest: document",
    "Sec-Fetch-Mode: navigate",
    "Sec-Fetch-Site: same-origin",
)
POST = """
wrk.method = "POST"
wrk.body = '{"title": "Rain in March", "tags": ["weather"]}'
wrk.headers["Content-Type"] = "application/json"
"""


class Load(t.NamedTuple):
    path: str
    headers: tuple[str, ...] = ()
    script: str = ""


LOADS = {
    "a bare GET": Load("/get"),
    "a browser's GET": Load("/get?page=2&q=rain+in+march", BROWSER),
    "a program's POST": Load("/post", ("User-Agent: curl/8.14.1", "Accept: */*"), POST),
    "a browser's POST": Load("/post", BROWSER, POST),
}


class Route(t.NamedTuple):
    """Where the load goes, and the containers of the servers behind that port."""

    port: int
    containers: dict[str, str]


@contextlib.contextmanager
def container(*words: str) -> t.Iterator[str]:
    name = docker("run", "--detach", "--pull=never", "--network=host", *words).split()[-1]
    try:
        yield name
    finally:
        docker("rm", "--force", name)


def member_proxy(port: int, application: int) -> str:
    """The configuration of the proxy beside a member, with addresses on loopback."""
    app = {**spec.parse("web", BASE | WEB | {"port": application})[0], "services": ["app"], "proxied": []}
    source = "".join((PROXY / name).read_text(encoding="utf-8") for name in ("proxy.cfg.j2", "inbound.cfg.j2"))
    variables = {"__app_settings": app, "platform_max_header_kib": 32, "platform_domain": DOMAIN}
    text = jinja2.Template(source, trim_blocks=True).render(variables).replace("app.invalid", "127.0.0.1")
    text = re.sub(r"resolvers engine resolve-prefer .*? check", "check", text).replace(":8443", f"127.0.0.1:{port}")
    return re.sub(r":840[56]\b", lambda _match: f":{ports.free_ports(1)[0]}", text) + "\n"


def haproxy(folder: pathlib.Path, name: str, configuration: str) -> t.ContextManager[str]:
    (folder / name).write_text(configuration, encoding="utf-8")
    options = [f"--volume={folder}:/live/tls/private:ro", f"--volume={PROXY}:/etc/platform:ro"]
    return container(*options, "--env=PLATFORM_IMAGE=none", IMAGE, "haproxy", "-db", "-f", f"/live/tls/private/{name}")


@contextlib.contextmanager
def routes(folder: pathlib.Path) -> t.Iterator[dict[str, Route]]:
    authority = Authority(folder)
    leaf = authority.leaf("a1")
    (folder / "proxy.pem").write_text(leaf.certificate.read_text() + leaf.key.read_text(), encoding="utf-8")
    application, proxy, plain = ports.free_ports(3)
    with contextlib.ExitStack() as stack:
        start = stack.enter_context
        behind = {"application": start(container(APPLICATION, "-host=127.0.0.1", f"-port={application}"))}
        floor = start(haproxy(folder, "plain.cfg", PLAIN_PROXY.format(port=plain, application=application)))
        found = {"floor": Route(plain, {"HAProxy": floor, **behind})}
        behind["proxy"] = start(haproxy(folder, "proxy.cfg", member_proxy(proxy, application)))
        for name, mode in (("without the WAF", "off"), ("with the WAF", "standard")):
            edge = start(Edge(folder / mode, authority, proxy, **SETTINGS, edge_waf_mode=mode))
            wait_for("the application answers", lambda edge=edge: edge.ask("/get").status == 200)
            own = {"nginx": edge.container("nginx"), "HAProxy": edge.container("haproxy")}
            found[name] = Route(edge.ports[8443], own | behind)
        yield found


def nanoseconds(name: str) -> int:
    """The processor time of all threads in a container."""
    processes = docker("top", name, "-o", "pid").split()[1:]
    files = [file for process in processes for file in pathlib.Path("/proc", process).glob("task/*/schedstat")]
    return sum(int(file.read_text(encoding="ascii").split()[0]) for file in files)


def measure(route: Route, load: Load, seconds: int) -> dict[str, float]:
    """Microseconds for each request, by server."""
    words = ["wrk", "--threads=1", "--connections=16", f"--duration={seconds}s", "--timeout=30s"]
    words += [f"--header={header}" for header in (f"Host: {DOMAIN}", *load.headers)]
    before = {server: nanoseconds(name) for server, name in route.containers.items()}
    url = f"https://127.0.0.1:{route.port}{load.path}"
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as script:
        print(load.script, file=script, flush=True)
        shown = subprocess.check_output([*words, f"--script={script.name}", url], text=True)
    assert "Non-2xx" not in shown and "Socket errors" not in shown, shown
    requests = int(re.findall(r"(\d+) requests in", shown)[0])
    return {server: (nanoseconds(name) - before[server]) / requests / 1000 for server, name in route.containers.items()}


def report(found: t.Mapping[str, Route], seconds: int, trials: int) -> None:
    print(f"| µs a request, median of {trials} | {' | '.join(SERVERS)} | all | ratio to the floor |")
    print("|---|" + "--:|" * (len(SERVERS) + 2))
    for title, load in LOADS.items():
        rounds = [{name: measure(route, load, seconds) for name, route in found.items()} for _trial in range(trials)]
        for name in found:
            parts = [statistics.median(each[name].get(server, 0) for each in rounds) for server in SERVERS]
            ratio = statistics.median(sum(each[name].values()) / sum(each["floor"].values()) for each in rounds)
            cells = " | ".join(f"{part:.0f}" if part else "" for part in (*parts, sum(parts)))
            print(f"| {title}, {name} | {cells} | {ratio:.2f} |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=2)
    parser.add_argument("--trials", type=int, default=3)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder, routes(pathlib.Path(folder)) as found:
        report(found, given.seconds, given.trials)


if __name__ == "__main__":
    main()
