# SPDX-License-Identifier: GPL-3.0-or-later
"""The edge behind a proxy that ends TLS, with real nginx and HAProxy. The tests send that proxy's headers."""

import contextlib
import http.client
import socket

import pytest
from edge_servers import DOMAIN, Answer
from plays import write_files
from waf_samples import SAMPLES

from ansible_collections.novacorrente.platform.plugins.module_utils._base import public_names
from ansible_collections.novacorrente.platform.plugins.module_utils._host import public_certificates

pytestmark = pytest.mark.servers

PROXY, STRANGER, VISITOR = "127.0.3.1", "127.0.0.9", "192.0.2.7"
SETTINGS = {
    "edge_waf_mode": "block",
    "edge_limits": [{"application": "wiki", "rate": 1, "per": "minute", "burst": 0}],
    "__platform_cloudflare_networks": ["127.0.3.0/24"],
}


@pytest.fixture(scope="module", params=["127.0.3.0/24", "cloudflare"])
def edge(make_edge, request):
    """The setting comes by a reload, as on a platform that runs."""
    settings = {**SETTINGS, "edge_ipv6": request.param == "cloudflare"}
    running = make_edge(**settings)
    # That container would take this machine's ports 80 and 443.
    running.services.pop("ipv6", None)
    with running:
        assert by_http(running, "/shop", headers=naming(VISITOR), client=PROXY).status == 308
        running.reload(edge_trusted_proxies=[request.param], **settings)
        yield running


def naming(visitor, protocol="https"):
    """Cloudflare's headers, by its page "Cloudflare HTTP headers", for a visitor who claims another address."""
    return {"X-Forwarded-For": f"203.0.113.1,{visitor}", "CF-Connecting-IP": visitor, "X-Forwarded-Proto": protocol}


def by_http(edge, path, headers, client):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", edge.ports[8080], 60, (client, 0))) as connection:
        connection.request("GET", path, headers={"Host": DOMAIN, "User-Agent": "test", "Accept": "*/*", **headers})
        answer = connection.getresponse()
        return Answer(answer.status, answer.headers, answer.read())


def by_https(edge, path, headers, client):
    return edge.ask(path, headers=headers, client=client)


@pytest.mark.parametrize(
    ("ask", "client", "seen"),
    [(by_https, PROXY, VISITOR), (by_http, PROXY, VISITOR), (by_https, STRANGER, STRANGER)],
)
def test_only_the_proxy_names_the_client_for_the_application_and_the_log(edge, ask, client, seen):
    headers = ask(edge, "/shop", naming(VISITOR), client).json()["headers"]
    assert (headers["x-forwarded-for"], headers["x-forwarded-proto"]) == (seen, "https")
    assert edge.events(headers["x-request-id"])[0]["client"] == seen


@pytest.mark.parametrize(
    ("path", "headers", "client"),
    [
        ("/shop?a=1", naming(VISITOR, "http"), PROXY),
        ("/shop", naming(VISITOR, "https, http"), PROXY),
        ("/shop", {}, PROXY),
        ("/shop", naming(PROXY), STRANGER),
        ("/.well-known/acme-challenge/../../shop", {}, STRANGER),
    ],
)
def test_other_plain_requests_are_redirected(edge, path, headers, client):
    answer = by_http(edge, path, headers, client)
    assert (answer.status, answer.headers["Location"]) == (308, f"https://{DOMAIN}{path}")


def test_the_firewall_checks_plain_requests(edge):
    assert by_http(edge, f"/shop?{SAMPLES['sql'].query}", naming(VISITOR), PROXY).status == 403


@pytest.mark.parametrize(
    ("first", "same", "other"),
    [
        ("192.0.2.1", "192.0.2.1", "192.0.2.2"),
        ("2001:db8::1", "2001:db8::2", "2001:db8:0:1::1"),
        ("::ffff:192.0.2.3", "::ffff:192.0.2.3", "::ffff:192.0.2.4"),
    ],
)
def test_each_visitor_has_a_limit(edge, first, same, other):
    assert [by_http(edge, "/wiki", naming(each), PROXY).status for each in (first, same, other)] == [200, 429, 200]


@pytest.mark.parametrize(("ask", "client"), [(by_https, PROXY), (by_http, PROXY), (by_http, STRANGER)])
def test_challenges_are_answered_on_both_ports(edge, ask, client):
    write_files(edge.home, {"live/acme/.well-known/acme-challenge/a--b": "proof"})
    assert ask(edge, "/.well-known/acme-challenge/a--b", naming(VISITOR), client).body == b"proof"


def test_a_host_finds_its_own_challenge_and_no_other(edge, monkeypatch, tmp_path):
    monkeypatch.setattr(public_names, "PORTS", {"http": edge.ports[8080], "https": edge.ports[8443]})
    settings = public_certificates.Settings("", "", [], [], [], 30)
    here, elsewhere = (public_certificates.PublicCertificates(str(root), settings) for root in (edge.home, tmp_path))
    assert here.wrong_answer(DOMAIN, "127.0.0.1") is None
    assert elsewhere.wrong_answer(DOMAIN, "127.0.0.1").status == 404
    assert public_names.visit(f"http://{DOMAIN}/.platform/edge", "127.0.0.1").body == b"ok\n", "after a redirect"


@pytest.mark.parametrize(
    ("ask", "headers", "client", "hop"),
    [
        (by_https, {}, STRANGER, "https direct"),
        (by_https, naming(VISITOR), STRANGER, "https untrusted"),
        (by_https, {}, PROXY, "https unnamed"),
        (by_http, naming(VISITOR), PROXY, "http trusted"),
    ],
)
def test_the_edge_tells_doctor_how_a_request_came(edge, ask, headers, client, hop):
    assert ask(edge, "/.platform/hop", headers, client).headers["X-Platform-Hop"] == hop


@pytest.mark.parametrize("edge", ["cloudflare"], indirect=True)
def test_a_client_cannot_set_cloudflare_s_header(edge):
    headers = by_https(edge, "/shop", {**naming(VISITOR), "CF_Connecting_IP": VISITOR}, STRANGER).json()["headers"]
    assert [value for name, value in headers.items() if name.startswith("cf")] == [STRANGER]
    inside = "127.0.3.2"
    assert by_https(edge, "/shop", naming(inside), PROXY).json()["headers"]["x-forwarded-for"] == inside


@pytest.mark.parametrize("edge", ["cloudflare"], indirect=True)
@pytest.mark.parametrize(("port", "status"), [(8880, 308), (8843, 200)])
def test_a_direct_client_by_ipv6_keeps_its_address(edge, port, status):
    """Also if the host's own proxy for IPv6 connects from a trusted network."""
    with contextlib.closing(http.client.HTTPConnection(DOMAIN)) as connection:
        stream = socket.create_connection(("127.0.0.1", edge.ports[port]), 60, (PROXY, 0))
        stream.sendall(b"PROXY TCP6 2001:db8::9 2001:db8::1 12345 443\r\n")
        connection.sock = edge.context.wrap_socket(stream, server_hostname=DOMAIN) if port == 8843 else stream
        connection.request("GET", "/shop", headers={**naming(VISITOR), "X-Request-ID": f"ipv6-{port}"})
        assert connection.getresponse().status == status
    assert edge.events(f"ipv6-{port}")[-1]["client"] == "2001:db8::9"
