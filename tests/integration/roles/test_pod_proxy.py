# SPDX-License-Identifier: GPL-3.0-or-later
"""Whom a real HAProxy, with the configuration of a pod's proxy, admits while the edge's certificate changes."""

import contextlib
import http.client
import socket
import ssl

import edge_servers
import jinja2
import ports
import pytest
from authority import Authority
from edge_servers import docker, wait_for
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import client_certificate

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not edge_servers.IMAGE, reason="needs EDGE_IMAGE")]

PROXY = REPOSITORY / "roles/app/templates/release/config/proxy"


@pytest.fixture(scope="module")
def pod(tmp_path_factory):
    folder, (port, app_port) = tmp_path_factory.mktemp("pod"), ports.free_ports(2)
    folder.chmod(0o755)
    authority = Authority(folder)
    leaf = authority.leaf("pod")
    app = {"kind": "web", "port": app_port, "services": ["app"], "timeout_seconds": 30, "tcp_ports": {}, "kubernetes": True}
    inbound = jinja2.Template((PROXY / "inbound.cfg.j2").read_text(), trim_blocks=True).render({"__app_settings": app})
    application = f"frontend application\n bind 127.0.0.1:{app_port}\n http-request return status 200\n"
    (folder / "proxy.cfg").write_text(f"global\n lua-load /proxy.lua\n{inbound.replace(':8443', f'127.0.0.1:{port}')}\n{application}")
    (folder / "proxy.pem").write_text(leaf.certificate.read_text() + leaf.key.read_text())
    (folder / "edge.crt").write_text(client_certificate.public("old", "edge") + client_certificate.public("new", "edge"))
    options = [f"--volume={folder}:/live/tls/private:ro", f"--volume={PROXY / 'proxy.lua'}:/proxy.lua:ro", "--env=PLATFORM_ADMITS=edge"]
    made = docker("run", "--detach", "--network=host", *options, "--entrypoint=haproxy", edge_servers.IMAGE, "-db", "-f", "/live/tls/private/proxy.cfg")
    try:
        wait_for("the proxy listens", lambda: socket.create_connection(("127.0.0.1", port)).close() is None, 200)
        yield authority, port
    finally:
        docker("rm", "--force", made.split()[-1])


@pytest.mark.parametrize(("seed", "expected"), [("old", [200, 200]), ("new", [200, 200]), ("", [403, 403]), ("other", [])])
def test_a_new_and_a_resumed_session(pod, tmp_path, seed, expected):
    context, session, statuses = ssl.create_default_context(cafile=pod[0].file), None, []
    if seed:
        (tmp_path / "client.pem").write_text(client_certificate.with_key(seed, "edge"))
        context.load_cert_chain(tmp_path / "client.pem")
    for resumed in (False, True):
        plain = socket.create_connection(("127.0.0.1", pod[1]), 20)
        with contextlib.suppress(ssl.SSLError, ConnectionError), context.wrap_socket(plain, server_hostname="pod", session=session) as stream:
            stream.sendall(b"GET / HTTP/1.1\r\nHost: pod\r\n\r\n")
            with http.client.HTTPResponse(stream) as answer:
                answer.begin()
                statuses.append(answer.status)
            assert stream.session_reused == resumed
            session = stream.session
    assert statuses == expected
