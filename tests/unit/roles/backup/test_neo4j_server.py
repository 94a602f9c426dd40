# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup and restore of a real Neo4j Community under writes, from the lab's image. Two threads stand in for systemd's socket unit and path unit."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import threading

import pytest
from authority import Authority
from backup_program import code
from platform_backup import containers, neo4j_community, neo4j_member
from platform_neo4j import replace
from platform_neo4j.member import Member
from platform_neo4j.transfer import Problem
from ports import free_ports

pytestmark = [pytest.mark.servers, pytest.mark.long]

IMAGE = os.environ.get("NEO4J_IMAGE", "novacorrente-lab/neo4j")
PASSWORD = "the-password"
CONFIGURATION = """\
server.default_listen_address=127.0.0.1
server.directories.data=/member/data
server.directories.logs=/tmp
server.directories.run=/tmp
server.bolt.enabled=false
server.http.enabled=false
server.https.enabled=true
server.https.listen_address=:{port}
dbms.ssl.policy.https.enabled=true
dbms.ssl.policy.https.base_directory=/member/live/tls
dbms.ssl.policy.https.private_key=/member/live/private/private.key
dbms.ssl.policy.https.client_auth=NONE
server.memory.heap.max_size=256m
server.memory.pagecache.size=4m
db.checkpoint.interval.time=2s
db.tx_log.preallocate=false
db.tx_log.rotation.size=1m
db.tx_log.rotation.retention_policy=keep_none
dbms.usage_report.enabled=false
server.jvm.additional=-XX:+UseSerialGC
server.jvm.additional=-XX:TieredStopAtLevel=1
"""
BATCH = "UNWIND range(1, 100) AS k CREATE (:Item {{batch: {0}, k: k, text: randomUUID(), at: datetime()}})-[:OF]->(:Part {{batch: {0}}})"
BATCHES = "MATCH (n:Item)-[:OF]->() RETURN n.batch AS batch, count(n) ORDER BY batch"


def answers(member):
    try:
        return bool(member.query("RETURN 1").rows)
    except Problem:
        return False


def certify(authority, address, certificate, key):
    leaf = authority.leaf(address)
    for source, target in ((leaf.certificate, certificate), (leaf.key, key)):
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)


@pytest.fixture
def platform(tmp_path, monkeypatch):
    if not shutil.which("docker") or subprocess.run(["docker", "image", "inspect", IMAGE], capture_output=True, check=False).returncode:
        pytest.skip(f"needs Docker and the image {IMAGE}")
    authority, root, (port,) = Authority(tmp_path), tmp_path / "member", free_ports(1)
    certify(authority, "127.0.0.1", root / "live/tls/public.crt", root / "live/private/private.key")
    certify(authority, "192.0.2.41", tmp_path / "client/public.crt", tmp_path / "client/private.key")
    certify(authority, "192.0.2.99", tmp_path / "other/public.crt", tmp_path / "other/private.key")
    monkeypatch.setattr(neo4j_member, "CLIENT", str(tmp_path / "client"))
    (root / "live/tls/trusted").mkdir()
    shutil.copy(authority.file, root / "live/tls/trusted")
    (root / "data").mkdir()
    (root / "neo4j.conf").write_text(CONFIGURATION.format(port=port))
    start = f'test -e /member/data/dbms || neo4j-admin dbms set-initial-password {PASSWORD}; eval "exec $(neo4j console --dry-run)"'
    options = ["--init", "--network=host", f"--user={os.getuid()}", f"--volume={root}:/member", "--env=NEO4J_CONF=/member", "--stop-timeout=120"]
    container = containers.docker("run", "--detach", *options, "--entrypoint=bash", IMAGE, "-c", start).strip()
    member = Member(str(root), os.getuid(), "community", "127.0.0.1", ["192.0.2.41"], 30, PASSWORD, port, ["sh", "-c", f'docker "$0" {container}'])
    (tmp_path / "settings.json").write_text(json.dumps(dataclasses.asdict(member)))
    listener, ended = socket.create_server(("127.0.0.1", 0)), threading.Event()
    listener.settimeout(0.2)

    def run(command, stdin=None):
        words = [sys.executable, "-m", "platform_neo4j", command, f"--settings={tmp_path}/settings.json"]
        subprocess.run(words, cwd=pathlib.Path(replace.__file__).parents[1], stdin=stdin, check=False)

    def socket_unit():
        while not ended.is_set():
            try:
                with listener.accept()[0] as connection:
                    run("serve", connection)
            except TimeoutError:
                continue

    def path_unit():
        while not ended.wait(0.2):
            if (member.work / replace.ORDER).exists():
                run("restore")

    for unit in (socket_unit, path_unit):
        threading.Thread(target=unit, daemon=True).start()
    try:
        containers.wait("Neo4j answers", lambda: answers(member), 600)
        yield member, {"image": IMAGE, "agents": [f"127.0.0.1:{listener.getsockname()[1]}"]}, str(authority.file)
    finally:
        ended.set()
        containers.docker("rm", "--force", "--volumes", container)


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

    assert code(lambda: neo4j_community.bring(config, ca_file, restored, revived, {"password": "wrong"}, "")) == "REFUSED"
    assert len(member.query(BATCHES).rows) == len(written)
    neo4j_community.bring(config, ca_file, restored, revived, {"password": PASSWORD}, "")
    assert member.query(BATCHES).rows == batches
    assert member.query("CALL db.index.fulltext.queryNodes('words', '*:*') YIELD node RETURN count(node)").rows == [[len(batches) * 100]]
    member.query(BATCH.format(len(batches) + 1))
    with pytest.raises(Problem, match="ConstraintValidationFailed"):
        member.query(BATCH.format(1))
    assert neo4j_community.collect(config, ca_file, home, manifest, 0)["transaction"] > manifest["transaction"]

    monkeypatch.setattr(neo4j_member, "CLIENT", str(tmp_path / "other"))
    assert code(lambda: neo4j_community.clock(config, ca_file)) == "REFUSED"
