# SPDX-License-Identifier: GPL-3.0-or-later
"""Applications keep their database when the host of any member is lost, and when one of them migrates it.

The platform is one of its own, on four more hosts. The fourth runs everything but the database.
"""

from __future__ import annotations

import base64
import contextlib
import itertools
import json
import secrets
import shlex
import time
import typing as t

import pytest

from harness import rollouts, small_platform, support, visitors
from harness.miniflux import FEEDS

pytestmark = pytest.mark.long

HOSTS = {"ha1": 111, "ha2": 112, "ha3": 113, "ha4": 114}
MEMBERS = ["ha1", "ha2", "ha3"]
GROUPS = {"postgresql": MEMBERS, **dict.fromkeys(["edge", "app", "registry", "ops"], ["ha4"])}
SECRETS = ("postgresql_admin_password", "postgresql_member_password", "vault_feeds_password")
# It has psql for migrations, and pgbench for prepared statements.
CLIENT = {
    "hosts": "app",
    "command": ["sleep", "infinity"],
    "uses": FEEDS["uses"],
    "env": {"URL": "${postgresql.url}", "MIGRATION": "{{ migration | default('SELECT 1') }}"},
    "before_deploy": ["sh", "-c", 'echo "$MIGRATION" | psql --set=ON_ERROR_STOP=1 "$URL"'],
}
IMAGES = {"postgresql": "postgresql:1", "feeds": "miniflux:1", "client": "postgresql:1"}
PLATFORM = small_platform.Platform("availability", GROUPS, HOSTS, 110, IMAGES, {"feeds": FEEDS, "client": CLIENT})
STARTED = "SELECT pg_postmaster_start_time()"
# Longer than the leader lock lasts.
WATCH_SECONDS = 30


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    given = {name: small_platform.secret(name) for name in SECRETS}
    with PLATFORM.running(platform_postgresql=True, platform_accept_risks=["EDGE_TOO_FEW_HOSTS"], postgresql_memory_limit="512m", **given):
        yield


def psql(host: str, statement: str) -> str:
    command = f"docker exec postgresql-server-1 psql -h /tmp -U postgres -d feeds -Atc {shlex.quote(statement)}"
    return support.ssh(host, command, check=False).strip()


def primary() -> str:
    (found,) = [host for host in MEMBERS if psql(host, "SELECT pg_is_in_recovery()") == "f"]
    return found


def assert_healthy() -> None:
    run = support.gate("postgresql", "final", wait=True, seconds=300)
    assert run.code == 0, run.text[-3000:]


def make_primary(host: str) -> None:
    if primary() != host:
        support.ssh(host, f"docker exec postgresql-server-1 patronictl switchover --force --candidate {host}")
        assert_healthy()
    assert primary() == host


def make_etcd_leader(host: str) -> None:
    def etcdctl(members: list[str], command: str) -> str:
        tls = "--cacert=/live/tls/ca.crt --cert=/live/tls/tls.crt --key=/live/tls/private/tls.key"
        endpoints = ",".join(f"https://{support.address(member)}:2379" for member in members)
        return support.ssh(host, f"docker exec postgresql-etcd-1 etcdctl {tls} --endpoints={endpoints} {command}")

    def status() -> dict[str, t.Any]:
        return json.loads(etcdctl([host], "endpoint status --write-out=json"))[0]["Status"]

    own = status()["header"]["member_id"]
    etcdctl(MEMBERS, f"move-leader {own:x}")
    assert status()["leader"] == own


@contextlib.contextmanager
def writes(what: str) -> t.Iterator[t.Callable[[], None]]:
    """Gives a function that waits for further writes. Afterwards every member must have all that were acknowledged."""
    login = base64.b64encode(f"reader:{small_platform.secret('vault_feeds_password')}".encode()).decode()
    prefix, acknowledged = secrets.token_hex(4), {}

    def write(number: int) -> tuple[int, str]:
        title = f"{prefix}-{number}"
        body = json.dumps({"title": title}).encode()
        answer = visitors.ask("/v1/categories", method="POST", body=body, headers={"Authorization": f"Basic {login}"})
        if answer[0] == 201:
            acknowledged[title] = time.monotonic()
        return answer

    def wait_for_more() -> None:
        count = len(acknowledged)
        support.wait_for("the application writes", lambda: len(acknowledged) > count + 5, 180)

    with visitors.traffic(write, rate=2) as traffic:
        wait_for_more()
        yield wait_for_more
    gap = max(later - earlier for earlier, later in itertools.pairwise(sorted(acknowledged.values())))
    print(f"{what}: {len(acknowledged)} writes acknowledged, {len(traffic.failures)} failed, longest gap {gap:.1f} s")
    assert_healthy()
    for host in MEMBERS:
        assert acknowledged.keys() - psql(host, "SELECT title FROM categories").split() == set(), host


@contextlib.contextmanager
def without(host: str) -> t.Iterator[None]:
    support.cut_power(host)
    try:
        yield
    finally:
        support.switch_on(host)


@pytest.mark.parametrize(("host", "etcd_leader"), [("ha1", "ha1"), ("ha2", "ha3"), ("ha3", "ha3")])
def test_the_loss_of_the_primary_loses_no_write(host, etcd_leader):
    make_primary(host)
    make_etcd_leader(etcd_leader)
    with writes(f"the primary {host} is lost, {etcd_leader} leads etcd") as wait_for_more, without(host):
        wait_for_more()
    assert primary() != host


@pytest.mark.parametrize(("host", "etcd_leader"), [("ha1", "ha1"), ("ha2", "ha2"), ("ha3", "ha3"), ("ha3", "ha1")])
def test_the_loss_of_a_replica_does_not_stop_the_primary(host, etcd_leader):
    if primary() == host:
        make_primary(MEMBERS[MEMBERS.index(host) - 1])
    make_etcd_leader(etcd_leader)
    before = primary()
    started = psql(before, STARTED)
    with writes(f"the replica {host} is lost, {etcd_leader} leads etcd") as wait_for_more, without(host):
        time.sleep(WATCH_SECONDS)
        wait_for_more()
    assert (primary(), psql(before, STARTED)) == (before, started)


def in_client(script: str) -> str:
    """What a script prints in the application's running container."""
    labels = "--filter label=novacorrente.tier=client --filter label=com.docker.compose.service=app"
    # Only the launcher has the secrets.
    command = f"/.platform/busybox sh /.platform/launch.sh sh -c {shlex.quote(script)}"
    return support.ssh("ha4", f"docker exec $(docker ps --quiet {labels}) {command} 2>&1", check=False)


@pytest.mark.parametrize("fails", [False, True], ids=["that succeeds", "that fails halfway while a member is down"])
def test_prepared_statements_work_after_a_migration(fails):
    table = f"migrated_{secrets.token_hex(4)}"

    def read(_number: int = 0) -> tuple[int, str]:
        """Six new clients, which reach the poolers of all members."""
        said = in_client(f'echo "SELECT * FROM {table}" | pgbench --no-vacuum -M prepared -c 6 -t 5 -f - "$URL"')
        return (200 if "processed: 30/30" in said else 500), said

    in_client(f'psql "$URL" -c "CREATE TABLE {table} AS SELECT 1 AS first"')
    assert read()[0] == 200
    migration = f"ALTER TABLE {table} ADD COLUMN second int; {'SELECT 1 / 0' if fails else ''}"
    options = ["-e", rollouts.extra(tier="client", migration=migration)]
    replica = min(set(MEMBERS) - {primary()})
    with without(replica) if fails else contextlib.nullcontext():
        # Without traffic the poolers would close their server connections by themselves.
        with visitors.traffic(read, rate=0.1):
            run = support.playbook("availability-migration", *options, playbook="playbooks/rolling_update.yml")
        status, said = read()
    assert_healthy()
    assert psql(primary(), f"SELECT count(second) FROM {table}") == "0", run.text[-3000:]
    assert status == 200, said
    assert (run.code != 0, f"on {replica} was not told" in run.text) == (fails, fails), run.text[-3000:]
