# SPDX-License-Identifier: GPL-3.0-or-later
"""Each host renews the certificates of its members by itself, and visitors do not notice."""

import dataclasses
import json
import time

import pytest
from cryptography import x509

from ansible_collections.novacorrente.platform.plugins.module_utils._base.certificate_series import series_path
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki import certificates, reserve
from harness import demo, load, rollouts, support

pytestmark = pytest.mark.long

PORTS = {"mongodb": 27017, "minio": 9000, "neo4j": 7687, "redis": 6379}
SHOWN = "timeout 5 openssl s_client -connect {}:{} </dev/null 2>/dev/null; true"


def make_due(host):
    """Replaces the successors on a host by ones that are due now, since the hosts have this machine's clock.

    Returns the new certificate of each tier.
    """
    pki, now = support.pki(), time.time()
    ca = x509.load_pem_x509_certificate((pki / "ca.crt").read_bytes())
    key = certificates.load_ca_key((pki / "ca.key").read_bytes(), support.secrets()["platform_ca_passphrase"], ca)
    due = {}
    for file in support.ssh(host, f"ls {series_path('*')}").split():
        series = json.loads(support.ssh(host, f"cat {file}"))
        first = x509.load_pem_x509_certificate(series["leaves"][0]["certificate"].encode())
        schedule = [(now, series["leaves"][-1]["expires"])]
        (leaf,) = reserve.successors(first, schedule, ca, key)
        series["leaves"][series["current"] + 1 :] = [dataclasses.asdict(leaf)]
        support.ssh(host, f"cat >{file}", given=json.dumps(series))
        due[series["name"]] = leaf.certificate
    return due


def renew(host):
    due = make_due(host)
    support.ssh(
        host, "systemctl start platform-certificates || ! journalctl -n20 -u platform-certificates >&2", timeout=300
    )
    for tier, port in PORTS.items():
        shown = SHOWN.format(support.address(host), port)
        support.wait_for(
            f"{tier} on {host}", lambda tier=tier, shown=shown: due[tier] in support.ssh(host, shown), 120, 2
        )


def test_every_store_shows_its_next_certificate_and_only_neo4j_restarts():
    before = rollouts.running()
    with load.Load(load.token(), pause=1) as clients:
        for host in support.hosts():
            renew(host)
    assert (clients.failures, clients.lost()) == ([], [])
    # Sentinel restarts too, which no client notices.
    assert {tier for tier, _host in rollouts.restarted_since(before)} - {"redis"} == {"neo4j"}
    demo.typed("corrente status")
