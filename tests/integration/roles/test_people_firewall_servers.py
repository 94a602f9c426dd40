# SPDX-License-Identifier: GPL-3.0-or-later
"""The real firewall's rules for people, on a host and a second one. Both are containers on a network of their own."""

import contextlib
import json
import os
import uuid

import pytest
from edge_servers import docker, wait_for
from staff import PEOPLE
from templates import render, thirteen_hosts

IMAGE = os.environ.get("HOST_IMAGE", "")
pytestmark = [pytest.mark.servers, pytest.mark.skipif(not IMAGE, reason="needs Docker, and an image in HOST_IMAGE")]
UIDS = {"ana": ["40000"], "bruno": ["40001"], "carla-s": ["40002", "100000-165535"]}
# SSH, the edge, Redis, the search of logs, and an application's slot.
PORTS = [22, 443, 6380, 9428, 15000]
LISTEN = f"""
import signal, socket
servers = [socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True) for port in {PORTS}]
print("listening", flush=True)
signal.pause()
"""
CONNECT = f"""
import socket, sys
def accepts(port):
    try:
        socket.create_connection((sys.argv[1], port), 20).close()
    except ConnectionRefusedError:
        return False
    return True
print(list(filter(accepts, {PORTS})))
"""


@pytest.fixture(scope="module")
def reached(tmp_path_factory):
    name, folder = f"people-test-{uuid.uuid4().hex[:8]}", tmp_path_factory.mktemp("people")
    options = ["--detach", "--init", f"--network={name}", "--cap-add=NET_ADMIN", "--entrypoint=python3"]
    options += [f"--volume={folder}:/rules:ro", "--sysctl=net.ipv6.conf.lo.disable_ipv6=0"]
    groups, hostvars = thirteen_hosts()
    hosts = {"own": "app3", "other": groups["redis"][0]}
    with contextlib.ExitStack() as stack:
        docker("network", "create", "--internal", name)
        stack.callback(docker, "network", "rm", name)
        made, addresses = {}, {}
        for place, host in hosts.items():
            container = made[place] = docker("run", *options, IMAGE, "-c", LISTEN).split()[-1]
            stack.callback(docker, "rm", "--force", "--volumes", container)
            wait_for("its ports", lambda container=container: "listening" in docker("logs", container))
            address = json.loads(docker("inspect", container))[0]["NetworkSettings"]["Networks"][name]["IPAddress"]
            addresses[place] = address
            hostvars = {**hostvars, host: {**hostvars[host], "ansible_host": address}}
        here = {"groups": groups, "inventory_hostname": "app3", "hostvars": hostvars, "host_people": {"uids": UIDS}}
        variables = {**hostvars["app3"], **here, "platform_people": PEOPLE}
        rules = render("host", "etc/nftables.d/platform.nft", "network", of=thirteen_hosts(), **variables)
        (folder / "platform.nft").write_text(rules)
        docker("exec", made["own"], "nft", "-f", "/rules/platform.nft")

        def reached(uid, place):
            words = ["python3", "-c", CONNECT, addresses.get(place, place)]
            return json.loads(docker("exec", f"--user={uid}", made["own"], *words))

        yield reached


@pytest.mark.parametrize("place", ["own", "other", "127.0.0.1", "127.0.0.2", "::1", "::ffff:127.0.0.1"])
def test_only_admins_and_services_reach_ports_without_a_login(reached, place):
    root, service, admin, deployer, viewer, subordinate = 0, 10100, 40000, 40001, 40002, 100001
    assert [reached(uid, place) for uid in (root, service, admin)] == [PORTS] * 3
    allowed = [22, 443, 6380] if place == "other" else [22, 443]
    assert [reached(uid, place) for uid in (deployer, viewer, subordinate)] == [allowed] * 3
