# SPDX-License-Identifier: GPL-3.0-or-later
"""The edge behind a plain TCP load balancer, which sends the PROXY protocol and never repeats a request. It has three hosts of its own."""

from __future__ import annotations

import json
import socket

import pytest

from harness import lab_hosts, rollouts, small_platform, support, visitors

pytestmark = pytest.mark.long

# Health checks have the PROXY header too (check-send-proxy), as with these vendors:
# - AWS: the Network Load Balancer guide, target groups, "Health check connections". It is version 2, without a client.
# - DigitalOcean: digitalocean/godo#700. The health check follows the load balancer's setting by default.
BALANCER = """
defaults
    mode tcp
    retries 0
    timeout connect 5s
    timeout client 120s
    timeout server 120s
    timeout check 5s
listen https
    bind :443
    option httpchk GET /ready
    default-server send-proxy-v2 check check-send-proxy port 8480 inter 2s fall 2 rise 2
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab(tmp_path_factory):
    address, file = small_platform.address(105), tmp_path_factory.mktemp("balancer") / "haproxy.cfg"
    servers = [f"    server {host} {small_platform.address(small_platform.HOSTS[host])}:8443\n" for host in small_platform.EDGE["edge"]]
    file.write_text(BALANCER + "".join(servers))
    options = [f"--network={support.LAB}", f"--ip={address}", "--user=0", "--entrypoint=haproxy", f"--volume={file}:/haproxy.cfg:ro"]
    made = lab_hosts.docker("run", "--detach", *options, f"{support.LAB}/haproxy:latest", "-db", "-f", "/haproxy.cfg").strip()
    settings = {"platform_vip": address, "edge_load_balancer_networks": [f"{address}/32"], "edge_proxy_protocol": True, "edge_load_balancer_seconds": 8}
    try:
        with small_platform.Platform("balancer", small_platform.EDGE).running(**settings):
            support.wait_for("the load balancer has a host", lambda: visitors.ask("/get")[0] == 200, 60)
            yield
    finally:
        lab_hosts.docker("rm", "--force", made)


def test_there_is_no_keepalived_and_a_second_run_changes_nothing():
    for host in support.group("edge"):
        names = {container["Name"] for container in support.containers(host) if container["Name"].startswith("/edge-")}
        assert names == {"/edge-nginx-1", "/edge-haproxy-1", "/edge-health-1"}
    assert support.succeed("balancer-again").changed() == {}


def test_the_application_sees_the_address_of_the_client():
    with visitors.connect() as stream:
        own = stream.getsockname()[0]
    status, body = visitors.ask("/headers", headers={"X-Forwarded-For": "192.0.2.9"})
    assert (status, json.loads(body)["headers"]["X-Forwarded-For"]) == (200, [own])


@pytest.mark.parametrize("port", [8443, 8880])
def test_nobody_else_may_send_the_proxy_protocol(port):
    with pytest.raises(TimeoutError):
        socket.create_connection((support.address(support.group("edge")[0]), port), 3)


def test_both_edges_are_rolled_and_rolled_back_without_a_failed_request():
    for name, run in (
        ("rollout", lambda: rollouts.converge("balancer-roll", "edge", edge_haproxy_memory_mib=220)),
        ("rollback", lambda: rollouts.back("balancer-back", "edge")),
    ):
        before = rollouts.running()
        with visitors.traffic(lambda _number: visitors.ask("/post", method="POST", body=b"a=1")) as seen:
            done = run()
        assert done.code == 0, done.text[-4000:]
        assert sorted(rollouts.restarted_since(before)) == [("edge", host) for host in support.group("edge")]
        seen.assert_none_failed(f"the {name} behind a load balancer")
        assert [rollouts.left_open(host) for host in support.group("edge")] == [[], []]
