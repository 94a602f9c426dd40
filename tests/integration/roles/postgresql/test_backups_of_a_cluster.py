# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups through failovers, and restores that are killed, with three real members on loopback."""

from __future__ import annotations

import contextlib
import shutil
import time

import postgresql_servers as servers
import pytest
from postgresql_backups import ask, cluster, folders, rebuild, restoring
from postgresql_servers import docker, wait_for

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import ClusterError

pytestmark = [pytest.mark.servers, pytest.mark.rare, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("postgresql"), members=3) as found:
        yield found


def test_a_backup_does_not_take_a_primary_whose_patroni_hangs(platform, backups):
    """The collector also gets log from it that the new primary never had."""
    old = platform.primary()
    backups.config["members"].sort(key=lambda address: not address.startswith(platform.members[old]))
    sending = ["exec", *platform.containers(old, "server"), "sh", "-c", 'kill -"$0" $(cat /tmp/patroni.pid)']
    with backups.collector():
        first = backups.back_up()
        docker(*sending, "STOP")
        try:
            wait_for("there are two primaries", lambda: "PG_TWO_PRIMARIES" in platform.findings())
            with platform.cluster().server(old, "shop") as session:
                session.rows("SET synchronous_commit = local; CREATE TABLE public.discarded (); SELECT pg_switch_wal()")
            ask(platform.url("session"), "CREATE TABLE after_the_failover ()")
            backups.run("run")
        finally:
            docker(*sending, "CONT")
            platform.wait_until_healthy()
    assert (backups.manifest()["timeline"], backups.manifest()["from"]) == (first["timeline"] + 1, first["from"])
    backups.restore(None, "--only=shop")
    assert platform.sql("SELECT relname FROM pg_class WHERE relname IN ('discarded', 'after_the_failover')") == [("after_the_failover",)]


def test_the_collector_never_counts_as_the_synchronous_replica(platform, backups):
    primary = platform.primary()
    replicas = [name for member in platform.members if member != primary for name in platform.containers(member, "server")]
    waiting = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    with backups.collector():
        backups.back_up()
        docker("stop", *replicas)
        try:
            wait_for("any client may be the replica", lambda: "*" in platform.sql("SHOW synchronous_standby_names")[0][0])
            psql = ["psql", "--host=/tmp", f"--port={servers.PORTS['server']}", "--username=postgres", "--command=CREATE TABLE unreplicated ()", "shop"]
            docker("exec", "--detach", *platform.containers(primary, "server"), *psql)
            wait_for("the commit waits", lambda: platform.sql(waiting) == [(1,)])
            platform.sql("SELECT pg_switch_wal()")
            backups.run("run")
            time.sleep(11)  # the interval of pg_receivewal's reports
            assert platform.sql(waiting) == [(1,)]
        finally:
            docker("start", *replicas)
            platform.wait_until_healthy()


# Before which call the restore is killed, its options, and whether the data are replaced nevertheless.
STEPS = {
    "sending": ("postgresql.physical.Receiver.send:30", [], False),
    "prepared": ("postgresql.physical.commit:1", [], False),
    "committed": ("postgresql.physical.Receiver.close:1", [], True),
    "exchanged": ("backup.attempts.Attempt.complete:1", ["--only=shop"], True),
}


def states(platform):
    """What each member has, as far as it answers."""
    found = []
    for member in platform.members:
        with contextlib.suppress(ClusterError), platform.cluster().server(member, "shop") as session:
            found.append(session.value("SELECT word FROM public.state"))
    return found


def set_state(platform, word):
    platform.sql(f"DROP TABLE IF EXISTS public.state; CREATE TABLE public.state AS SELECT '{word}' AS word")


def assert_state(platform, word):
    wait_for(f"all members have {word!r}", lambda: states(platform) == [word] * 3)
    platform.wait_until_healthy()
    wait_for("nothing is left of the restore", lambda: folders(platform) <= {"pgdata", "replaced"}, 60)


@pytest.mark.parametrize("step", ["sending", "exchanged"])
def test_everything_works_after_a_killed_restore(platform, backups, step):
    call, options, replaces = STEPS[step]
    set_state(platform, "backed up")
    with backups.collector():
        backups.back_up()
        set_state(platform, "live")
        with backups.start(*restoring(None, *options), stop_at=call) as restore:
            backups.run("ledger")
            restore.kill()
        assert_state(platform, "backed up" if replaces else "live")
        set_state(platform, "after the kill")
        moment = backups.back_up()["to"] - 0.002
        backups.run("drill")
        set_state(platform, "damaged")
        backups.restore(moment, *options)
        assert_state(platform, "after the kill")
        backups.back_up()
    rebuild(platform)
    shutil.rmtree(backups.home / "sets")
    assert "physically" in backups.recover()["notes"][0]
    assert_state(platform, "after the kill")


@pytest.mark.parametrize(("step", "word"), [("prepared", "live"), ("committed", "backed up")])
def test_all_members_or_none_exchange_their_data_after_a_power_cut(platform, backups, step, word):
    everything = [name for member in platform.members for name in platform.containers(member, "server", "etcd")]
    set_state(platform, "backed up")
    backups.back_up()
    set_state(platform, "live")
    with backups.start(*restoring(), stop_at=STEPS[step][0]) as restore:
        docker("kill", *everything, check=False)
        restore.kill()
    docker("start", *everything)
    assert_state(platform, word)
