# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that has grown from one member, and what can go wrong around the restart of a member on a busy host.

tests/standins/postgresql_servers.py says what this needs. Only the first test needs the cluster as it has grown.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import os
import re
import signal
import socket
import time

import postgresql_servers as servers
import pytest
from postgresql_servers import MEMBERS, PORTS, SWITCH, docker, hook, writing

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import drain, etcd, fetch, gate
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import TIMEOUT, wait_until

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

OPTIONS = {"pause_timeout": 10, "drain_timeout": 2, "force": False, "root": None}
# Patroni renews the leader lock once in this time.
LOOP = 2.2


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    """pg1 still runs its release for one member, and is the primary."""
    found = servers.Platform(tmp_path_factory.mktemp("postgresql"))
    try:
        found.members = {"pg1": MEMBERS["pg1"]}
        found.play(("pg1", [hook("main"), SWITCH, hook("settle")]))
        found.members = dict(MEMBERS)
        found.play(("postgresql", [hook("main")]), ("pg2,pg3", [SWITCH]), ("pg1", [hook("settle")]))
        found.start_proxies()
        found.wait_until_healthy()
        yield found
    finally:
        found.remove()


@contextlib.contextmanager
def stalled(*containers):
    rows = [row for container in containers for row in docker("top", container, "-o", "pid").split()[1:]]

    def send(number):
        for pid in rows:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), number)

    send(signal.SIGSTOP)
    try:
        yield
    finally:
        send(signal.SIGCONT)


def listens(name, port):
    with socket.socket() as connection:
        return connection.connect_ex((MEMBERS[name], PORTS[port])) == 0


def use_first_etcd(platform):
    """Patroni chooses one at its start. In a growth that is often the first, as the others have not joined yet."""

    def all_use_it():
        logs = [docker("logs", *platform.containers(name, "server")) for name in ("pg2", "pg3")]
        return all(re.findall(r"Selected new etcd server https://([0-9.]+)", log)[-1] == MEMBERS["pg1"] for log in logs)

    others = [*platform.containers("pg2", "etcd"), *platform.containers("pg3", "etcd")]
    if not all_use_it():
        docker("kill", *others)
        wait_until(all_use_it, 5, 0.1)
        docker("start", *others)
        platform.wait_until_healthy()
    assert all_use_it()


def test_the_primary_stays_when_a_drained_etcd_stops_during_a_request(platform):
    cluster = platform.cluster()
    use_first_etcd(platform)
    with writing(platform, "etcd") as writers:
        platform.play(("pg1", [hook("drain")]))
        primary = platform.primary()
        # Right after a switchover, Patroni's next request may be another one, whose failure does no harm.
        servers.wait_for("pg1 follows", lambda: gate.margin_of(fetch.fetch(cluster), gate.MAX_LAG) == 1, 60)
        time.sleep(LOOP)
        # An etcd that does not lead passes the renewal of the lock on. It is under way while the others stall.
        etcd.hand_over(cluster, "pg1", "pg2")
        with stalled(*platform.containers("pg2", "etcd"), *platform.containers("pg3", "etcd")):
            time.sleep(LOOP)
            docker("kill", "--signal=TERM", *platform.containers("pg1", "etcd"))
            wait_until(lambda: not listens("pg1", "etcd"), 1, 0.02)
        platform.play(("pg1", [SWITCH]))
    platform.wait_until_healthy()
    assert "Demoting self" not in docker("logs", *platform.containers(primary, "server"))
    assert (writers["short"].errors, Journal(str(platform.home / "pg1")).open()) == ([], [])


def test_a_router_that_stalls_is_drained(platform, monkeypatch):
    cluster, primary = platform.cluster(), platform.primary()
    name = next(name for name in MEMBERS if name != primary)
    # The stall begins after the drain has checked the members.
    snapshot = fetch.fetch(cluster)
    monkeypatch.setattr(fetch, "fetch", lambda _cluster: snapshot)
    with concurrent.futures.ThreadPoolExecutor(1) as pool, stalled(*platform.containers(name, "router")):
        drained = pool.submit(drain.drain, cluster, {**OPTIONS, "member": name}, False)
        time.sleep(3)
    drained.result()
    assert drain.tell_router(cluster, name, "/undrain"), "it was not drained"


def test_a_primary_that_stalls_is_replaced_before_it_stops(platform):
    cluster, old = platform.cluster(), platform.primary()
    with concurrent.futures.ThreadPoolExecutor(1) as pool, stalled(*platform.containers(old, "server")):
        drained = pool.submit(drain.drain, cluster, {**OPTIONS, "member": old}, False)
        time.sleep(TIMEOUT + 1)
    successor = drained.result()["successor"]
    drain.tell_router(cluster, old, "/undrain")
    platform.wait_until_healthy()
    assert old != platform.primary() == successor


def test_a_router_that_starts_before_its_pooler_gets_no_clients(platform):
    """It reports itself as ready until its first check of the pooler."""
    name = next(name for name in MEMBERS if name != platform.primary())
    router, pooler = platform.containers(name, "router", "session")
    drain.drain(platform.cluster(), {**OPTIONS, "member": name}, False)
    docker("kill", router, pooler)
    try:
        with writing(platform, "start") as writers, concurrent.futures.ThreadPoolExecutor(1) as pool:
            time.sleep(drain.NOTICE)
            for _round in range(3):
                # The proxy's next check is due at the moment when the router listens.
                with stalled(f"{servers.PREFIX}-proxy-session"):
                    time.sleep(0.6)
                    pool.submit(docker, "start", router)
                    assert wait_until(lambda: listens(name, "router"), 30, 0.005)
                time.sleep(2)
                docker("kill", router)
    finally:
        docker("start", router, pooler)
    platform.wait_until_healthy()
    assert writers["short"].errors == []
