# SPDX-License-Identifier: GPL-3.0-or-later
"""In a project from `init`, the hosts order public certificates from Pebble and renew all certificates without a controller."""

from __future__ import annotations

import collections
import contextlib
import http.client
import json
import socket
import ssl
import threading
import time

import pytest
from cryptography import x509
from plays import write_files

from harness import acme_server, lab_hosts, support, user_project

pytestmark = pytest.mark.long

HOSTS = {"certs1": 75, "certs2": 76, "certs3": 77}
DOMAIN = user_project.DOMAIN
LATE, BROKEN, WILD = (f"{name}.lab.test" for name in ("late", "broken", "any.wild"))
SHORT = {"tls_leaf_days": 0.004, "tls_renew_days": 0.003, "tls_stagger_days": 0}
PUBLIC_SECONDS = 180
DNS_SCRIPT = """#!/usr/bin/python3
import json, os, sys, urllib.request
record = {"host": "_acme-challenge." + os.environ["CERTBOT_DOMAIN"] + ".", "value": os.environ["CERTBOT_VALIDATION"]}
urllib.request.urlopen(os.environ["DNS_API"] + {"add": "/set-txt", "remove": "/clear-txt"}[sys.argv[1]], json.dumps(record).encode())
"""
# On a host: the serial number that each listening port shows, also after PostgreSQL's own greeting.
# The exporter of Redis has a new port for each certificate.
SERIALS = r"""
for place in $(ss -Hltnp | grep -v prometheus-redi | awk '{print $4}' | grep -v '^\[' | sed 's/^\(\*\|0.0.0.0\)/127.0.0.1/' | sort -u); do
  (for how in "" "-starttls postgres"; do
    serial=$(timeout 4 openssl s_client $how -connect $place </dev/null 2>/dev/null | openssl x509 -noout -serial 2>/dev/null) && echo $place $serial && break
  done) &
done; wait
"""
# On a host: when each container started. Sentinel restarts to reload, and the clients of scheduled backups come and go.
STARTED = """
docker inspect --format '{{.HostConfig.AutoRemove}} {{.Name}} {{.State.StartedAt}}' $(docker ps -q) |
  grep ^false | grep -v sentinel | sort
"""


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def on(host, command):
    return lab_hosts.docker("exec", f"{support.LAB}-{host}", "sh", "-c", command)


def ask(address, name, trusted):
    """The status of a page and the serial number of the certificate, over a new and verified connection."""
    trust = ssl.create_default_context(cafile=trusted)
    with contextlib.closing(http.client.HTTPConnection(name)) as connection:
        connection.sock = trust.wrap_socket(socket.create_connection((address, 443), 10), server_hostname=name)
        serial = connection.sock.getpeercert()["serialNumber"]
        connection.request("GET", "/get")
        return connection.getresponse().status, serial


@contextlib.contextmanager
def load(address, trusted):
    """Up to ten requests a second. Yields how often each status or error was seen, and the serial numbers."""
    outcomes, serials, done = collections.Counter(), set(), threading.Event()

    def work():
        while not done.wait(0.1):
            try:
                status, serial = ask(address, DOMAIN, trusted)
                outcomes[status] += 1
                serials.add(serial)
            except (OSError, http.client.HTTPException) as error:
                outcomes[repr(error)] += 1

    thread = threading.Thread(target=work)
    thread.start()
    try:
        yield outcomes, serials
    finally:
        done.set()
        thread.join()


def configure(project, server, **more):
    write_files(project.inventory(), {"group_vars/all/zz_tls.yml": {**server.settings(), "tls_check_seconds": 5, **more}})


def named(server):
    """A name that gets its address later, one that Pebble does not find, and a wildcard."""
    return {
        "tls_acme_names": [BROKEN, DOMAIN, LATE, "*.wild.lab.test"],
        "tls_acme_dns_provider": "script",
        "tls_acme_dns_script": DNS_SCRIPT,
        "tls_acme_dns_credentials": {"DNS_API": server.dns_api},
        "tls_acme_dns_seconds": 0,
    }


def monitor(project):
    """Prometheus, the exporter, the log store and the healer have certificates too."""
    write_files(project.inventory(), {"group_vars/all/monitoring.yml": {"platform_observability": True}})


def prepare_one_host(project, server):
    address = project.addresses[0]
    project.init([address], "go-httpbin:2.17.1", services=["postgresql", "redis"])
    monitor(project)
    configure(project, server, **named(server))
    server.point(DOMAIN, address, ["certs1"])
    on("certs1", f"echo {address} {BROKEN} >> /etc/hosts")


def check_first_run(project, server, first):
    address = project.addresses[0]
    assert ask(address, DOMAIN, server.root)[0] == ask(address, WILD, server.root)[0] == 200
    assert f"{LATE} has no public certificate yet: it has no A record" in first.text
    assert f"{BROKEN} has no public certificate: certbot failed" in first.text
    assert server.dns_api not in first.text
    code, shown = project.machine.run("ansible-playbook", "playbooks/status.yml", "-i", "inventories/prod")
    assert code != 0 and f"{BROKEN} has no public certificate" in shown, shown[-3000:]
    server.point(LATE, address, ["certs1"])
    support.wait_for("the timer's order", lambda: ask(address, LATE, server.root)[0] == 200, 120)
    failures = json.loads(on("certs1", f"cat /var/lib/platform-certificates/public/{BROKEN}.json"))["failures"]
    assert len(failures) == 1, "the timer did not wait after a failure"


def check_renewals(project, server):
    configure(project, server, **SHORT)
    project.play()
    shown = collections.defaultdict(set)

    def renewed_twice():
        for line in on("certs1", SERIALS).splitlines():
            place, serial = line.split()
            shown[place].add(serial)
        return len(public) >= 3 and all(len(serials) >= 3 for serials in shown.values())

    before, begin = on("certs1", STARTED), time.monotonic()
    assert before, "no container is listed"
    with load(project.addresses[0], server.root) as (outcomes, public):
        try:
            support.wait_for("two renewals", renewed_twice, 600, pause=20)
        finally:
            print(f"{time.monotonic() - begin:.0f} s", dict(outcomes), len(public), {place: len(serials) for place, serials in shown.items()})
    assert {"443", "5000", "5432", "6379", "8404"} <= {place.rpartition(":")[2] for place in shown}
    assert set(outcomes) == {200}
    assert on("certs1", STARTED) == before, "a container was restarted"


def check_later_runs(project):
    """Without the fast path too, which would hide a difference."""
    project.play("playbooks/drift.yml")
    project.play("playbooks/status.yml")
    assert project.play("site.yml", "-e", "platform_fast_path=false").changed() == {}
    assert project.play().changed() == {}


def check_takeover(project, server):
    """An earlier release stored the public certificate on the controller. A leaf of the project's CA stands in for it."""
    address, pki = project.addresses[0], project.ca_file().parent
    earlier = (pki / "hosts/node1/edge.pem").read_text()
    (pki / "hosts/node1/edge.pem").unlink()
    write_files(pki, {"acme/platform.pem": earlier, "acme/directory.url": server.directory})
    configure(project, server, tls_acme_directory="")
    project.play()
    on("certs1", "rm -r /var/lib/platform-certificates/public")
    configure(project, server)
    project.play()
    assert not (pki / "acme/platform.pem").exists()
    serial = x509.load_pem_x509_certificate(earlier.encode()).serial_number
    assert int(ask(address, DOMAIN, project.ca_file())[1], 16) == serial
    assert project.play().changed() == {}


def test_one_host_renews_all_its_certificates_twice_without_a_failed_request():
    with user_project.project("renewal", 1, names=HOSTS) as project, acme_server.pebble(project.addresses[0], PUBLIC_SECONDS) as server:
        prepare_one_host(project, server)
        check_first_run(project, server, project.play())
        check_renewals(project, server)
        check_later_runs(project)
        check_takeover(project, server)


def prepare_two_edges(project, server):
    project.init(project.addresses, "go-httpbin:2.17.1", vip=vip_of(project))
    project.leave_out_stores()
    configure(project, server)
    server.point(DOMAIN, vip_of(project), HOSTS)


def vip_of(project):
    return project.addresses[0].rpartition(".")[0] + ".79"


def check_two_edges(project, server):
    """Pebble asks the virtual address, so one of the two hosts is validated through the other."""
    serials = {ask(address, DOMAIN, server.root)[1] for address in project.addresses[:2]}
    assert len(serials) == 2 and ask(vip_of(project), DOMAIN, server.root)[1] in serials
    assert project.play().changed() == {}
    configure(project, server, edge_request_rate=77)
    project.play()
    assert {ask(address, DOMAIN, server.root)[1] for address in project.addresses[:2]} == serials
    old = project.ca_file().read_text()
    project.play("playbooks/ca_rotation.yml")
    assert project.ca_file().read_text() != old and ask(vip_of(project), DOMAIN, server.root)[0] == 200
    assert project.play().changed() == {}
    configure(project, server, edge_request_rate=77, tls_acme_directory="")
    project.play()
    assert project.ask(vip_of(project), "/get")[0] == 200


def test_two_edge_hosts_get_public_certificates_and_keep_them_through_a_rollout_and_a_new_ca():
    with user_project.project("two-edges", 3, names=HOSTS) as project, acme_server.pebble(project.addresses[0]) as server:
        prepare_two_edges(project, server)
        project.play()
        check_two_edges(project, server)
