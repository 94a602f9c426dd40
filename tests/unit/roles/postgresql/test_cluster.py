# SPDX-License-Identifier: GPL-3.0-or-later
"""Three real members on loopback, behind the proxy that an application gets. tests/standins/postgresql_servers.py says what this needs.

Each test leaves a healthy cluster, so any of them can run alone.
"""

from __future__ import annotations

import contextlib
import json
import re
import socket
import ssl
import time
import urllib.request

import postgresql_servers as servers
import pytest
import yaml
from backup_program import code, part, settings_in
from postgresql_servers import MEMBERS, PORTS, SWITCH, connect, docker, hook, wait_for, writing

from ansible_collections.novacorrente.platform.plugins.module_utils._gates import postgresql, postgresql_fetch
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import ClusterError

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    found = servers.Platform(tmp_path_factory.mktemp("postgresql"))
    try:
        found.converge()
        found.start_proxies()
        yield found
    finally:
        found.remove()


def ask(url, *statements):
    """The last statement's rows, as an application gets them."""
    with contextlib.closing(connect(url)) as connection, connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
        return cursor.fetchall() if cursor.description else []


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


def test_a_second_run_changes_nothing(platform):
    assert re.findall(r"changed=(\d+)", platform.converge()) == ["0"] * 3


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


def test_a_long_transaction_keeps_the_primary(platform):
    old = platform.primary()
    with contextlib.closing(connect(platform.url("transaction"))) as connection:
        connection.cursor().execute("SELECT 1")
        shown = platform.play((old, [hook("drain", vars={"postgresql_pause_timeout": 1})]), succeeds=False)
        connection.commit()
    assert "did not end within 1 s" in shown and platform.primary() == old
    assert [ask(platform.url(mode), "SELECT 1") for mode in servers.PROXIES] == [[(1,)]] * 2


def test_a_pause_that_nobody_ends_ends_by_itself(platform):
    for name in MEMBERS:
        with platform.cluster().pooler(name, "transaction") as console:
            console.rows("PAUSE")
    assert ask(platform.url("transaction"), "SELECT 1") == [(1,)]
    for name in MEMBERS:
        with platform.cluster().pooler(name, "transaction") as console:
            wait_for("it has resumed", lambda console=console: {"key": "paused", "value": "no"} in console.rows("SHOW STATE"))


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
    assert member in [each.name for each in postgresql.candidates(postgresql_fetch.fetch(platform.cluster()))]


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
        ({"postgresql_parameters": {"work_men": "1MB"}}, "unrecognized configuration parameter"),
        ({"postgresql_parameters": {"work_mem": "much"}}, "invalid value for parameter"),
        ({"postgresql_parameters": {"shared_preload_libraries": "citus"}}, "names citus"),
    ],
)
def test_a_wrong_parameter_is_refused_before_any_change(platform, variables, refusal):
    assert refusal in platform.play(("pg1", [hook("main", vars=variables), SWITCH]), succeeds=False)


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


def test_a_removed_user_leaves_its_data(platform):
    user = {"name": "reports", "password": "of reports", "database": "reports"}
    platform.play(("pg1", [hook("settle", vars={"postgresql_accounts": [user]})]))
    url = re.sub(r"//.*@(.*)/shop", r"//reports:of%20reports@\1/reports", platform.url("session"))
    ask(url, "SET ROLE NONE", "CREATE TABLE kept AS SELECT 1 AS one")
    platform.play(("pg1", [hook("settle", vars={"postgresql_accounts": [{**user, "state": "absent"}]})]))
    assert platform.sql("SELECT tableowner, to_regrole('reports') FROM pg_tables WHERE tablename = 'kept'", "reports") == [("owner_reports", None)]
    platform.sql("DROP DATABASE reports WITH (FORCE)")


def test_every_metric_of_the_alerts_is_there(platform):
    context, address = ssl.create_default_context(cafile=platform.authority.file), MEMBERS[platform.primary()]
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    text = "".join(opener.open(f"https://{address}:{PORTS[port]}/metrics", timeout=60).read().decode() for port in ("exporter", "patroni"))
    alerts = yaml.safe_load((servers.ROLE / "meta/tier.yml").read_text())["alerts"]
    used = {name for alert in alerts for name in re.findall(r"\b(?:pg|patroni)_\w+", alert["expr"])}
    assert used - set(re.findall(r"^\w+", text, re.MULTILINE)) == set()
    assert re.findall(r"^pg_scrape_collector_success.* 0$", text, re.MULTILINE) == []


@pytest.fixture
def backups(platform, tmp_path, monkeypatch):
    """The settings of platform-backup with a repository of restic. Its throw-away server listens on loopback, instead of in a network of its own."""
    containers, address = part("containers"), "127.0.31.9"
    real = containers.docker

    def confined(verb, *words, **options):
        return real(verb, *(servers.CONFINED if verb == "run" else ()), *words, **options)

    def start(self, name, image, *command, options=(), entrypoint=""):
        fixed = ["--detach", f"--name={self.prefix}.{name}", "--network=host", *containers.CONFINED, *options, f"--entrypoint={entrypoint}"]
        confined("run", *fixed, image, *command, f"--listen_addresses={address}")
        return address

    monkeypatch.setattr(containers, "LABEL", servers.PREFIX)
    monkeypatch.setattr(containers, "docker", confined)
    monkeypatch.setattr(containers.Scratch, "start", start)
    monkeypatch.setattr(containers.Scratch, "__enter__", lambda self: self)
    monkeypatch.setattr(containers.Scratch, "remove", lambda self: docker("rm", "--force", "--volumes", f"{self.prefix}.postgresql"))
    config = {
        "image": servers.IMAGE, "members": [f"{host}:{PORTS['server']}" for host in MEMBERS.values()], "port": PORTS["server"], "libraries": "",
        "username": "backup", "password": servers.SECRETS["backup_postgresql_password"], "base_hours": 24,
    }  # fmt: skip
    (tmp_path / "repository").mkdir()
    return settings_in(tmp_path, ca_file=str(platform.authority.file), repositories=(str(tmp_path / "repository"),), tiers={"postgresql": config})


def back_up(settings):
    assert part("jobs").enter(settings) == {}
    state = part("jobs").back_up(settings, "postgresql")
    assert (state["problem"], state["kept"]) == ("", 1)
    return json.loads((settings.set_of("postgresql") / "manifest.json").read_text())


def restore(settings, moment, only=""):
    login = {"username": "admin", "password": servers.SECRETS["postgresql_admin_password"]}
    return part("restore").into_place(settings, ["postgresql"], moment, {"postgresql": login}, only, safety=False)["postgresql"]


def test_a_restore_has_exactly_the_rows_from_before_its_moment(platform, backups):
    url = platform.url("transaction")
    ask(url, "CREATE TABLE moments (number int PRIMARY KEY, words text, place vector(2))", "CREATE INDEX ON moments USING gin (words gin_trgm_ops)")
    first = back_up(backups)
    ask(url, "INSERT INTO moments SELECT generate_series(1, 10)")
    # The log goes on across a switchover, and across a new base.
    platform.play((platform.primary(), [hook("drain"), hook("undrain")]))
    platform.wait_until_healthy()
    with contextlib.closing(connect(url)) as open_one:
        open_one.cursor().execute("INSERT INTO moments VALUES (100)")
        ask(url, "INSERT INTO moments VALUES (11)")
        moment = time.time()
        open_one.commit()
    ask(url, "DELETE FROM moments WHERE number < 6")
    backups.tiers["postgresql"]["base_hours"] = 0
    second = back_up(backups)
    assert (second["timeline"], len(second["bases"]), second["from"], "gap" in second) == (first["timeline"] + 1, 2, first["from"], False)
    with contextlib.closing(connect(platform.url("session"))) as connected:
        connected.cursor().execute("SELECT 1")
        report = restore(backups, moment, "shop")
    assert (report["wrong"], report["lost"]) == ([], [])
    assert ask(url, "SELECT number FROM moments ORDER BY 1") == [(number,) for number in range(1, 12)]
    ask(url, "ALTER TABLE moments ADD COLUMN still_the_owner int", "DROP TABLE moments")
    assert platform.sql("SELECT datname, has_database_privilege('public', oid, 'CONNECT') FROM pg_database WHERE datname ~ '^shop'") == [("shop", False)]
    assert code(lambda: restore(backups, moment, "absent")) == "NOT_THERE"
    backups.tiers["postgresql"]["base_hours"] = 24
    assert back_up(backups)["bases"] == second["bases"][1:]


def test_a_drill_passes_and_fails_on_a_missing_or_damaged_segment(platform, backups):
    back_up(backups)
    for _ in range(2):
        platform.sql("SELECT pg_logical_emit_message(true, 'test', 'filler'), pg_switch_wal()")
    manifest, home = back_up(backups), backups.set_of("postgresql")

    def drill():
        return part("restore").drill(backups, ["postgresql"], None)["wrong"]

    def keep(later):
        part("repository").Repository(backups, "postgresql", backups.repositories[0]).add(home, manifest["from"], manifest["to"] + later)

    assert drill() == []
    segment = home / manifest["slices"][-2]["file"]
    segment.write_bytes(bytes(segment.stat().st_size))
    keep(1)
    assert "NO_START" in drill()[0]
    segment.unlink()
    keep(2)
    assert f"SLICE_MISSING: The WAL file {manifest['slices'][-2]['file']} is missing" in drill()[0]
    assert "damaged" in back_up(backups)["notes"][0]


def test_a_server_that_stays_outlives_the_restored_files(platform, backups):
    ask(platform.url("session"), "CREATE TABLE wanted AS SELECT 7 AS number")
    back_up(backups)
    program, scratch = part("restore"), part("containers").Scratch(backups.directory / "key", "stays")
    try:
        with program.room(backups):
            revived = program.bring_back(backups, "postgresql", program.find(backups, "postgresql", None), None, scratch).revived
        url = f"postgresql://postgres:{revived.password}@{revived.address}:{PORTS['server']}/shop"
        assert ask(url, "CHECKPOINT", "SELECT number FROM wanted") == [(7,)]
    finally:
        scratch.remove()


def test_a_backup_that_is_killed_after_it_has_collected_leaves_no_gap(platform, backups):
    first, file = back_up(backups), backups.set_of("postgresql") / "manifest.json"
    for _ in range(2):
        platform.sql("SELECT pg_logical_emit_message(true, 'test', 'filler'), pg_switch_wal()")
    back_up(backups)
    file.write_text(json.dumps(first))
    assert back_up(backups)["from"] == first["from"]


def test_backups_begin_again_when_the_server_has_dropped_their_log(platform, backups):
    first = back_up(backups)
    for _ in range(18):
        platform.sql("SELECT pg_logical_emit_message(true, 'test', 'filler'), pg_switch_wal()")
    platform.sql("CHECKPOINT")
    second = back_up(backups)
    assert second["gap"] == second["from"] > first["to"] and "no longer keeps the log" in second["notes"][0]
    assert back_up(backups)["from"] == second["from"]


def test_data_come_back_into_a_new_cluster(platform, backups):
    ask(platform.url("session"), "CREATE TABLE survivor AS SELECT 42 AS answer")
    first = back_up(backups)
    platform.lose_all()
    platform.converge()
    report = restore(backups, None)
    assert (report["wrong"], report["lost"]) == ([], [])
    assert ask(platform.url("session"), "SELECT answer FROM survivor") == [(42,)]
    assert back_up(backups)["system"] != first["system"]
    assert re.findall(r"changed=(\d+)", platform.converge()) == ["0"] * 3


def test_one_member_serves_and_grows_to_three(platform):
    platform.lose_all()
    platform.members = {"pg1": MEMBERS["pg1"]}
    platform.converge()
    with writing(platform, "growth"):
        platform.members = dict(MEMBERS)
        platform.play(
            ("postgresql", [hook("main")]), ("pg2,pg3", [SWITCH]), ("pg1", [hook("settle_new"), *servers.TURN, hook("settle"), servers.gate("final")])
        )
    assert platform.primary() != "pg1" and platform.sql("SHOW synchronous_standby_names")[0][0].startswith("ANY 1")
