# SPDX-License-Identifier: GPL-3.0-or-later
"""A server as a provider hands it out: a root login, an address behind NAT, and only SSH, 80 and 443. Nothing is edited after `init`."""

import contextlib
import http.client
import socket
import ssl
import time

import pytest
import yaml

from harness import acme_server, lab_hosts, support, user_project

pytestmark = pytest.mark.long

HOST = next(iter(user_project.HOSTS))


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def on_host(script):
    return lab_hosts.docker("exec", f"{support.LAB}-{HOST}", "sh", "-ec", script)


@contextlib.contextmanager
def behind_nat(private):
    """Yields an address that the host does not have. This machine reaches the host only there, and only on three ports."""
    public = f"{private.rpartition('.')[0]}.155"
    translate = f"type nat hook output priority -100; ip daddr {public} tcp dport {{ 22, 80, 443 }} dnat to {private};"
    close = f"type filter hook output priority -150; ip daddr {private} ct state new drop;"
    with lab_hosts.outgoing_rules(translate, close):
        yield public


def page(address, trusted):
    with contextlib.closing(http.client.HTTPConnection(user_project.DOMAIN)) as connection:
        trust = ssl.create_default_context(cafile=trusted)
        connection.sock = trust.wrap_socket(socket.create_connection((address, 443), 30), server_hostname=user_project.DOMAIN)
        connection.request("GET", "/")
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def test_wagtail_answers_with_a_public_certificate():
    with user_project.project("install-rented", 1) as project, acme_server.pebble(project.addresses[0], log="install-pebble") as acme:
        machine, (private,) = project.machine, project.addresses
        on_host("install -D -m 0600 /home/operator/.ssh/authorized_keys /root/.ssh/authorized_keys; rm /home/operator/.ssh/authorized_keys")
        answers = {**project.answers("wagtail:7", services=["postgresql"]), "acme_directory": acme.directory, "acme_ca_path": str(acme.ca_path)}
        with behind_nat(private) as public:
            acme.point(user_project.DOMAIN, public, [HOST])
            began = time.monotonic()
            code, shown = machine.init(hosts=f"root@{public}", port=8000, services="postgres", **answers)
            print(shown)
            assert code == 0
            entry = yaml.safe_load((project.inventory() / "hosts.yml").read_text())["all"]["hosts"]["node1"]
            assert (entry["ansible_host"], entry["platform_address"]) == (public, private) and entry["platform_host_memory_mib"] > 0
            key = machine.environment["ANSIBLE_PRIVATE_KEY_FILE"]
            login = ["ssh", "-i", key, "-oBatchMode=yes", f"-oUserKnownHostsFile={project.inventory()}/.known_hosts"]
            assert [machine.run(*login, f"{user}@{public}", "true")[0] for user in ("root", "deploy")] == [255, 0]

            print(project.play().text)
            print(f"init and site.yml: {time.monotonic() - began:.0f} s")
            status, body = page(public, acme.root)
            assert status == 200 and "Wagtail" in body
            with pytest.raises(OSError):
                socket.create_connection((private, 5000), 2)
            assert project.play().changed() == {}
