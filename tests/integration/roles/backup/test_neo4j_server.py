# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup and restore of a real Neo4j Community under writes, from the lab's image."""

from __future__ import annotations

import os
import shutil
import threading

import pytest
from backup_host import backed_up
from backup_program import code
from store_servers import PASSWORD, Neo4j

from ansible_collections.novacorrente.platform.programs.backup_base import containers
from ansible_collections.novacorrente.platform.programs.neo4j import client as neo4j_member
from ansible_collections.novacorrente.platform.programs.neo4j import community as neo4j_community
from ansible_collections.novacorrente.platform.programs.neo4j.agent.transfer import Problem

pytestmark = [pytest.mark.servers, pytest.mark.rare]

BATCH = "UNWIND range(1, 100) AS k CREATE (:Item {{batch: {0}, k: k, text: randomUUID(), at: datetime()}})-[:OF]->(:Part {{batch: {0}}})"
BATCHES = "MATCH (n:Item)-[:OF]->() RETURN n.batch AS batch, count(n) ORDER BY batch"


@pytest.fixture
def platform(tmp_path, monkeypatch):
    server = Neo4j(tmp_path)
    server.certify("192.0.2.99", tmp_path / "other/public.crt", tmp_path / "other/private.key")
    monkeypatch.setattr(neo4j_member, "CLIENT", str(tmp_path / "client"))
    with backed_up(server):
        yield server.member, server.config, server.ca_file


def test_a_graph_that_is_written_to_comes_back_as_it_was_at_one_instant(platform, tmp_path, monkeypatch):
    member, config, ca_file = platform
    member.query("CREATE CONSTRAINT item FOR (n:Item) REQUIRE (n.batch, n.k) IS UNIQUE")
    member.query("CREATE FULLTEXT INDEX words FOR (n:Item) ON EACH [n.text]")
    written, failed, enough = [], [], threading.Event()

    def write():
        while not enough.is_set() and len(written) < 5000:
            try:
                member.query(BATCH.format(len(written) + 1), timeout=120)
                written.append(len(written) + 1)
            except Problem as exc:
                failed.append(exc)
                return

    writer, home, restored = threading.Thread(target=write), tmp_path / "set", tmp_path / "restored/neo4j"
    writer.start()
    try:
        for least in (20, 100, 200):
            containers.wait("more is written", lambda least=least: failed or len(written) >= least, 600)
            before = len(written)
            manifest = neo4j_community.collect(config, ca_file, home, None, 0)
            after = len(written) + 1
            print(f"{before} batches, {sum(manifest['files'].values())} bytes, paused for {manifest['pause']} s")
        containers.wait("more is written", lambda: failed or len(written) > after, 600)
    finally:
        enough.set()
        writer.join()
    assert failed == [] and manifest["pause"] > 0 and manifest["transaction"] > before

    shutil.copytree(home, restored)
    neo4j_community.check(restored, manifest)
    # A server that stays, as restore_beside.yml leaves it. One more transaction than there is must be missed.
    with containers.Scratch(tmp_path / "key", f"test-{os.getpid()}") as scratch:
        revived = neo4j_community.revive(scratch, config, restored, {**manifest, "transaction": 10**9}, None)
        batches = neo4j_community.ask(scratch, revived.address, BATCHES).rows
    assert ["was committed before the backup" in wrong for wrong in revived.wrong] == [True]
    assert before <= len(batches) <= after and batches == [[number, 100] for number in range(1, len(batches) + 1)]
    assert revived.notes[0].startswith(f"{len(batches) * 200} nodes and {len(batches) * 100} relationships")

    def bring(password):
        with neo4j_community.staged(config, ca_file, restored, revived, {"password": password}, "") as exchange:
            exchange()

    assert code(lambda: bring("wrong")) == "REFUSED"
    assert len(member.query(BATCHES).rows) == len(written)
    bring(PASSWORD)
    assert member.query(BATCHES).rows == batches
    assert member.query("CALL db.index.fulltext.queryNodes('words', '*:*') YIELD node RETURN count(node)").rows == [[len(batches) * 100]]
    member.query(BATCH.format(len(batches) + 1))
    with pytest.raises(Problem, match="ConstraintValidationFailed"):
        member.query(BATCH.format(1))
    assert neo4j_community.collect(config, ca_file, home, manifest, 0)["transaction"] > manifest["transaction"]

    monkeypatch.setattr(neo4j_member, "CLIENT", str(tmp_path / "other"))
    assert code(lambda: neo4j_community.clock(config, ca_file)) == "REFUSED"
