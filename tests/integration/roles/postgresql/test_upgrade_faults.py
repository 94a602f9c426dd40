# SPDX-License-Identifier: GPL-3.0-or-later
"""Faults at exact points of a major upgrade, on three real members under writes. postgresql_servers.py says what it needs."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import shutil
import signal

import postgresql_servers as servers
import pytest
from postgresql_servers import docker, hook, writing
from postgresql_versions import CONTENT, NEW, OLD, SCHEMA, add_next_version

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import poolers
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import ClusterError
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.upgrade_switch import MAJOR, Switch

pytestmark = [
    pytest.mark.servers,
    pytest.mark.rare,
    pytest.mark.skipif(not (servers.IMAGE and shutil.which("micromamba")), reason="needs POSTGRESQL_TEST_IMAGE and micromamba"),
]
TIMEOUT = 120


def create(platform):
    """A cluster of the old version, on an image that has both."""
    for image in (servers.IMAGE, add_next_version(servers.IMAGE)):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(servers, "IMAGE", image)
            platform.variables["platform_images"]["postgresql"] = image
            platform.converge()
    platform.sql(f"SET ROLE postgres; {SCHEMA}")


@pytest.fixture(scope="module")
def members(tmp_path_factory):
    found = servers.Platform(tmp_path_factory.mktemp("upgrade"))
    try:
        create(found)
        found.start_proxies()
        yield found
    finally:
        found.remove()


@pytest.fixture
def platform(members):
    """Of the old version. Afterwards every member must have the same data as before."""
    if members.sql(MAJOR) != [(OLD,)]:
        members.lose_all()
        create(members)
    before = answers(members, CONTENT)
    yield members
    assert answers(members, CONTENT) == before


def answers(platform, statement):
    platform.wait_until_healthy()
    found = set()
    for name in platform.members:
        with platform.cluster().server(name, "shop", 60) as session:
            found.add(session.value(statement))
    return found


def volume(platform, name):
    return platform.home / name / "postgresql/data/server"


def steps(platform, *names, succeeds=True):
    options = {"version": NEW, "timeout": TIMEOUT}
    tasks = [hook("upgrade_step", vars={"__postgresql_step": name, "__postgresql_upgrade": options}) for name in names]
    return platform.play(("postgresql", tasks), succeeds=succeeds)


def switch(platform, point="", fault=None, timeout=TIMEOUT):
    class Faulty(Switch):
        def reached(self, part):
            super().reached(part)
            if part == point:
                fault()

    primary = platform.primary()
    faulty = Faulty(platform.cluster(), primary, *platform.containers(primary, "server"), str(volume(platform, primary)))
    faulty.run(NEW, 3, timeout)
    print(faulty.seconds)


def a_replica(platform):
    return min(set(platform.members) - {platform.primary()})


def switch_and_die(platform, point):
    arguments = (platform, point, lambda: os.kill(os.getpid(), signal.SIGKILL))
    process = multiprocessing.get_context("fork").Process(target=switch, args=arguments)
    process.start()
    process.join()
    assert process.exitcode == -signal.SIGKILL
    # Their health check would do it after a minute.
    for name in platform.members:
        for mode in poolers.MODES:
            with platform.cluster().pooler(name, mode) as console:
                poolers.tell(console, "RESUME")


def test_the_check_names_what_pg_upgrade_cannot_convert(platform):
    platform.sql("CREATE TABLE unconvertible (function regproc)")
    try:
        assert "public.unconvertible.function" in steps(platform, "check", succeeds=False)
    finally:
        platform.sql("DROP TABLE unconvertible")
    assert not (volume(platform, platform.primary()) / "upgrade").exists()


def test_a_long_transaction_stops_the_upgrade_and_is_not_aborted(platform):
    with contextlib.closing(servers.connect(platform.url("transaction"))) as connection:
        connection.cursor().execute("SELECT 1")
        with pytest.raises(ClusterError, match="Nothing was changed: transactions through"):
            switch(platform)
        connection.commit()


def test_a_slow_conversion_is_rolled_back(platform):
    with writing(platform, "slow") as writers, pytest.raises(ClusterError, match=r"rolled back.*longer than"):
        switch(platform, timeout=1)
    assert (answers(platform, MAJOR), writers["kept"].errors) == ({OLD}, [])


def test_a_module_that_is_killed_before_the_decision_leaves_the_old_version(platform):
    with writing(platform, "killed early"):
        switch_and_die(platform, "sent")
        assert answers(platform, MAJOR) == {OLD}


def test_a_replica_replaces_a_primary_that_is_lost_before_the_decision(platform):
    old = platform.primary()
    container = platform.containers(old, "server")
    with writing(platform, "primary"), pytest.raises(ClusterError, match="rolled back"):
        switch(platform, "sent", lambda: docker("kill", *container))
    docker("start", *container)
    assert answers(platform, MAJOR) == {OLD} and platform.primary() != old


def test_replicas_keep_their_files_and_can_take_over(platform):
    ((table,),) = platform.sql("SELECT pg_relation_filepath('things')")
    files = [volume(platform, name) / "pgdata" / table for name in platform.members]
    with writing(platform, "upgrade") as writers:
        switch(platform)
    assert (writers["kept"].errors, writers["short"].errors) == ([], [])
    assert answers(platform, MAJOR) == {NEW} and [file.stat().st_nlink for file in files] == [2, 2, 2]
    shown = steps(platform, "update", "clean")
    assert "things_name_key rebuilt" in shown and "things_note rebuilt" in shown and "vector updated" in shown
    assert [file.stat().st_nlink for file in files] == [1, 1, 1]
    old = platform.primary()
    platform.play((old, [hook("drain"), hook("undrain")]))
    assert platform.primary() != old
    assert platform.sql("INSERT INTO cache VALUES (2); SELECT * FROM cache") == [(2,)]
    check = ["pg_amcheck", "--host=/tmp", "--username=postgres", "--all", "--install-missing", "--heapallindexed"]
    docker("exec", *platform.containers(platform.primary(), "server"), *check, f"--port={servers.PORTS['server']}")


def test_members_complete_the_switch_if_the_module_is_killed_after_the_decision(platform):
    with writing(platform, "killed late"):
        switch_and_die(platform, "decided")
        assert answers(platform, MAJOR) == {NEW}
    assert "old data directory removed" in steps(platform, "check", "switch", "update", "clean")
