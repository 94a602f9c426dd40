# SPDX-License-Identifier: GPL-3.0-or-later
"""When the primary is replaced and when it stays, with three real members on loopback.

tests/standins/postgresql_servers.py says what this needs.
"""

from __future__ import annotations

import contextlib
import shutil
import subprocess
import time

import postgresql_servers as servers
import pytest
from postgresql_backups import cluster
from postgresql_servers import MEMBERS, docker, wait_for, writing

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import ClusterError

pytestmark = [pytest.mark.servers, pytest.mark.rare, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

PRIMARY_PROCESS = "SELECT inet_server_addr(), pg_postmaster_start_time()"


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("postgresql"), members=3) as found:
        yield found


def etcd_status(platform, member):
    return platform.cluster().call(member, "etcd", "POST", "/v3/maintenance/status", {})


def etcd_leader(platform, among=MEMBERS):
    for member in among:
        status = etcd_status(platform, member)
        if status.get("leader") == status["header"]["member_id"]:
            return member
    return None


def make_etcd_leader(platform, member):
    leader = wait_for("etcd has a leader", lambda: etcd_leader(platform))
    target = {"targetID": etcd_status(platform, member)["header"]["member_id"]}
    platform.cluster().call(leader, "etcd", "POST", "/v3/maintenance/transfer-leadership", target)


@contextlib.contextmanager
def lost_before_it_replicates(platform):
    """Gives a session on a primary whose log reaches no replica. Afterwards it is killed, and has to be replaced."""
    old = platform.primary()
    senders = " ".join(str(pid) for (pid,) in platform.sql("SELECT pid FROM pg_stat_replication"))
    docker("exec", *platform.containers(old, "server"), "sh", "-c", f"kill -STOP {senders}")
    try:
        with platform.cluster().server(old, "shop", 60) as session:
            yield session
            docker("kill", *platform.containers(old, "server"))
        assert platform.primary(timeout=120) != old
    finally:
        docker("restart", "--time=0", *platform.containers(old, "server"))
        platform.wait_until_healthy()


@contextlib.contextmanager
def stalled_disk(container):
    """etcd goes on answering, but its writes do not end."""
    rows = [line.split() for line in docker("top", container, "-o", "pid,comm").splitlines()]
    (pid,) = [row[0] for row in rows if row[1] == "etcd"]
    delay = ["--trace=fdatasync", "--inject=fdatasync:delay_enter=60s"]
    with subprocess.Popen(["strace", "-qq", "--follow-forks", "--output=/dev/null", *delay, f"--attach={pid}"]) as tracer:
        try:
            yield
        finally:
            tracer.kill()


@pytest.mark.skipif(not shutil.which("strace"), reason="needs strace")
def test_the_primary_stays_when_the_leader_of_etcd_stalls_and_is_replaced(platform):
    """The former leader answers a waiting renewal of the lock with an error. Patroni may be connected to any member."""
    before = platform.sql(PRIMARY_PROCESS)
    for member in MEMBERS:
        make_etcd_leader(platform, member)
        others = MEMBERS.keys() - {member}
        with stalled_disk(*platform.containers(member, "etcd")):
            with pytest.raises(ClusterError, match="timed out"):
                for _ in range(100):
                    platform.cluster().call(member, "etcd", "POST", "/v3/kv/put", {"key": "dGVzdA=="}, timeout=1)
            wait_for("etcd has another leader", lambda others=others: etcd_leader(platform, others), 30)
            time.sleep(2)
        time.sleep(5)
        platform.wait_until_healthy()
        assert platform.sql(PRIMARY_PROCESS) == before


def test_a_primary_that_is_lost_during_a_bulk_load_is_replaced(platform):
    def lags():
        members = platform.cluster().call(platform.primary(), "patroni", "GET", "/cluster")["members"]
        return [member["lag"] for member in members if member["role"] != "leader"]

    with writing(platform, "bulk load"), lost_before_it_replicates(platform) as session:
        session.rows("BEGIN; CREATE TABLE loaded AS SELECT repeat('x', 1000) FROM generate_series(1, 30000)")
        wait_for("Patroni knows that both replicas are far behind", lambda: min(lags()) > 16 * 2**20)
    assert platform.sql("SELECT to_regclass('loaded')") == [(None,)]


def test_a_cancelled_commit_can_be_lost_and_the_manual_quotes_its_warning(platform):
    with lost_before_it_replicates(platform) as session:
        session.rows("SET statement_timeout = '2s'")
        session.send("CREATE TABLE cancelled ()")
        assert not session.has_finished(5), "the server's own timeout does not end the wait for a replica"
        session.connection.cancel()
        session.finish()
        assert platform.sql("SELECT to_regclass('cancelled')") == [("cancelled",)]
        warning = session.connection.notices[0].splitlines()[0].removeprefix("WARNING:").strip()
    assert platform.sql("SELECT to_regclass('cancelled')") == [(None,)]
    assert warning in (servers.ROLE / "README.md").read_text(encoding="utf-8")
