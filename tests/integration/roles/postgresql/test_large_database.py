# SPDX-License-Identifier: GPL-3.0-or-later
"""A base backup, a drill and a restore of 1.2 GB under writes, on one real member. It needs 10 GB of disk."""

from __future__ import annotations

import shutil
import signal
import time

import postgresql_servers as servers
import pytest
from postgresql_backups import ask, cluster, restoring, result_of
from postgresql_servers import docker

pytestmark = [pytest.mark.servers, pytest.mark.rare, pytest.mark.skipif(not servers.IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]

# Four rows fill a page.
ROWS = 600_000
# 320 MiB, which is more than postgresql_wal_keep_limit.
BURST = "SELECT count(pg_logical_emit_message(true, 'test', repeat('x', 1 << 20))), count(pg_sleep(0.03)) FROM generate_series(1, 320)"


@pytest.fixture
def platform(tmp_path_factory):
    with cluster(tmp_path_factory.mktemp("postgresql"), members=1) as found:
        yield found
    shutil.rmtree(found.home)


def under_load(platform, backups, words, step):
    """The program is held at that step until the log has outgrown the slot's limit."""
    began = time.monotonic()
    process = backups.start(*words, stop_at=step)
    held = time.monotonic()
    try:
        platform.sql(BURST)
        platform.sql("CHECKPOINT")
    finally:
        process.send_signal(signal.SIGCONT)
    began += time.monotonic() - held
    result = result_of(process)
    print(f"{words[0]}: {time.monotonic() - began:.0f} s, {result}", flush=True)


def kept_writes(platform):
    """From the data directory that the restore has replaced."""
    script = """
        pg_ctl start --silent --pgdata /data/replaced-* --log=/tmp/kept.log --options="-p 5999 -h '' -B 16MB" &&
        psql --host=/tmp --port=5999 --username=postgres --no-align --tuples-only --command='SELECT number FROM writes' shop &&
        pg_ctl stop --silent --pgdata /data/replaced-*
    """
    return set(map(int, docker("exec", *platform.containers("pg1", "server"), "sh", "-c", script).split()))


def test_no_write_is_lost(platform, backups):
    url = platform.url("transaction")
    ask(url, "CREATE TABLE writes (writer text, number int)")
    ask(url, f"CREATE TABLE large AS SELECT id, repeat(md5(id::text), 60) AS words FROM generate_series(1, {ROWS}) AS id", "CREATE INDEX ON large (id)")
    assert platform.sql("SELECT pg_database_size('shop') > 1.2e9") == [(True,)]
    writer = servers.Writer(url, "steady", keeps=True)
    with backups.collector():
        writer.start()
        try:
            backups.run("ledger")
            under_load(platform, backups, ["run"], "postgresql.backup.size:1")
            under_load(platform, backups, ["drill"], "postgresql.logical.transfer:1")
            assert "gap" not in backups.back_up()
            under_load(platform, backups, restoring(), "postgresql.physical.Receiver.send:500")
            writer.goes_on()
        finally:
            writer.stopped.set()
            writer.join(180)
    restored, kept = {number for (number,) in ask(url, "SELECT number FROM writes")}, kept_writes(platform)
    print(f"{len(writer.acknowledged)} writes, {len(kept - restored)} only in the kept data, longest gap {writer.longest_gap:.1f} s")
    assert kept - restored and set(writer.acknowledged) <= restored | kept
    assert ask(url, "SELECT count(*) FROM large WHERE words = repeat(md5(id::text), 60)") == [(ROWS,)]
