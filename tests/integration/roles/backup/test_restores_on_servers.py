# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB, Redis, MinIO and Neo4j on real servers: checked, killed and undone restores."""

from __future__ import annotations

import os
import time

import pytest
from backup_host import backed_up
from store_servers import MinIO, MongoDB, Neo4j, Redis, succeeds

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.programs.backup_base.containers import wait
from ansible_collections.novacorrente.platform.programs.neo4j.agent import replace

pytestmark = pytest.mark.servers

GOOD = {"one": "good", "two": "good"}
# Breakpoints (backup_runner.py): each is reached after its step.
REPLACED = "programs.redis.backup:bring:"
STEPS = [
    pytest.param(MongoDB, "pymongo.database:Database.command:shop.*dropTarget", id="MongoDB-half-renamed", marks=pytest.mark.rare),
    pytest.param(Redis, "programs.redis.copying:copy_batch:first-database", id="Redis-half-copied"),
    pytest.param(Redis, REPLACED, id="Redis-replaced", marks=pytest.mark.rare),
    pytest.param(MinIO, "http.client:HTTPSConnection.request:'PUT', '/shop/one", id="MinIO-half-copied", marks=pytest.mark.rare),
    pytest.param(Neo4j, "shutil:copyfileobj:neostore", id="Neo4j-half-sent", marks=pytest.mark.rare),
]


def write_all(server, value):
    for name in GOOD:
        server.write(name, value)


def settle(server):
    """A member of Neo4j completes a restore by itself once it has the whole graph."""
    if isinstance(server, Neo4j):
        time.sleep(3)
        order = server.member.work / replace.ORDER
        wait("Neo4j answers", lambda: not order.exists() and succeeds(server.read), 600)


@pytest.mark.parametrize(("kind", "where"), STEPS)
def test_after_a_killed_restore_a_backup_a_drill_a_restore_and_a_recovery_pass(tmp_path, kind, where):
    server = kind(tmp_path)
    with backed_up(server) as host:
        write_all(server, "good")
        if kind is Redis:
            server.client.set("first-database", 1)
        host.back_up()
        write_all(server, "damage")
        if where == REPLACED:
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


def test_the_undo_brings_back_the_writes_of_the_last_second(tmp_path):
    with backed_up(MongoDB(tmp_path)) as host:
        write_all(host.server, "good")
        moment = host.back_up()
        # Without a later entry, the oplog ends within the second of these writes.
        write_all(host.server, "last")
        undo = host.restore(f"--to={moment}")["undo_to"]
        assert host.server.read() == GOOD
        host.restore("--no-safety-copy", f"--to={iso(undo)}")
        assert host.server.read() == dict.fromkeys(GOOD, "last")


def check_before_a_restore(host):
    """It refuses what the store would, and passes otherwise."""
    server, login = host.server, host.server.login
    assert host.refusal("--no-safety-copy", "--to=2020-01-01T00:00:00Z") == "OUT_OF_REACH"
    if absent := {"mongodb": "shop.typo", "minio": "typo"}.get(host.tier):
        assert host.refusal(f"--only={absent}") == "NOT_THERE"
    server.login = {key: "wrong" if key in ("password", "secret_key") else value for key, value in login.items()}
    # Every error of S3 has this code.
    assert host.refusal() == ("FAILED" if host.tier == "minio" else "REFUSED")
    server.login = login
    host.succeed("check")


def test_a_graph_is_restored(tmp_path):
    with backed_up(Neo4j(tmp_path)) as host:
        write_all(host.server, "good")
        host.back_up()
        write_all(host.server, "damage")
        host.restore("--no-safety-copy")
        assert host.server.read() == GOOD
        # The replaced graph is the only copy of the last writes.
        replaced = host.server.member.work / "replaced"
        host.succeed("after-restore", "neo4j", "--no-safety-copy")
        assert list(replaced.glob("*"))
        host.back_up()
        assert not list(replaced.glob("*"))


@pytest.mark.parametrize("kind", [MongoDB, Redis, MinIO, pytest.param(Neo4j, marks=pytest.mark.rare)])
def test_a_backup_is_checked_restored_and_continued(tmp_path, kind):
    server = kind(tmp_path)
    with backed_up(server) as host:
        write_all(server, "first")
        host.back_up()
        write_all(server, "good")
        host.back_up()
        print(host.succeed("drill")["systems"][kind.tier]["phases"])
        write_all(server, "damage")
        check_before_a_restore(host)
        assert server.read() == dict.fromkeys(GOOD, "damage")
        host.restore()
        assert server.read() == GOOD
        server.write("three", "new")
        host.back_up()
        host.recover()
        assert server.read() == {**GOOD, "three": "new"}


@pytest.mark.rare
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
