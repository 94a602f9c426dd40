# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and restores of volumes with the real agent, rsync and SQLite. A copy of the set stands for a snapshot."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
import shutil
import socket
import sqlite3
import stat
import subprocess
import sys
import time

import control_groups
import pytest
from authority import Authority
from backup_program import code
from volume_hosts import CLIENT, PASSWORD, VolumeHost

from ansible_collections.novacorrente.platform.programs.backup_base.settings import read
from ansible_collections.novacorrente.platform.programs.volumes import backup as volumes
from ansible_collections.novacorrente.platform.programs.volumes.client import REMOTE, Agent

pytestmark = [pytest.mark.servers, pytest.mark.skipif(os.geteuid() != 0, reason="the agent needs root for chroot")]

ODD = ["new\nline", "a[1]*?.db", "back\\slash ", "-rf", "ação", os.fsdecode(b"\xff\xfe"), "%41#?x=1", "x" * 255]
# user:7:r-- beside the mode 644, in the kernel's form.
ACL = bytes.fromhex("02000000 01000600ffffffff 0200040007000000 04000400ffffffff 10000400ffffffff 20000400ffffffff")
# Each transaction changes pages all over the file, and keeps the sum at zero.
WRITER = """
import os, random, sqlite3, sys, time
os.chdir(sys.argv[1]); os.chroot("."); os.setgid(10100); os.setuid(10100)
db = sqlite3.connect("app.db", timeout=60)
db.executescript(sys.argv[2] + "; CREATE TABLE t(id INTEGER PRIMARY KEY, n, pad); CREATE INDEX i ON t(n)")
db.executemany("INSERT INTO t VALUES (?, 0, randomblob(1000))", [(n,) for n in range(10000)])
for number in range(1, int(sys.argv[3])):
    for change in (1, -1) * 10:
        db.execute("UPDATE t SET n = n + ? WHERE id = ?", (change, random.randrange(10000)))
    db.execute(f"PRAGMA user_version={number}")
    db.commit()
    os.pwrite(1, b"%12d" % number, 0)
time.sleep(300)
"""
# Dies before its n-th command or rename.
KILLED = """
import itertools, os, sys
from ansible_collections.novacorrente.platform.programs.volumes.agent import exchange, host
steps, here = itertools.count(), host.Host.load(sys.argv[1])
def hook(event, _arguments):
    if event in ("os.rename", "os.remove", "subprocess.Popen") and next(steps) == int(sys.argv[2]):
        os.kill(os.getpid(), 9)
sys.addaudithook(hook)
exchange.replace(here, here.volumes())
"""


class Backups:
    def __init__(self, home, authority, host):
        leaf = authority.leaf(*CLIENT)
        self.set, self.restored, self.ca = home / "the set", home / "restored", str(authority.file)
        self.config = {"certificate": str(leaf.certificate), "key": str(leaf.key)}
        self.place(one=host.address)
        self.set.mkdir()

    def place(self, **addresses):
        self.config.update(agents=addresses, apps={"shop": list(addresses)})

    def agent(self):
        return Agent.of(self.config, self.ca, "one")

    def make(self, problem=""):
        now = time.time()
        manifest = {**volumes.collect(self.config, self.ca, self.set, read(self.set / "manifest.json"), now), "time": now}
        (self.set / "manifest.json").write_text(json.dumps(manifest))
        volumes.tidy(self.set, manifest)
        assert manifest["failed"].partition(":")[0] == problem, manifest["failed"]
        if not problem:
            volumes.after_backup(self.config, self.ca, manifest)
        return manifest

    def fetch(self):
        shutil.rmtree(self.restored, ignore_errors=True)
        subprocess.run(["cp", "--archive", self.set, self.restored], check=True)
        manifest = read(self.restored / "manifest.json")
        volumes.check(self.restored, manifest)
        return volumes.revive(None, self.config, self.restored, manifest, None)

    def restore(self, only="", password=PASSWORD):
        revived = self.fetch()
        assert not revived.damaged and not revived.repaired
        with volumes.staged(self.config, self.ca, self.restored, revived, {"password": password}, only) as exchange:
            return exchange()


@pytest.fixture
def host(tmp_path):
    with VolumeHost(tmp_path / "one", Authority(tmp_path)).serving() as found:
        yield found


@pytest.fixture
def other(tmp_path, host):
    with VolumeHost(tmp_path / "two", host.authority).serving() as found:
        yield found


@pytest.fixture
def backups(tmp_path, host):
    return Backups(tmp_path, host.authority, host)


def tree(folder):
    found = {}
    for path in [folder, *folder.rglob("*")]:
        status = path.lstat()
        content = os.readlink(path) if path.is_symlink() else path.read_bytes() if path.is_file() else None
        attributes = {name: os.getxattr(path, name) for name in os.listxattr(path, follow_symlinks=False)}
        owner = (status.st_uid, status.st_gid, stat.filemode(status.st_mode))
        found[str(path.relative_to(folder))] = (content, owner, status.st_mtime_ns, status.st_nlink, attributes)
    return found


def make_database(path):
    path.parent.mkdir(parents=True, exist_ok=True)
    with contextlib.closing(sqlite3.connect(path.parent / "new")) as database:
        database.create_collation("own", lambda _one, _other: 0)
        database.executescript("CREATE TABLE t(a COLLATE own UNIQUE); INSERT INTO t VALUES (randomblob(20000))")
    (path.parent / "new").rename(path)


@contextlib.contextmanager
def writing(host, pragmas, transactions=10**7):
    """Yields a function that returns the number of the last commit."""
    folder, progress = host.data / "db", host.home / "progress"
    folder.mkdir()
    os.chown(folder, 10100, 10100)
    command = [sys.executable, "-c", WRITER, folder, pragmas, str(transactions)]
    with progress.open("w") as output, subprocess.Popen(command, stdout=output) as writer:
        try:
            while not progress.read_text() and writer.poll() is None:
                time.sleep(0.05)
            yield lambda: int(progress.read_text())
            assert writer.poll() is None, "a write has failed"
        finally:
            writer.kill()


def last_commit(folder):
    assert os.listdir(folder) == ["app.db"]
    with contextlib.closing(sqlite3.connect(f"file:{folder}/app.db?immutable=1", uri=True)) as database:
        assert database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
        assert database.execute("SELECT count(*), sum(n) FROM t").fetchone() == (10000, 0)
        return database.execute("PRAGMA user_version").fetchone()[0]


def test_a_volume_comes_back_with_owners_modes_times_links_and_odd_names(host, backups):
    media = host.data / "media"
    for number, name in enumerate(ODD):
        os.chown(host.write(f"media/{name}/{name}", str(number)), 1000 + number, 70)
        make_database(media / "databases" / name)
    (media / "empty").mkdir(0o500)
    host.write("media/closed", "x").chmod(0)
    host.write("media/program", "x").chmod(0o6755)
    os.setxattr(host.write("media/typed", "x"), "user.type", b"image/png")
    os.setxattr(media / "typed", "system.posix_acl_access", ACL)
    os.link(media / "typed", media / "second name")
    for name, target in {"relative": "typed", "dangling": "../../nothing", "absolute": host.home / "tls.pem"}.items():
        (media / name).symlink_to(target)
    os.chown(media, 10100, 10100)
    media.chmod(0o2770)
    before = tree(media)
    backups.make()
    for path in backups.set.rglob("*"):
        assert not path.is_symlink() and not (path.is_file() and path.stat().st_mode & 0o6000), path
    # The command of the role's README.
    by_hand = ["rsync", "-aHAX", "--numeric-ids", "--fake-super", "-M--super", "shop/media/one/", host.home / "by hand"]
    subprocess.run(by_hand, cwd=backups.set, check=True)
    assert tree(host.home / "by hand") == before
    shutil.rmtree(media)
    host.write("media/later", "x")
    backups.restore()
    assert tree(media) == before
    assert [note for note in backups.fetch().notes if "damaged" in note] == []


def test_links_pipes_and_attributes_lead_nowhere(host, backups, tmp_path):
    outside = tmp_path / "outside"
    make_database(outside / "private.db")
    media = host.write("media/folder/file", "mine").parents[1]
    os.chown(media / "folder/file", 1000, 1000)
    os.setxattr(media / "folder/file", "user.rsync.%stat", b"104755 0,0 0:0")
    os.setxattr(media / "folder/file", "user.rsync.trusted.x", b"1")
    (media / "out").symlink_to(outside)
    make_database(media / "own.db")
    (media / "own.db-wal").symlink_to(outside / "private.db")
    os.mkfifo(media / "pipe")
    before = tree(outside)
    assert list(backups.make()["volumes"]["shop/media/one"]["databases"]) == ["own.db"]
    assert not list(backups.set.rglob("private.db"))
    # As if a directory became a link while rsync reads it.
    assert code(lambda: backups.agent().rsync("read", "shop/media", f"{REMOTE}out/", f"{tmp_path}/got")) == "TRANSFER"
    shutil.rmtree(media / "folder")
    (media / "folder").symlink_to(outside)
    backups.restore()
    backups.make()
    assert tree(outside) == before
    assert (media / "folder/file").stat().st_uid == 1000 and os.listxattr(media / "folder/file") == []


@pytest.mark.parametrize("mode", ["WAL", "DELETE"])
def test_a_sqlite_file_that_is_being_written_is_intact_and_has_every_earlier_commit(host, backups, mode):
    with writing(host, f"PRAGMA journal_mode={mode}") as committed:
        for _round in range(3):
            before = committed()
            backups.make()
            assert last_commit(backups.set / "shop/db/one") >= before
        assert committed() > before
    backups.restore()
    assert last_commit(host.data / "db") >= before and (host.data / "db/app.db").stat().st_uid == 10100


def test_a_sqlite_file_with_an_exclusive_lock_is_copied_between_writes(host, backups):
    with writing(host, "PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=WAL", 20) as committed:
        while committed() < 19:
            time.sleep(0.05)
        backups.make()
    assert last_commit(backups.set / "shop/db/one") == 19


def test_the_transaction_of_a_crashed_writer_is_rolled_back_in_the_copy_only(host, backups):
    with writing(host, "PRAGMA journal_mode=DELETE", 2):
        pass
    script = "import os, sqlite3; db = sqlite3.connect('app.db'); db.execute('UPDATE t SET n = 7'); os._exit(0)"
    subprocess.run([sys.executable, "-c", script], cwd=host.data / "db", check=True)
    before = tree(host.data / "db")
    backups.make()
    assert last_commit(backups.set / "shop/db/one") == 1
    assert "app.db-journal" in before and tree(host.data / "db") == before


def test_damage_is_found_and_a_broken_upload_is_only_noted(host, backups):
    host.write("media/upload", "SQLite format 3\0".ljust(4096, "x"))
    os.chown(host.write("other/file", "x"), 5, 5)
    with writing(host, "PRAGMA journal_mode=WAL"):
        backups.make()
    with open(backups.set / "shop/db/one/app.db", "r+b") as file:
        file.seek(40960)
        file.write(b"x" * 40960)
    os.removexattr(backups.set / "shop/other/one/file", "user.rsync.%stat")
    revived = backups.fetch()
    assert list(revived.damaged) == ["shop/other/one"]
    assert len(revived.repaired) == 1 and "app.db" in revived.repaired[0] and "'upload'" in revived.notes[-1]


def test_only_changes_travel_and_excluded_volumes_leave_the_set(host, backups):
    for name in ("media/same", "media/changed", "media/removed", "cache/x"):
        host.write(name, "1")
    make_database(host.data / "media/same.db")
    backups.make()
    copy = backups.set / "shop/media/one"
    before = {path: path.stat().st_ctime_ns for path in copy.glob("same*")}
    host.write("media/changed", "2")
    (host.data / "media/removed").unlink()
    host.configure(cache={"backup": False})
    backups.make()
    assert sorted(os.listdir(copy)) == ["changed", "same", "same.db"] and (copy / "changed").read_text() == "2"
    assert {path: path.stat().st_ctime_ns for path in before} == before
    assert os.listdir(backups.set / "shop") == ["media"]


@pytest.mark.parametrize("ending", ["echo secret; exit 3", "(sleep 5; echo late > $0); true"])
def test_a_failed_command_keeps_the_last_copy(host, backups, ending):
    dump = host.write("dump/sql", "")

    def configure(script):
        host.configure(dump={"before_backup": ["sh", "-c", script, str(dump)], "before_backup_seconds": 2})

    configure("printf whole > $0")
    first = backups.make()
    configure(f"printf half > $0; {ending}")
    second = backups.make("COMMAND")
    assert second["recovery_point"] == first["recovery_point"] and "secret" not in second["failed"]
    assert dump.read_text() == "half"
    backups.restore()
    assert dump.read_text() == "whole"


def test_one_volume_is_restored_alone_and_what_it_replaced_stays_until_the_next_backup(host, other, backups):
    backups.place(one=host.address, two=other.address)
    files = [each.write(f"{name}/file", "old") for each in (host, other) for name in ("media", "media.2")]
    backups.make()
    for file in files:
        file.write_text("new")
    backups.restore("shop/media/two")
    assert [file.read_text() for file in files] == ["new", "new", "old", "new"]
    (kept,) = other.data.glob(".backup/media/replaced/*/file")
    assert kept.read_text() == "new" and not (other.home / "stopped").exists()
    backups.make()
    assert not kept.exists()


def test_a_host_that_is_down_keeps_its_copy_and_stops_a_restore_before_any_change(host, other, backups):
    backups.place(one=host.address, two=other.address)
    file = host.write("media/file", "1")
    other.write("media/file", "2")
    first = backups.make()["volumes"]["shop/media/two"]
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        backups.place(one=host.address, two=f"127.0.0.1:{closed.getsockname()[1]}")
        file.write_text("3")
        second = backups.make("GONE")
        assert second["volumes"]["shop/media/two"] == first and second["recovery_point"] == first["time"]
        file.write_text("4")
        assert code(backups.restore) == "GONE" and file.read_text() == "4"
        backups.restore("shop/media/one")
    assert file.read_text() == "3"


@pytest.mark.parametrize(("name", "restores"), [("one", False), ("renamed", True)])
def test_the_new_volume_of_a_rebuilt_host_waits_for_a_decision(host, other, backups, name, restores):
    host.write("media/former", "x")
    backups.make()
    other.write("media/new", "x")
    backups.place(**{name: other.address})
    backups.make("NEW_VOLUME")
    assert os.listdir(backups.set / f"shop/media/{name}+new") == ["new"]
    if restores:
        backups.restore()
    else:
        assert other.run("accept", "shop/medja") == 1 and other.run("accept", "shop/media") == 0
    backups.make()
    assert list(backups.set.glob("*/*/*/*")) == [backups.set / "shop/media" / name / ("former" if restores else "new")]


def test_a_disk_that_is_not_mounted_is_not_backed_up_as_empty(host, backups):
    file = host.write("media/file", "x")
    backups.make()
    file.unlink()
    (host.data.parent / "mounts.json").write_text(json.dumps({str(file.parent): str(file.parent)}))
    assert backups.make("GONE")["volumes"]["shop/media/one"]["files"] == 1


def test_a_volume_that_is_too_deep_or_too_large_does_not_stop_the_others(host, backups):
    host.write("deep/" + "a/" * 200 + "file", "x")
    os.truncate(host.write("large/file", ""), shutil.disk_usage(host.data).total)
    host.write("media/file", "x")
    manifest = backups.make("TOO_DEEP")
    assert "FULL" in manifest["failed"] and list(manifest["volumes"]) == ["shop/media/one"]


def test_a_drill_changes_nothing_and_fails_like_a_restore_without_space(host, backups):
    host.write("media/file", "old")
    manifest = backups.make()
    file = host.write("media/file", "new")

    def drill():
        volumes.dry_run(None, backups.config, backups.ca, backups.restored, backups.fetch())

    drill()
    assert not (host.data / ".backup/media/incoming").exists()
    manifest["volumes"]["shop/media/one"]["bytes"] = shutil.disk_usage(file).total
    (backups.set / "manifest.json").write_text(json.dumps(manifest))
    assert (code(drill), code(backups.restore), file.read_text()) == ("FULL", "FULL", "new")


def test_the_agent_refuses_other_certificates_passwords_and_paths(host, backups):
    file, agent = host.write("media/file", "x"), backups.agent()
    assert code(lambda: agent.ask("replace", volumes=["shop/media"], password="wrong")) == "REFUSED"
    assert code(lambda: agent.rsync("read", "shop/media", "--delete", f"{backups.set}/", REMOTE)) == "TRANSFER"
    assert code(lambda: agent.rsync("read", "shop/media", "--remove-source-files", REMOTE, str(backups.set))) == "TRANSFER"
    for name in ("shop/..", "shop/.backup", "shop/media/../..", "postgresql/pgdata"):
        assert code(lambda name=name: agent.ask("prepare", volume=name)) == "NOT_THERE"
    for names in (("redis.example.test", "127.0.0.1"), (CLIENT[0], "127.0.0.2")):
        leaf = host.authority.leaf(*names)
        backups.config.update(certificate=str(leaf.certificate), key=str(leaf.key))
        assert code(lambda: backups.agent().ask("list")) == "REFUSED"
    assert file.exists()


def test_an_exchange_that_is_killed_at_any_step_replaces_all_volumes_or_none(tmp_path):
    authority, names, outcomes = Authority(tmp_path), ("plain", "linked"), []
    for step in itertools.count():
        host = VolumeHost(tmp_path / str(step), authority)
        (host.home / "disk").mkdir()
        (host.data / "linked").symlink_to(host.home / "disk")
        for name in names:
            host.write(f"{name}/live", "x")
            host.write(f".backup/{name}/incoming/restored", "x")
        status = subprocess.call([sys.executable, "-c", KILLED, host.settings, str(step)], env=host.environment)
        assert status in (0, -9) and host.run("finish") == 0 and not (host.home / "stopped").exists()
        found = [path.name for name in names for path in (host.data / name).iterdir()]
        kept = len(list(host.data.glob(".backup/*/replaced/*/live")))
        assert (found, kept) in ((["live"] * 2, 0), (["restored"] * 2, 2)), step
        outcomes.append(kept)
        if status == 0:
            break
    assert outcomes == sorted(outcomes) and outcomes.count(2) > 10 and (host.data / "linked").is_symlink()


# Counts in two volumes, the first by mmap. At any instant the second is equal or one behind.
COUNTER = """
import mmap, os, sys, time
first, second = (os.open(path, os.O_RDWR) for path in sys.argv[1:])
mapped = mmap.mmap(first, 0)
for number in range(300000):
    mapped[:12] = b"%12d" % number
    os.pwrite(second, b"%12d" % number, 0)
    time.sleep(0.001)
"""


@pytest.fixture
def stateful(host):
    host.pauses = {"shop": 10}
    host.configure()
    (host.home / "pid").write_text("0")
    return host


def test_a_stateful_application_is_copied_at_one_instant(stateful, backups):
    files, seen = [stateful.write(f"{name}/count", "0".rjust(12)) for name in ("one", "two")], 0
    with control_groups.running([sys.executable, "-c", COUNTER, *files], control_groups.KINDS[0]) as (process, _file):
        (stateful.home / "pid").write_text(str(process.pid))
        for _backup in range(3):
            time.sleep(1.5)
            before = int(files[1].read_text())
            backups.make()
            first, second = (int((backups.set / f"shop/{name}/one/count").read_text()) for name in ("one", "two"))
            assert seen < before <= second and first - second in (0, 1)
            seen = first


def test_a_stateful_volume_keeps_owners_links_and_odd_names(stateful, backups, tmp_path):
    folder = stateful.write("data/sub/file", "old").parents[1]
    backups.make()
    shutil.rmtree(folder / "sub")
    (folder / "sub").symlink_to(tmp_path)
    for name in ODD:
        file = stateful.write(f"data/deep/{name}", ascii(name))
    os.link(file, folder / "same")
    os.chown(file, 7, 8)
    os.setxattr(file, "system.posix_acl_access", ACL)
    os.setxattr(file.parent, "user.colour", b"red")

    def in_milliseconds():
        return {name: (*each[:2], each[2] // 10**6, *each[3:]) for name, each in tree(folder).items()}

    before = in_milliseconds()
    backups.make()
    shutil.rmtree(folder / "deep")
    backups.restore()
    assert in_milliseconds() == before and not (tmp_path / "file").exists()


def test_a_pause_that_is_too_short_keeps_the_last_copy(stateful, backups):
    stateful.write("data/file", "old")
    backups.make()
    stateful.pauses = {"shop": 0.000001}
    stateful.configure()
    files = [stateful.write("data/file", "0".rjust(12))] * 2
    with control_groups.running([sys.executable, "-c", COUNTER, *files], control_groups.KINDS[0]):
        time.sleep(1.5)
        backups.make("BUSY")
    assert (backups.set / "shop/data/one/file").read_text() == "old"


def test_a_backup_waits_for_an_agent_that_starts_slowly(tmp_path, monkeypatch):
    class BusyHost(VolumeHost):
        def run(self, *words, stdin=None):
            time.sleep(1)
            return super().run(*words, stdin=stdin)

    monkeypatch.setattr(f"{Agent.__module__}.CONNECT_TIMEOUT", 0.5)
    with BusyHost(tmp_path / "one", Authority(tmp_path)).serving() as host:
        host.write("media/photo", "content")
        backups = Backups(tmp_path, host.authority, host)
        backups.make()
    assert [path.read_text() for path in backups.set.rglob("photo")] == ["content"]
