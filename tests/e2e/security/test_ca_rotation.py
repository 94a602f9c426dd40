# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates, and the private CA, are replaced while everything runs: no request fails, also where the run is killed, and nobody keeps the old ones."""

from __future__ import annotations

import functools
import pathlib
import socket
import ssl
import time

import pytest
import yaml
from cryptography import x509

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from harness import load, rollouts, support

PKI = support.DEMO_INVENTORY / "pki"
PLAYBOOK = "playbooks/ca_rotation.yml"
# The certificates of a client, and of servers that answer only one client.
FILES = {
    "shipper": "/etc/platform-shipper/tls.crt",
    "logstore": "/etc/platform-logstore/tls.crt",
    "volume_backup": "/etc/platform-volumes/tls.pem",
}


def trusted() -> list[str]:
    return [part.lstrip() + "-----END CERTIFICATE-----\n" for part in pathlib.Path(support.ca_file()).read_text().split("-----END CERTIFICATE-----")[:-1]]


def accepts(certificate: str, port: int) -> bool:
    """Whether a client that trusts this CA alone accepts what the virtual address shows."""
    context = ssl.create_default_context(cadata=certificate)
    try:
        with socket.create_connection((support.vip(), port), 10) as connection, context.wrap_socket(connection, server_hostname=support.vip()):
            return True
    except ssl.SSLCertVerificationError:
        return False


def issued() -> dict[tuple[str, str], int]:
    """Serial numbers of the certificates that the controller has, by tier and host."""
    return {(file.stem, file.parent.name): x509.load_pem_x509_certificate(file.read_bytes()).serial_number for file in PKI.glob("hosts/*/*.pem")}


@functools.cache
def tls_ports() -> dict[str, list[int]]:
    """The ports that show a certificate, by the tier or agent that owns it."""
    frontend = spec.parse("frontend", {"image": "frontend", "hosts": "frontend", "port": 8080})[0]
    found = {"api": [8001, 8002], "frontend": list(frontend["slots"].values())}
    for file in support.REPO.glob("roles/*/meta/tier.yml"):
        descriptor = yaml.safe_load(file.read_text())
        ports = list(descriptor.get("ports", ()))
        for extra in descriptor.get("extras", ()):
            ports += extra.get("ports", ())
        found.setdefault(file.parents[1].name, [port["port"] for port in ports if port.get("tls")])
        agent = descriptor.get("agent", {})
        if "port" in agent:
            found[agent["name"]] = [agent["port"]]
    return found


def shown(tier: str, host: str) -> set[int]:
    """Serial numbers of the certificates at a member's ports, as far as they are open: the API uses one of its two."""
    ports = tls_ports().get(tier, [])
    asks = [f"timeout 10 openssl s_client -connect {support.address(host)}:{port} </dev/null | openssl x509 -noout -serial" for port in ports]
    if tier in FILES:
        asks = [f"openssl x509 -noout -serial -in {FILES[tier]}"]
    return {int(line.removeprefix("serial="), 16) for line in support.ssh(host, "; ".join(asks), check=False).split()}


@pytest.mark.long
def test_all_certificates_are_renewed_and_no_request_fails():
    old, before = issued(), support.started_at()
    for file in PKI.glob("hosts/*/*.pem"):
        file.unlink()
    with load.Load(load.token(), pause=0.3) as traffic:
        run = support.playbook("certificates", playbook="playbooks/certificates.yml", timeout=rollouts.ALL_TIERS)
        assert run.code == 0, run.text[-3000:]
    new = issued()
    print(f"{len(new)} certificates; {traffic.written} insights written, {traffic.reads} reads, the slowest request took {traffic.slowest:.1f} s")
    assert traffic.failures == [], traffic.failures[:5]
    assert set(new) == set(old) and not set(new.values()) & set(old.values())
    assert {member: shown(*member) for member in new} == {member: {serial} for member, serial in new.items()}
    # Sentinel and Neo4j Community read their certificates at their start only.
    restarted = {name.partition("/")[2] for name, when in support.started_at().items() if when != before[name]}
    assert restarted == {"redis-sentinel-1", "neo4j-neo4j-1"}


@pytest.mark.long
def test_the_ca_is_replaced_in_three_phases_and_no_request_fails():
    (old,) = trusted()
    with load.Load(load.token(), pause=0.3) as traffic:
        killed = support.start_playbook("ca-rotation-killed", playbook=PLAYBOOK)
        support.wait_for("phase 2", lambda: len(trusted()) == 2 and trusted()[1] == old, rollouts.ALL_TIERS)
        time.sleep(45)
        support.kill(killed)
        run = support.playbook("ca-rotation", playbook=PLAYBOOK, timeout=2 * rollouts.ALL_TIERS)
        assert run.code == 0, run.text[-3000:]
    assert traffic.failures == [], traffic.failures[:5]
    (new,) = trusted()
    assert new != old
    for port in (443, 9000):
        assert (accepts(old, port), accepts(new, port)) == (False, True)
    assert old in next((PKI / "retired").iterdir()).read_text()
    # But for what a member would go back to, which the next run forgets.
    back = "'(' -path '*/releases/*' -o -path '*/former-live/*' ')' -prune"
    for host in support.hosts():
        held = support.ssh(host, f"find /srv/platform /etc/docker/certs.d {back} -o -name ca.crt -print0 | xargs -0r cat")
        assert old.strip() not in held and new.strip() in held, host
    after = support.playbook("ca-rotation-after")
    assert (after.code, after.changed()) == (0, {}), after.text[-3000:]
