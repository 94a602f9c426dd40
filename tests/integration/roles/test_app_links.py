# SPDX-License-Identifier: GPL-3.0-or-later
"""Two real HAProxies, with the configurations of a caller and of the application that it uses."""

import contextlib
import http.client
import http.server
import re
import socket
import socketserver
import ssl
import threading
import types
from concurrent.futures import ThreadPoolExecutor

import edge_servers
import jinja2
import ports
import pytest
from applications import BASE, catalog_with
from authority import Authority
from edge_servers import docker, wait_for
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import links, services, spec

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]
PROXY = REPOSITORY / "roles/app/templates/release/config/proxy"
# The application and the caller's proxy have the same ports, each on an address of its own.
APPLICATION, CALLER = "127.0.0.2", "127.0.0.3"


class Echo(socketserver.BaseRequestHandler):
    """It speaks first, as MariaDB does."""

    def handle(self):
        self.request.sendall(b"hello")
        while block := self.request.recv(65536):
            self.request.sendall(block)


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.paths.add(self.path)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"%d" % self.server.server_address[1])


def rendered(name, entry, providers, admin):
    app = spec.parse(name, BASE | entry)[0]
    fields = {"port": 0, "addresses": {"a1": "127.0.0.1"}}
    ways = [services.way_through(providers[used]["offers"], fields) for used in app["uses"]]
    settings = {**app, "services": ["app"], "proxied": ways, "links": links.links_of(app, providers), "assets": False}
    variables = {"__app_settings": settings, "platform_max_header_kib": 32, "platform_domain": "example.org"}
    source = (PROXY / "proxy.cfg.j2").read_text() + (PROXY / "inbound.cfg.j2").read_text()
    text = jinja2.Template(source, trim_blocks=True).render(variables)
    text = re.sub(r"resolvers engine resolve-prefer .*? check", "check", text).replace("app.invalid", APPLICATION)
    text = text.replace(":8443", f"127.0.0.1:{app['slots']['a']}").replace("bind :", f"bind {CALLER}:")
    text = text.replace("127.0.0.1:8405", f"abns@live-{admin}").replace("abns@inbound", f"abns@inbound-{admin}")
    return text.replace(":8406", f":{admin}") + "\n"


def get(port, host="db"):
    with contextlib.closing(http.client.HTTPConnection(CALLER, port, timeout=30)) as client:
        client.request("GET", "/", headers={"Host": host})
        return int(client.getresponse().read())


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    folder = tmp_path_factory.mktemp("links")
    folder.chmod(0o755)
    leaf = Authority(folder).leaf("a1")
    (folder / "proxy.pem").write_text(leaf.certificate.read_text() + leaf.key.read_text())
    names = ("tcp", "page", "health", "admin", "other_admin", "slot")
    at = types.SimpleNamespace(**dict(zip(names, ports.free_ports(len(names)), strict=True)), paths={})
    db = {"port": at.page, "ports": [at.tcp], "health": "/up", "health_port": at.health, "host_port": at.slot}
    db.update(stateful=True, routes=["/", {"host": "console.example.org", "port": at.health}])
    apps = {"db": db, "caller": {"uses": ["db"]}}
    providers = services.providers_of(catalog_with(apps)[0])
    options = [f"--volume={folder}:{path}:ro" for path in ("/.platform", "/live/tls/private")]
    options += [f"--volume={PROXY}:/etc/platform:ro", "--network=host", "--entrypoint=haproxy"]
    options += ["--env=PLATFORM_TOKEN_1=aa", "--env=PLATFORM_TOKEN_2=bb", "--env=DB_PASSWORD=aa"]
    with contextlib.ExitStack() as stack:
        for port, handler in ((at.tcp, Echo), (at.page, Page), (at.health, Page)):
            server = stack.enter_context(http.server.ThreadingHTTPServer((APPLICATION, port), handler))
            server.paths = at.paths[port] = set()
            threading.Thread(target=server.serve_forever, daemon=True).start()
            stack.callback(server.shutdown)
        for name, admin in (("db", at.admin), ("caller", at.other_admin)):
            (folder / f"{name}.cfg").write_text(rendered(name, apps[name], providers, admin))
            words = [*options, edge_servers.IMAGE, "-f", f"/.platform/{name}.cfg"]
            docker("run", "--rm", *words, "-c")
            stack.callback(docker, "rm", "--force", docker("run", "--detach", *words, "-db").split()[-1])
        wait_for("the application answers", lambda: get(at.page))
        yield at


def tell(port, command):
    with socket.create_connection(("127.0.0.1", port), 20) as stream:
        stream.sendall(f"{command}\n".encode())
        return stream.makefile().read()


@pytest.mark.parametrize("size", [0, 1, 3_000_000])
def test_all_bytes_pass_whoever_speaks_first(pair, size):
    for _connection in range(20):
        with socket.create_connection((CALLER, pair.tcp), 20) as stream, ThreadPoolExecutor() as pool:
            pool.submit(stream.sendall, b"x" * size)
            assert stream.makefile("rb").read(5 + size) == b"hello" + b"x" * size


def test_a_client_that_closes_its_half_at_once_gets_the_answer(pair):
    with socket.create_connection((CALLER, pair.tcp), 20) as stream:
        stream.sendall(b"x")
        stream.shutdown(socket.SHUT_WR)
        assert stream.makefile("rb").read() == b"hellox"


@pytest.mark.parametrize(
    ("protocol", "line", "is_admitted"),
    [
        ("link", "{tcp} aa\n", True),
        ("link", "{tcp} bb\n", True),
        ("link", "{tcp} cc\n", False),
        ("link", "{tcp} \n", False),
        ("link", "{page} aa\nGET / HTTP/1.0\r\n\r\n", False),
        ("tcp-{tcp}", "{tcp} aa\n", False),
    ],
)
def test_only_a_token_opens_a_port_of_the_list(pair, protocol, line, is_admitted):
    context, answer = ssl._create_unverified_context(), b""
    context.set_alpn_protocols([protocol.format(**vars(pair))])
    with context.wrap_socket(socket.create_connection(("127.0.0.1", pair.slot), 20)) as stream:
        stream.sendall(line.format(**vars(pair)).encode())
        with contextlib.suppress(ConnectionError):
            answer = stream.recv(99)
    assert (answer == b"hello", b" 200 " in answer) == (is_admitted, False)


def test_the_health_check_and_a_route_have_another_port(pair):
    assert (get(pair.page), get(pair.page, "Console.example.org:443")) == (pair.page, pair.health)
    assert "/up" in pair.paths[pair.health] - pair.paths[pair.page]


def test_new_connections_wait_while_a_stateful_member_is_drained(pair):
    tell(pair.admin, "set table drained key 1 data.gpc0 1")
    wait_for("the drain", lambda: re.search("link-db,BACKEND.*DOWN", tell(pair.other_admin, "show stat")))
    with socket.create_connection((CALLER, pair.tcp), 1) as stream:
        with pytest.raises(TimeoutError):
            stream.recv(5)
        tell(pair.admin, "clear table drained")
        stream.settimeout(20)
        assert stream.recv(5) == b"hello"
