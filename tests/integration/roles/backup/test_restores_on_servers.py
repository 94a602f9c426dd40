# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB, Redis, MinIO and Neo4j on real servers: killed restores, and backups of the last release."""

from __future__ import annotations

import os
import time

import pytest
from backup_host import RELEASE, backed_up
from store_servers import MinIO, MongoDB, Neo4j, Redis, succeeds

from ansible_collections.novacorrente.platform.programs.backup_base.containers import wait
from ansible_collections.novacorrente.platform.programs.neo4j.agent import replace

pytestmark = pytest.mark.servers

GOOD = {"one": "good", "two": "good"}
# Breakpoints (backup_runner.py): each is reached after its step.
COMMON = {
    "fetched": "programs.backup.restore:fetch:",
    "checked": "programs.backup.restore:bring_back:",
    "replaced": "programs.{driver}:bring:",
}
OWN = {
    MongoDB: {
        "exported": "subprocess:run:--out=/set/final",
        "loaded": "subprocess:run:--dir=/set/final",
        "half-renamed": "pymongo.database:Database.command:shop.*dropTarget",
    },
    Redis: {"half-copied": "programs.redis.copying:copy_batch:first-database"},
    MinIO: {"half-copied": "http.client:HTTPSConnection.request:'PUT', '/shop/one"},
    Neo4j: {"half-sent": "shutil:copyfileobj:neostore", "sent": "programs.neo4j.client:send:"},
}
STEPS = [(kind, step) for kind, own in OWN.items() for step in (*COMMON, *own)]


def write_all(server, value):
    for name in GOOD:
        server.write(name, value)


def settle(server):
    """A member of Neo4j completes a restore by itself once it has the whole graph."""
    if isinstance(server, Neo4j):
        time.sleep(3)
        order = server.member.work / replace.ORDER
        wait("Neo4j answers", lambda: not order.exists() and succeeds(server.read), 600)


@pytest.mark.parametrize(("kind", "step"), STEPS)
def test_after_a_killed_restore_a_backup_a_drill_a_restore_and_a_recovery_pass(tmp_path, kind, step):
    server = kind(tmp_path)
    where = {**COMMON, **OWN[kind]}[step].format(driver="neo4j.community" if kind is Neo4j else f"{kind.tier}.backup")
    with backed_up(server) as host:
        write_all(server, "good")
        if kind is Redis:
            server.client.set("first-database", 1)
        host.back_up()
        write_all(server, "damage")
        if step == "replaced" and kind is not Neo4j:
            time.sleep(60 - time.time() % 60)  # for an entry of the ledger that the backup lacks
            host.succeed("ledger")
        time.sleep(3)
        with host.paused(where, "restore", "--into-place", kill=True):
            pass
        settle(server)
        left = {name: server.read()[name] for name in GOOD}
        time.sleep(3)
        host.succeed("run")
        assert kind is not Neo4j or not (server.member.work / replace.INCOMING).exists()
        host.succeed("drill")
        # Without a safety copy, the newest backup stays the one with all that the killed restore has left.
        host.restore("--no-safety-copy")
        assert server.read() == GOOD
        host.recover()
        assert server.read() == left
        host.succeed("run")


@pytest.mark.parametrize("kind", OWN)
def test_a_backup_of_the_last_release_is_restored_and_continued(tmp_path, kind):
    server = kind(tmp_path)
    with backed_up(server) as host:
        host.commit = RELEASE
        server.program = host.source()
        write_all(server, "first")
        host.back_up()
        write_all(server, "good")
        host.back_up()
        host.commit = ""
        server.program = host.source()
        print(host.succeed("drill")["systems"][kind.tier]["phases"])
        write_all(server, "damage")
        host.restore()
        assert server.read() == GOOD
        server.write("three", "new")
        host.back_up()
        host.recover()
        assert server.read() == {**GOOD, "three": "new"}


def test_a_key_that_is_written_while_the_backup_is_loaded_is_in_a_backup(tmp_path):
    with backed_up(Redis(tmp_path)) as host:
        host.server.write("one", "good")
        host.back_up()
        with host.paused("programs.backup.restore:bring_back:", "restore", "--into-place"):
            host.server.write("one", "during")
        assert host.server.read() == {"one": "good"}
        host.recover()
        assert host.server.read() == {"one": "during"}


def test_a_replaced_graph_stays_until_the_next_backup(tmp_path):
    with backed_up(Neo4j(tmp_path)) as host:
        host.server.program = host.source()
        host.back_up()
        host.restore("--no-safety-copy")
        assert len(replace.kept(host.server.member.work)) == 1
        host.succeed("run")
        assert replace.kept(host.server.member.work) == []


@pytest.mark.parametrize("kind", [MongoDB, MinIO])
def test_a_restore_that_does_not_fit_on_the_member_changes_nothing(tmp_path, kind):
    server = kind(tmp_path)
    server.disk = "1g"
    with backed_up(server) as host:
        for number in range(36):
            server.write(f"part{number}", os.urandom(1 << 20).hex())
        host.back_up()
        server.recreate()
        server.fill_disk(leave=(130 if kind is MongoDB else 40) << 20)
        done = host.run("restore", "--into-place", "--no-safety-copy")
        assert (done.code, done.errors.partition(":")[0], server.read()) == (1, "NO_ROOM", {})
