# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform that nobody touches renews its certificates, and reaches its alert channel."""

import collections
import contextlib
import http.client
import json
import shlex
import socket
import ssl

import pytest

from harness import acme_server, observed, one_host, support, visitors
from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

# A certificate is renewed after 45 seconds. It lasts half an hour, since no renewal happens during a deployment.
SHORT = {"tls_leaf_days": 0.02, "tls_renew_days": 0.0195, "tls_stagger_days": 0, "tls_check_seconds": 5}
PUBLIC_SECONDS = 120
ALERTS = {"prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}]}
# On a host: the serial number that each listening port shows, also after PostgreSQL's own greeting.
# The exporter of Redis has a new port for each certificate.
SERIALS = r"""
places=$(ss -Hltnp | grep -v prometheus-redi | awk '{print $4}' | grep -v '^\[')
for place in $(echo "$places" | sed 's/^\(\*\|0.0.0.0\)/127.0.0.1/' | sort -u); do
  (for how in "" "-starttls postgres"; do
    serial=$(timeout 4 openssl s_client $how -connect $place </dev/null 2>/dev/null |
      openssl x509 -noout -serial 2>/dev/null) && echo $place $serial && break
  done) &
done; wait
"""
# On a host: when each container started. Sentinel restarts to reload, and the clients of scheduled backups come and go.
STARTED = """
docker inspect --format '{{.HostConfig.AutoRemove}} {{.Name}} {{.State.StartedAt}}' $(docker ps -q) |
  grep ^false | grep -v sentinel | sort
"""


@pytest.fixture(scope="module", autouse=True)
def authority(notes):
    """Pebble stands in for Let's Encrypt."""
    with acme_server.pebble(notes.site.address, PUBLIC_SECONDS) as server:
        server.point(DOMAIN, notes.site.address, [one_host.HOST])
        notes.site.on_host(f": >/run/e2e-pages; systemd-run python3 -c {shlex.quote(observed.RECEIVER)}")
        notes.site.write(zz_own={**server.settings(), **SHORT, **ALERTS})
        notes.corrente("deploy")
        yield server


def test_all_certificates_are_renewed_without_a_restart_or_a_failed_request(notes, authority):
    trust, public, shown = ssl.create_default_context(cafile=authority.root), set(), collections.defaultdict(set)

    def visit(_number):
        with contextlib.closing(http.client.HTTPConnection(DOMAIN)) as connection:
            plain = socket.create_connection((notes.site.address, 443), 10)
            connection.sock = trust.wrap_socket(plain, server_hostname=DOMAIN)
            public.add(connection.sock.getpeercert()["serialNumber"])
            connection.request("GET", "/other/")
            return connection.getresponse().status, ""

    def all_are_renewed():
        for line in notes.site.on_host(SERIALS).splitlines():
            place, serial = line.split()
            shown[place].add(serial)
        return len(public) > 1 and all(len(serials) > 1 for serials in shown.values())

    before = notes.site.on_host(STARTED)
    with visitors.traffic(visit, 2) as seen:
        support.wait_for("a renewal", all_are_renewed, 360, pause=10)
    seen.assert_none_failed("the renewals")
    assert {"443", "5000", "5432", "6379", "8404"} <= {place.rpartition(":")[2] for place in shown}
    assert before and notes.site.on_host(STARTED) == before


def test_a_test_alert_reaches_the_channel(notes):
    def received():
        pages = map(json.loads, notes.site.on_host("cat /run/e2e-pages").splitlines())
        return {page["groupLabels"]["alertname"] for page in pages}

    notes.corrente("playbook", "alert_test")
    support.wait_for("the alert", lambda: "TestAlert" in received(), 120, 2)
