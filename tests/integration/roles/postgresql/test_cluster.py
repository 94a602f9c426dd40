# SPDX-License-Identifier: GPL-3.0-or-later
"""Three real members on loopback, behind the proxy that an application gets. tests/standins/postgresql_servers.py says what this needs.

Each test leaves a healthy cluster, so any of them can run alone.
"""

from __future__ import annotations

import contextlib
import re
import socket
import ssl
import time
import urllib.request

import postgresql_servers as servers
import pytest
import yaml
from postgresql_backups import ask, cluster
from postgresql_servers import MEMBERS, PORTS, SWITCH, connect, docker, hook, wait_for, writing

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch, gate
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import ClusterError

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("postgresql"), members=3) as found:
        yield found


def replicas(platform):
    primary = platform.primary()
    return [name for name in platform.members if name != primary]


def test_a_new_data_directory_has_the_user_of_the_members_before_patroni_goes_on(platform):
    """As after a power cut during the first start, which may also have left half a directory."""
    script = """
        mkdir -p /data/trial.partial/half && python3 -B /etc/platform/new_cluster.py --username=postgres /data/trial > /dev/null &&
        echo "SELECT rolname FROM pg_authid WHERE rolsuper AND rolcanlogin AND rolpassword IS NOT NULL" | postgres --single -D /data/trial postgres
        ls /data; rm -r /data/trial
    """
    shown = servers.docker("exec", *platform.containers("pg1", "server"), "sh", "-c", script)
    assert 'rolname = "member"' in shown and "trial.partial" not in shown, shown


@pytest.mark.parametrize("mode", servers.PROXIES)
def test_an_application_owns_its_database_and_nothing_else(platform, mode):
    url = platform.url(mode)
    # The second time it gets a server connection that the pooler has reset.
    for _ in range(2):
        assert ask(url, "SELECT current_user, similarity('word', 'word'), '[1,2]'::vector <-> '[1,3]'") == [("owner_shop", 1, 1)]
    assert ask(f"{url}?sslmode=require", "SELECT 1") == [(1,)]
    for other, refusal in ((url.replace("/shop", "/ledger"), "permission denied"), (re.sub(":[0-9a-f]{40}@", ":wrong@", url), "authentication failed")):
        with pytest.raises(Exception, match=refusal):
            ask(other, "SELECT 1")


def test_a_switchover_fails_no_transaction(platform):
    old = platform.primary()
    with writing(platform, "switchover") as writers:
        shown = platform.play((old, [hook("drain", vars={"postgresql_drain_timeout": 5}), hook("undrain")]))
    print("held for", re.findall(r'"paused_seconds": ([0-9.]+)', shown))
    assert platform.primary() != old
    # A connection is closed once for the switchover if it is a session, and once if it went through the drained member.
    assert (writers["short"].errors, len(writers["kept"].errors) <= 1, len(writers["session"].errors) <= 2) == ([], True, True)
    platform.wait_until_healthy()


@pytest.mark.rare
def test_a_long_transaction_keeps_the_primary(platform):
    old = platform.primary()
    with contextlib.closing(connect(platform.url("transaction"))) as connection:
        connection.cursor().execute("SELECT 1")
        shown = platform.play((old, [hook("drain", vars={"postgresql_pause_timeout": 1})]), succeeds=False)
        connection.commit()
    assert "did not end within 1 s" in shown and platform.primary() == old
    assert [ask(platform.url(mode), "SELECT 1") for mode in servers.PROXIES] == [[(1,)]] * 2


@pytest.mark.rare
def test_a_pause_that_nobody_ends_ends_by_itself(platform):
    for name in MEMBERS:
        with platform.cluster().pooler(name, "transaction") as console:
            console.rows("PAUSE")
    assert ask(platform.url("transaction"), "SELECT 1") == [(1,)]
    for name in MEMBERS:
        with platform.cluster().pooler(name, "transaction") as console:
            wait_for("it has resumed", lambda console=console: {"key": "paused", "value": "no"} in console.rows("SHOW STATE"))


@pytest.mark.rare
def test_a_rolling_restart_with_a_lower_limit_and_new_logins_loses_no_write(platform):
    platform.variables.update(postgresql_max_connections=100, postgresql_parameters={"work_mem": "7MB"}, postgresql_member_password="another password")
    platform.variables.update(platform_logins="b")
    with writing(platform, "roll") as writers:
        platform.roll()
    platform.login = "_b"
    assert writers["short"].errors == []
    for name in MEMBERS:
        with platform.cluster().server(name) as session:
            assert [session.value(f"SHOW {each}") for each in ("max_connections", "work_mem")] == ["100", "7MB"]


def test_a_killed_primary_is_replaced_and_comes_back_as_a_replica(platform):
    old = platform.primary()
    with writing(platform, "kill") as writers:
        docker("kill", *platform.containers(old))
        wait_for("another is the primary", lambda: platform.primary() != old)
        for writer in writers.values():
            writer.goes_on()
        assert f"PG_LAST_REPLICA {platform.primary()}" in platform.findings("before", platform.primary())
        docker("start", *platform.containers(old))
        platform.wait_until_healthy()
    assert platform.primary() != old and [error for writer in writers.values() for error in writer.errors if "read-only" in error] == []


@pytest.mark.rare
def test_a_primary_whose_patroni_hangs_acknowledges_nothing_once_it_is_replaced(platform):
    old = platform.primary()
    signal = ["exec", *platform.containers(old, "server"), "sh", "-c"]
    patroni = "$(grep -l '^patroni' /proc/[0-9]*/comm | cut -d/ -f3)"
    with writing(platform, "hang") as writers:
        docker(*signal, f"kill -STOP {patroni}")
        try:
            wait_for("there are two primaries", lambda: "PG_TWO_PRIMARIES" in platform.findings())
            with platform.cluster().server(old, "shop") as session:
                wait_for("both replicas have left it", lambda: not session.value("SELECT count(*) FROM pg_stat_replication"))
                with pytest.raises(ClusterError, match="no answer"):
                    session.rows("INSERT INTO writes VALUES ('on the old primary', 0)")
            for writer in writers.values():
                writer.goes_on()
        finally:
            docker(*signal, f"kill -CONT {patroni}")
        platform.wait_until_healthy()
    with platform.cluster().server(old, "shop") as session:
        assert session.rows("SELECT pg_is_in_recovery() AS replica, count(*) FROM writes WHERE writer = 'on the old primary'") == [
            {"replica": True, "count": 0}
        ]


@pytest.mark.rare
def test_empty_members_wait_for_the_one_that_has_the_data(platform):
    keeper, system = replicas(platform)[0], platform.sql("SELECT system_identifier FROM pg_control_system()")
    empty = [name for name in MEMBERS if name != keeper]
    docker("stop", *(name for member in MEMBERS for name in platform.containers(member, "server")))
    docker("stop", *(name for member in MEMBERS for name in platform.containers(member, "etcd")))
    # The worst case: two members have lost everything, and the third, a replica, its etcd.
    for member in MEMBERS:
        platform.wipe(member, "etcd", *(["server"] if member in empty else []))

    def says(member, service, text):
        return text in docker("logs", f"--since={since}", *platform.containers(member, service))

    since = time.time()
    docker("start", *(name for member in empty for name in platform.containers(member, "etcd", "server")))
    wait_for("etcd waits", lambda: all(says(member, "etcd", f"Waiting for {keeper} to answer") for member in empty))
    docker("start", *platform.containers(keeper, "etcd"))
    wait_for("Patroni waits", lambda: any(says(member, "server", f"Waiting for {keeper} to answer") for member in empty))
    docker("start", *platform.containers(keeper, "server"))
    platform.wait_until_healthy()
    assert platform.sql("SELECT system_identifier FROM pg_control_system()") == system
    platform.converge()


def test_a_member_that_lost_its_disk_joins_again(platform):
    member = replicas(platform)[0]
    docker("kill", *platform.containers(member))
    platform.wipe(member, "etcd", "server")
    docker("start", *platform.containers(member))
    platform.wait_until_healthy()
    assert member in [each.name for each in gate.candidates(fetch.fetch(platform.cluster()))]


@pytest.mark.rare
def test_a_renewed_certificate_needs_no_restart(platform):
    def started():
        return docker("inspect", "--format={{.State.StartedAt}}", *platform.containers("pg1"))

    def shows_new(port):
        context = ssl.create_default_context(cafile=platform.authority.file)
        with socket.create_connection((MEMBERS["pg1"], PORTS[port]), 30) as stream:
            if port in ("server", "session_pooler"):
                stream.sendall((8 << 32 | 80877103).to_bytes(8, "big"))
                stream.recv(1)
            with context.wrap_socket(stream, server_hostname="pg1") as secured:
                return secured.getpeercert(True) == ssl.PEM_cert_to_DER_cert(platform.leaves["pg1"]["platform_leaf_certificate"])

    before = started()
    platform.issue()
    with writing(platform, "renewal") as writers:
        platform.converge()
        for port in ("server", "session_pooler", "session", "transaction", "router", "patroni", "etcd", "exporter"):
            wait_for(f"{port} shows the new certificate", lambda port=port: shows_new(port), 120)
    assert (started(), [error for writer in writers.values() for error in writer.errors]) == (before, [])


@pytest.mark.parametrize(
    ("variables", "refusal"),
    [
        ({"postgresql_parameters": {"work_mem": "much"}}, "invalid value for parameter"),
        ({"postgresql_parameters": {"shared_preload_libraries": "citus"}}, "names citus"),
    ],
)
def test_a_wrong_parameter_is_refused_before_any_change(platform, variables, refusal):
    assert refusal in platform.play(("pg1", [hook("main", vars=variables), SWITCH]), succeeds=False)


@pytest.mark.rare
def test_another_major_version_is_refused_before_any_change(platform):
    member = replicas(platform)[0]
    file = platform.home / member / "postgresql/data/server/pgdata/PG_VERSION"
    docker("stop", *platform.containers(member, "server"))
    file.write_text("16\n")
    try:
        shown = platform.play((member, [hook("main", vars={"postgresql_pool_size": 21}), SWITCH]), succeeds=False)
    finally:
        file.write_text("17\n")
        docker("start", *platform.containers(member, "server"))
    assert "has PostgreSQL 17, and the data are of version 16" in shown
    platform.wait_until_healthy()


@pytest.mark.rare
@pytest.mark.parametrize("is_listed", [True, False])
def test_a_removed_user_leaves_its_data(platform, is_listed):
    user = {"name": "reports", "password": "of reports", "database": "reports"}
    platform.play(("pg1", [hook("settle", vars={"postgresql_accounts": [user]})]))
    url = re.sub(r"//.*@(.*)/shop", r"//reports:of%20reports@\1/reports", platform.url("session"))
    ask(url, "SET ROLE NONE", "CREATE TABLE kept AS SELECT 1 AS one")
    accounts = [{**user, "state": "absent"}] if is_listed else []
    platform.play(("pg1", [hook("settle", vars={"postgresql_accounts": accounts})]))
    assert platform.sql("SELECT tableowner, to_regrole('reports') FROM pg_tables WHERE tablename = 'kept'", "reports") == [("owner_reports", None)]
    platform.sql("DROP DATABASE reports WITH (FORCE)")


@pytest.mark.rare
def test_a_user_works_in_its_former_database_until_that_is_no_longer_listed(platform):
    def settle(**keys):
        user = {"name": "mover", "password": "of mover", **keys}
        platform.play(("pg1", [hook("settle", vars={"postgresql_accounts": [user]})]))

    def role_in(database):
        url = re.sub(r"//.*@(.*)/shop", rf"//mover:of%20mover@\1/{database}", platform.url("session"))
        return ask(url, "CREATE TABLE IF NOT EXISTS kept ()", "SELECT current_user")[0][0]

    settle(database="one")
    settle(database="two", former_databases=["one", "never"])
    assert (role_in("one"), role_in("two")) == ("owner_one", "owner_two")
    settle(database="two")
    assert platform.sql("SELECT has_database_privilege('mover', 'one', 'CONNECT')") == [(False,)]
    assert role_in("two") == "owner_two"
    settle(state="absent")
    for database in ("one", "two"):
        platform.sql(f"DROP DATABASE {database} WITH (FORCE)")


@pytest.mark.rare
def test_a_changed_collation_is_reported_until_its_indexes_are_rebuilt(platform):
    def warned():
        """The statements that the run asks for, by database."""
        shown = platform.play(("pg1", [hook("settle", vars={"platform_secure_logging": True})]))
        return dict(re.findall(r"WARNING.*sort order.* the database (\w+).*run: (.*);", shown))

    platform.sql("CREATE DATABASE sorted TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'pt'")
    platform.sql("""
        CREATE TABLE "Column" (name text COLLATE "pt-x-icu" UNIQUE);
        CREATE DOMAIN word AS text COLLATE "pt-x-icu";
        CREATE TABLE domain (name word UNIQUE);
        CREATE TABLE predicate (name text);
        CREATE INDEX ON predicate (name) WHERE name > 'm' COLLATE "pt-x-icu";
        CREATE TABLE unaffected (name text UNIQUE)
    """)
    assert warned() == {}
    # As if an image with an older ICU had created them.
    platform.sql("UPDATE pg_collation SET collversion = '1.0' WHERE collprovider = 'i'")
    platform.sql("UPDATE pg_database SET datcollversion = '1.0' WHERE datname = 'sorted'")
    advice = warned()
    rebuilds = "".join(f"REINDEX TABLE CONCURRENTLY public.{name}; " for name in ('"Column"', "domain", "predicate"))
    assert advice == {
        "shop": rebuilds + 'ALTER COLLATION "pt-x-icu" REFRESH VERSION',
        "sorted": "REINDEX DATABASE CONCURRENTLY sorted; ALTER DATABASE sorted REFRESH COLLATION VERSION",
    }
    for database, statements in advice.items():
        for statement in statements.split(";"):
            platform.sql(statement, database)
    assert warned() == {}
    platform.sql("DROP DATABASE sorted")


def test_every_metric_of_the_alerts_is_there(platform):
    context, address = ssl.create_default_context(cafile=platform.authority.file), MEMBERS[platform.primary()]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    text = "".join(opener.open(f"https://{address}:{PORTS[port]}/metrics", timeout=60).read().decode() for port in ("exporter", "patroni"))
    alerts = yaml.safe_load((servers.ROLE / "meta/tier.yml").read_text())["alerts"]
    used = {name for alert in alerts for name in re.findall(r"\b(?:pg|patroni)_\w+", alert["expr"])}
    assert used - set(re.findall(r"^\w+", text, re.MULTILINE)) == set()
    assert re.findall(r"^pg_scrape_collector_success.* 0$", text, re.MULTILINE) == []
