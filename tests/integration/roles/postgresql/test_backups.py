# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups, drills and restores of one real member on loopback. tests/standins/postgresql_servers.py says what this needs."""

from __future__ import annotations

import json
import re
import signal
import time

import postgresql_servers as servers
import pytest
from backup_program import part
from postgresql_backups import ask, cluster, folders, rebuild, restoring, result_of
from postgresql_servers import wait_for

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]


@pytest.fixture(scope="module")
def platform(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("postgresql"), members=1) as found:
        yield found


@pytest.fixture
def url(platform):
    """Of an application with the table `notes`, which has the number 1."""
    for (name,) in platform.sql("SELECT datname FROM pg_database WHERE datname ~ '-|^other$'", "postgres"):
        platform.sql(f'DROP DATABASE "{name}" WITH (FORCE)', "postgres")
    found = platform.url("session")
    ask(found, "DROP TABLE IF EXISTS notes", "CREATE TABLE notes (number int PRIMARY KEY)", "INSERT INTO notes VALUES (1)")
    return found


def notes(platform, database="shop"):
    return [number for (number,) in platform.sql("SELECT number FROM public.notes ORDER BY 1", database)]


def fill_segments(platform, count):
    """The slot's limit is 16 of them."""
    for number in range(count):
        platform.sql(f"SELECT pg_logical_emit_message(true, 'test', 'filler {number}'), pg_switch_wal(), pg_sleep(0.3)")
    platform.sql("CHECKPOINT")


def databases(platform):
    return {name for (name,) in platform.sql("SELECT datname FROM pg_database WHERE datname ~ '^shop'")}


@pytest.mark.rare
def test_the_second_in_which_the_first_backup_begins_can_be_restored(platform, backups, url):
    first = backups.back_up()["from"]
    ask(url, "DELETE FROM notes")
    backups.restore(int(first))
    assert notes(platform) == [1]


@pytest.mark.rare
def test_a_backup_with_the_leftover_of_a_killed_restore_can_be_restored(platform, backups, url):
    platform.sql('CREATE DATABASE "shop-restoring"')
    backups.back_up()
    for options in (["--only=shop"], []):
        ask(url, "DELETE FROM notes")
        backups.restore(None, *options)
        assert notes(platform) == [1]
    assert databases(platform) == {"shop"}


@pytest.mark.rare
def test_a_drill_fails_on_data_that_a_restore_of_one_database_would_refuse(platform, backups, url):
    function = "CREATE OR REPLACE FUNCTION allowed() RETURNS bool LANGUAGE sql AS 'SELECT {}'"
    ask(url, function.format("true"), "ALTER TABLE notes ADD CHECK (allowed())", function.format("false"))
    backups.back_up()
    assert "violates check constraint" in backups.refusal("drill")
    assert "violates check constraint" in backups.refusal(*restoring(None, "--only=shop"))
    assert databases(platform) == {"shop"}
    rebuild(platform)
    backups.recover()
    assert notes(platform) == [1]


@pytest.mark.rare
def test_writes_during_the_restore_of_a_database_are_kept_and_backed_up(platform, backups, url):
    with backups.collector():
        first = backups.back_up()
        restore = backups.start(*restoring(None, "--only=shop"), stop_at="backup_base.containers.docker:1:pg_restore")
        fill_segments(platform, 20)
        ask(url, "INSERT INTO notes VALUES (2)")
        moment = time.time()
        restore.send_signal(signal.SIGCONT)
        result_of(restore)
        assert (notes(platform), notes(platform, "shop-replaced")) == ([1], [1, 2])
        assert backups.back_up()["from"] == first["from"]
        assert databases(platform) == {"shop"}
        backups.restore(moment, "--only=shop")
    assert notes(platform) == [1, 2]


@pytest.mark.rare
def test_writes_before_a_physical_restore_are_kept_and_backed_up(platform, backups, url):
    platform.sql("CREATE ROLE former LOGIN PASSWORD 'former'")
    with backups.collector():
        backups.back_up()
        platform.sql("DROP ROLE former; CREATE ROLE later LOGIN PASSWORD 'later' IN ROLE owner_shop")
        ask(url, "INSERT INTO notes VALUES (2)")
        moment = time.time()
        ask(url, "INSERT INTO notes VALUES (3)")
        backups.restore()
        assert (notes(platform), folders(platform)) == ([1], {"pgdata", "replaced"})
        assert ask(re.sub("//.*@", "//later:later@", url), "SELECT number FROM notes") == [(1,)]
        assert platform.sql("SELECT rolname FROM pg_authid WHERE rolname IN ('former', 'postgres') AND rolpassword IS NOT NULL") == []
        assert "the cluster was restored" in backups.back_up()["notes"][0]
        assert folders(platform) == {"pgdata"}
        backups.restore(moment)
    assert notes(platform) == [1, 2]


def test_a_recovery_has_the_writes_up_to_the_loss_and_a_database_that_is_new(platform, backups, url):
    with backups.collector():
        first = backups.back_up()
        ask(url, "INSERT INTO notes VALUES (2)")
        sent = "SELECT 1 FROM pg_stat_replication WHERE write_lsn >= pg_current_wal_flush_lsn()"
        wait_for("the collector has the write", lambda: platform.sql(sent), 60)
    rebuild(platform)
    platform.sql("CREATE DATABASE other")
    platform.sql("CREATE TABLE public.notes AS SELECT 9 AS number", "other")
    assert "physically" in backups.recover()["notes"][0]
    assert (notes(platform), notes(platform, "other")) == ([1, 2], [9])
    assert backups.back_up()["system"] == first["system"]


@pytest.mark.rare
def test_a_damaged_index_is_rebuilt_and_fails_only_the_drill(platform, backups, url):
    """Its order changes after it was built, as with a new version of a collation."""
    order = "CREATE OR REPLACE FUNCTION public.ordered(int, int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT btint4cmp({})';"
    platform.sql(
        order.format("$1, $2") + "CREATE OPERATOR CLASS public.own FOR TYPE int USING btree AS OPERATOR 1 <, OPERATOR 3 =, FUNCTION 1 public.ordered(int, int)"
    )
    ask(url, "INSERT INTO notes VALUES (2), (3)", "CREATE INDEX ON notes (number own)")
    platform.sql(order.format("$2, $1"))
    backups.back_up()
    assert "item order invariant" in backups.refusal("drill")
    assert "was rebuilt" in backups.restore()["lost"][0]
    backups.back_up()
    backups.run("drill")


@pytest.mark.rare
def test_a_damaged_table_stops_only_a_restore_of_its_database_and_can_be_accepted(platform, backups, url):
    platform.sql("CREATE DATABASE other")
    platform.sql("CREATE TABLE public.notes AS SELECT 9 AS number", "other")
    platform.sql("UPDATE pg_class SET relfrozenxid = pg_current_xact_id()::xid WHERE relname = 'notes'", "other")
    backups.back_up()
    backups.restore(None, "--only=shop")
    assert "restore_accept_damage" in backups.refusal(*restoring())
    platform.sql("DELETE FROM public.notes", "other")
    assert "database other" in backups.restore(None, "--only=other", "--accept-damage")["wrong"][0]
    assert notes(platform, "other") == [9]


@pytest.mark.rare
def test_backups_fail_while_there_is_a_tablespace_and_then_begin_again(platform, backups, url):
    backups.back_up()
    platform.sql("COPY (SELECT WHERE false) TO PROGRAM 'mkdir /data/fast'")
    platform.sql("CREATE TABLESPACE fast LOCATION '/data/fast'")
    try:
        assert "TABLESPACE: Backups cannot hold the tablespaces fast." in backups.refusal("run")
    finally:
        platform.sql("DROP TABLESPACE fast")
    assert "the server had a tablespace" in backups.back_up()["notes"][0]
    assert "notes" not in backups.back_up()
    backups.run("drill")


@pytest.mark.rare
def test_a_drill_fails_on_a_missing_or_damaged_segment(platform, backups, url):
    backups.back_up()
    fill_segments(platform, 3)
    manifest, settings = backups.back_up(), part("backup_base.settings").Settings.load(backups.home / "commands.backup.json")

    def drill(later):
        part("backup.jobs").store(settings, "postgresql", {**manifest, "to": manifest["to"] + later}, {"kept": 0})
        return backups.refusal("drill")

    name = manifest["slices"][-3]["file"]
    (backups.set / name).write_bytes(bytes(16 << 20))
    assert "NO_START" in drill(1)
    (backups.set / name).unlink()
    assert f"SLICE_MISSING: The WAL file {name} is missing" in drill(2)
    assert "damaged" in backups.back_up()["notes"][0]


def test_a_backup_that_is_killed_after_it_has_collected_leaves_no_gap(platform, backups):
    first = backups.back_up()
    fill_segments(platform, 2)
    with backups.start("run", stop_at="backup.jobs.write:1:manifest.json") as killed:
        killed.kill()
    assert backups.back_up()["from"] == first["from"]


def test_a_recovery_point_divides_the_writes_exactly_and_a_return_can_be_undone(platform, backups, url):
    def point(do, **request):
        return backups.run("point", f"--request={json.dumps({'do': do, **request})}")

    backups.back_up()
    platform.sql("CREATE DATABASE other")
    ask(url, "INSERT INTO notes VALUES (2)")
    made = point("make", point={"name": "r1", "apps": ["shop"], "data": {"postgresql": ["shop"]}}, seconds=60)
    ask(url, "INSERT INTO notes VALUES (3)", "ALTER TABLE notes RENAME number TO renamed")
    platform.sql("CREATE TABLE notes AS SELECT 7 AS number", "other")
    print(f"The point took {made['time'] - made['began']:.1f} s.")
    answer = point("return", point=made, aside={"name": "r2", "apps": ["shop"]}, resumes=False)
    assert (notes(platform), notes(platform, "other")) == ([1, 2], [7]), answer
    point("return", point=answer["undo"], aside={"name": "r3", "apps": ["shop"]}, resumes=False)
    assert platform.sql("SELECT sum(renamed) FROM public.notes", "shop") == [(6,)]
