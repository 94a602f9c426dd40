# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-neo4j: the copy of a running server's files, their transfer, and the replacement of a graph. A process that writes files stands in for Neo4j."""

from __future__ import annotations

import base64
import contextlib
import io
import json
import os
import signal
import socket
import subprocess
import sys
import threading
import time
import types

import pytest
from program_names import COLLECTIONS
from templates import LOADER, REPOSITORY, inventory, render

from ansible_collections.novacorrente.platform.programs.neo4j.agent import cypher, replace, session, snapshot, transfer
from ansible_collections.novacorrente.platform.programs.neo4j.agent.member import Member
from ansible_collections.novacorrente.platform.programs.neo4j.agent.transfer import PARTS, Problem

STORE, LOG = (f"{part}/file" for part in PARTS)
# At any instant the log has the store's number or the next one.
SERVER = f"""
import fcntl, itertools, os, sys, time
lock = open("databases/store_lock", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
files = [os.open(name, os.O_WRONLY) for name in ({LOG!r}, {STORE!r})]
print(flush=True)
for number in itertools.count(1):
    for file in files if sys.argv[1] == "writes" else ():
        os.pwrite(file, b"%12d" % number, 0)
    time.sleep(0.0005)
"""


def graph(folder, text):
    for name in (STORE, LOG):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def content(folder):
    return [(folder / name).read_text() if (folder / name).exists() else None for name in (STORE, LOG)]


def problem(work):
    try:
        work()
    except Problem as exc:
        return exc.code
    return ""


@pytest.fixture
def member(tmp_path, monkeypatch):
    (tmp_path / "docker").write_text(f'#!/bin/sh\necho "$3" >> {tmp_path}/asked\n')
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    found = Member(str(tmp_path), os.getuid(), "community", "127.0.0.1", [], 30, "password")
    graph(found.data, "0")
    found.work.mkdir()
    return found


@contextlib.contextmanager
def server(member, does):
    with subprocess.Popen([sys.executable, "-c", SERVER, does], cwd=member.data, stdout=subprocess.PIPE) as process:
        try:
            process.stdout.readline()
            assert member.process() == process.pid
            yield process.pid
        finally:
            process.kill()


def until(condition):
    for _poll in range(3000):
        if condition():
            return True
        time.sleep(0.01)
    return False


def test_the_copy_of_a_server_that_writes_shows_one_instant(member):
    copy, seen = member.work / "copy", set()
    with server(member, "writes") as pid:
        for _backup in range(10):
            assert snapshot.take(member.data, copy, pid, 30)[1] > 0 and not snapshot.is_paused(pid)
            store, log = map(int, content(copy))
            assert log - store in (0, 1)
            seen.add(log)
    assert len(seen) > 1


def test_a_server_whose_files_do_not_change_is_not_paused(member, monkeypatch):
    monkeypatch.setattr(snapshot, "SETTLED", 0)
    monkeypatch.setattr(snapshot, "paused", None)
    with server(member, "rests") as pid:
        assert snapshot.take(member.data, member.work / "copy", pid, 30)[1] == 0
        (member.data / LOG).unlink()
        snapshot.take(member.data, member.work / "copy", pid, 30)
    assert content(member.work / "copy") == ["0", None]


def test_a_copy_from_before_a_restart_of_the_host_is_dropped(member):
    graph(member.work / "copy", "never synced")
    (member.work / "copy.boot").write_text("another boot")
    snapshot.prepare(member.work / "copy")
    assert content(member.work / "copy") == [None, None]


def test_a_pause_ends_at_its_limit_and_fails_the_backup(member):
    with server(member, "writes") as pid:
        with pytest.raises(Problem, match="BUSY"), snapshot.paused(pid, 0.3):
            assert until(lambda: not snapshot.is_paused(pid))
        assert problem(lambda: snapshot.take(member.data, member.work / "copy", pid, 0)) == "BUSY"


@pytest.mark.parametrize("killed", ["the copy", "its guard too"])
def test_a_killed_backup_leaves_no_server_paused(member, killed):
    program = f"import sys, time\nfrom {snapshot.__name__} import paused\nwith paused(int(sys.argv[1]), 600):\n    time.sleep(600)"
    with server(member, "writes") as pid:
        with subprocess.Popen([sys.executable, "-c", program, str(pid)], cwd=COLLECTIONS, start_new_session=True) as backup:
            was_paused = until(lambda: snapshot.is_paused(pid))
            (os.kill if killed == "the copy" else os.killpg)(backup.pid, signal.SIGKILL)
        if killed == "its guard too":
            assert snapshot.is_paused(pid)
            with session.alone(member, wait=False):  # as systemd does after each connection
                pass
        assert was_paused and until(lambda: not snapshot.is_paused(pid))


def test_no_copy_fills_the_disk(member, monkeypatch):
    monkeypatch.setattr(transfer.shutil, "disk_usage", lambda _folder: types.SimpleNamespace(total=1000, free=101))
    assert problem(lambda: snapshot.take(member.data, member.work / "copy", 0, 30)) == "FULL"
    assert content(member.work / "copy") == [None, None]


def carry(source, target):
    one, other = socket.socketpair()
    with one, other, one.makefile("rwb") as sending, other.makefile("rwb") as receiving:
        sender = threading.Thread(target=transfer.send, args=(sending, source))
        sender.start()
        transfer.receive(receiving, target)
        sender.join()


def test_a_transfer_brings_what_differs_and_removes_the_rest(member, tmp_path):
    target = tmp_path / "set"
    carry(member.data, target)
    unchanged = (target / STORE).stat().st_ctime_ns
    (target / LOG).write_text("half of a killed transfer")
    (target / "index/old").mkdir(parents=True)
    (target / "index/old/file").touch()
    carry(member.data, target)
    assert (content(target), (target / STORE).stat().st_ctime_ns, (target / "index").exists()) == (["0", "0"], unchanged, False)


@pytest.mark.parametrize(("name", "sent", "code"), [("../outside", "abc", "REFUSED"), ("a//b", "abc", "REFUSED"), ("a", "ab", "GONE"), ("a", "abc", "")])
def test_a_transfer_takes_whole_files_inside_its_directory(tmp_path, name, sent, code):
    stream = io.BufferedRWPair(io.BytesIO(f'{{"files": {{"{name}": [3, 7]}}}}\n{sent}'.encode()), io.BytesIO())
    assert problem(lambda: transfer.receive(stream, tmp_path / "set")) == code
    assert (transfer.listing(tmp_path).get("set/a") == [3, 7], (tmp_path / "outside").exists()) == (not code, False)


def ordered(member):
    graph(member.work / replace.INCOMING, "restored")
    (member.work / replace.ORDER).touch()


def fail_at(monkeypatch, number, error):
    moves, move = iter(range(100)), replace.move

    def failing(source, target):
        if next(moves) == number:
            raise error
        move(source, target)

    monkeypatch.setattr(replace, "move", failing)


@pytest.mark.parametrize("moved", range(4))
def test_a_killed_restore_is_completed_and_keeps_the_old_graph(member, monkeypatch, tmp_path, moved):
    ordered(member)
    fail_at(monkeypatch, moved, KeyboardInterrupt)
    with pytest.raises(KeyboardInterrupt):
        replace.carry_out(member)
    assert set(content(member.data)) != {"0", "restored"} and (member.work / replace.ORDER).exists()
    replace.carry_out(member)
    replace.carry_out(member)  # nothing is left to do
    assert (content(member.data), (tmp_path / "asked").read_text().split()) == (["restored"] * 2, ["stop", "stop", "start"])
    assert [file.read_text() for file in (member.work / replace.REPLACED).rglob("file")] == ["0", "0"]


@pytest.mark.parametrize("moved", range(4))
def test_a_restore_that_fails_starts_the_server_on_the_old_graph(member, monkeypatch, tmp_path, moved):
    ordered(member)
    fail_at(monkeypatch, moved, OSError("No space left on device"))
    replace.carry_out(member)
    assert (content(member.data), (tmp_path / "asked").read_text().split()) == (["0", "0"], ["stop", "start"])
    assert "No space" in (member.work / replace.FAILED).read_text()


def test_no_graph_is_replaced_below_a_running_server(member):
    ordered(member)
    with server(member, "rests"):
        assert problem(lambda: replace.carry_out(member)) == "FAILED"
    assert content(member.data) == ["0", "0"]


@pytest.mark.parametrize(
    ("asked", "waiting", "code"),
    [
        ({"do": "stage", "password": "wrong"}, False, "REFUSED"),
        ({"do": "stage"}, False, "REFUSED"),
        ({"do": "remove"}, False, "REFUSED"),
        ({"do": "copy"}, False, "GONE"),
        ({"do": "copy"}, True, "BUSY"),
        ({"do": "stage", "password": "password"}, True, "BUSY"),
    ],
)
def test_requests_that_a_member_refuses(member, asked, waiting, code):
    if waiting:
        ordered(member)
    assert problem(lambda: session.answer(member, io.BytesIO(), asked)) == code


def test_only_the_replaced_graphs_that_a_backup_has_seen_are_removed(member):
    for name in ("1", "2"):
        graph(member.work / replace.REPLACED / name, "old")
    session.answer(member, io.BytesIO(), {"do": "release", "replaced": ["1", "../../databases"]})
    assert (replace.kept(member.work), content(member.data)) == (["2"], ["0", "0"])


def test_half_a_graph_is_not_put_into_place(member):
    (member.work / replace.INCOMING / PARTS[0]).mkdir(parents=True)
    assert (problem(lambda: replace.order(member)), (member.work / replace.ORDER).exists()) == ("NOT_THERE", False)


def test_a_cluster_is_seeded_from_the_member_that_has_the_artifact(member, monkeypatch):
    """With a stand-in for Enterprise, which only notes what it is asked."""
    cluster, asked = Member(member.root, member.uid, "enterprise", "192.0.2.2", [], 5, "password"), []
    servers = cypher.Answer([["first", "192.0.2.1:7687"], ["lost", None], ["second", "192.0.2.2:7687"]], 0)
    monkeypatch.setattr(Member, "query", lambda _member, statement, *_given: asked.append(statement) or servers)
    monkeypatch.setattr(Member, "container", lambda _member, *words: asked.append(" ".join(words)))
    ordered(cluster)
    replace.carry_out(cluster)
    assert [words.split()[0] for words in asked] == ["SHOW", "DROP", "exec", "CREATE"]
    assert "--from-path=/data/.backup/incoming/neo4j.backup" in asked[2] and "existingDataSeedInstance: 'second'" in asked[3]
    assert not (cluster.work / replace.ORDER).exists()


def test_the_role_describes_a_member_as_the_program_and_systemd_read_it(monkeypatch):
    groups, hostvars = inventory()
    host = groups["neo4j"][0]
    monkeypatch.setitem(hostvars[host], "neo4j_password", 'a "password"')
    (task,) = LOADER.load_from_file(str(REPOSITORY / "roles/backup/tasks/neo4j_member.yml"), trusted_as_template=True)

    def rendered(path):
        return render("backup", path, "neo4j", groups=groups, __backup_member=host, **task["vars"])

    found = Member(**json.loads(rendered("etc/platform-neo4j/settings.json")))
    assert found == Member("/srv/platform/neo4j", 10040, "community", "192.0.2.11", ["192.0.2.13", "192.0.2.12"], 5, 'a "password"')
    assert "\nListenStream=192.0.2.11:6363\n" in rendered("etc/systemd/system/platform-neo4j.socket")
    assert f"\nPathExists={found.work / replace.ORDER}\n" in rendered("etc/systemd/system/platform-neo4j-restore.path")
    assert f'\nReadWritePaths="{found.data}"\n' in rendered("etc/systemd/system/platform-neo4j@.service")


@pytest.mark.parametrize(("packed", "number"), [(b"\x06", 6), (b"\xc9\x01\x00", 256), (b"\xca\x00\x01\x00\x00", 65536), (b"\xc0", 0)])
def test_the_number_of_a_transaction_in_a_bookmark(packed, number):
    assert cypher.transaction_of("FB:" + base64.b64encode(b"\x91\xcc\x10" + bytes(16) + packed + b"\x90").decode()) == number
    assert cypher.transaction_of("another format") == 0
