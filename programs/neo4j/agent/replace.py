# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts a restored graph into place.

The connection of the backup host only leaves the graph in `incoming` and then writes the file `order`. systemd runs carry_out() as long as that file
exists, also after a kill or a restart of the host. So each step can be repeated, and the server is started again whoever dies.
"""

from __future__ import annotations

import os
import pathlib
import shutil
import time

from ....plugins.module_utils._base.files import sync_directory
from ...backup_base.settings import Problem
from .member import Member
from .transfer import PARTS

SEED = "neo4j.backup"  # the artifact of Enterprise
ORDER, INCOMING, REPLACED, FAILED = "order", "incoming", "replaced", "failed"
ONLINE = 1800.0  # seconds for the restored graph to answer
ADMINISTRATION = 3600.0  # seconds for a statement that waits for a cluster


def sync(folder: pathlib.Path) -> None:
    """Names in this directory and below it survive a power cut."""
    for parent, _folders, _names in os.walk(folder):
        sync_directory(parent)


def move(source: pathlib.Path, target: pathlib.Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    source.rename(target)
    sync_directory(target.parent)
    sync_directory(source.parent)


def demand_whole(work: pathlib.Path, edition: str) -> None:
    needed = [SEED] if edition == "enterprise" else PARTS
    if not all((work / INCOMING / name).exists() for name in needed):
        raise Problem("NOT_THERE", f"Nothing was changed. A restore of this member needs {' and '.join(needed)}.")


def kept(work: pathlib.Path) -> list[str]:
    """The names of the graphs that restores have replaced."""
    return sorted(path.name for path in (work / REPLACED).glob("*"))


def release(work: pathlib.Path, names: list[str]) -> None:
    """Remove these replaced graphs. Their successor is backed up."""
    for name in kept(work):
        if name in names:
            shutil.rmtree(work / REPLACED / name)


def order(member: Member) -> None:
    """Have the graph in `incoming` put into place, and wait until it answers. Raises Problem."""
    work = member.work
    demand_whole(work, member.edition)
    (work / FAILED).unlink(missing_ok=True)
    sync(work / INCOMING)
    (work / ORDER).touch()
    sync_directory(work)
    end, why = time.monotonic() + ONLINE, "platform-neo4j-restore.service has not ended, and keeps trying. Its journal says why."
    while time.monotonic() < end:
        time.sleep(0.2)
        if (work / ORDER).exists():
            continue
        if (work / FAILED).exists():
            raise Problem("FAILED", f"The graph from before is in place again. {(work / FAILED).read_text()}")
        try:
            member.query("MATCH (n) RETURN 1 LIMIT 1")
        except Problem as exc:
            why = f"{exc.message} What it replaced is in {work / REPLACED}."
        else:
            shutil.rmtree(work / INCOMING, ignore_errors=True)
            return
    raise Problem("NO_START", f"The restored graph does not answer after {ONLINE:.0f} s. {why}")


def swap(data: pathlib.Path, work: pathlib.Path) -> None:
    """Both old directories leave before a new one comes, so that no server ever sees the store of one graph with the log of the other."""
    (work / FAILED).unlink(missing_ok=True)
    waiting = [part for part in PARTS if (work / INCOMING / part).exists()]
    aside = work / REPLACED / str(time.time_ns())
    moves = [(data / part, aside / part) for part in waiting if (data / part).exists()] + [(work / INCOMING / part, data / part) for part in waiting]
    whole, done = len(moves) == 2 * len(PARTS), []
    try:
        for source, target in moves:
            move(source, target)
            done.append((source, target))
    except OSError as exc:
        if not whole:
            raise  # an earlier attempt has moved the old graph: only going on helps
        for source, target in reversed(done):
            # pylint: disable-next=arguments-out-of-order
            move(target, source)
        (work / FAILED).write_text(str(exc))


def seed(member: Member) -> None:
    """Enterprise: this member restores the artifact, and the others copy the graph from it ("Designated seeder" in the operations manual)."""
    servers = member.query("SHOW SERVERS YIELD serverId, address", "system").rows
    own = [server for server, address in servers if address and address.rpartition(":")[0].strip("[]") == member.address]
    if not own:
        raise Problem("NOT_THERE", f"The cluster has no server at {member.address}.")
    member.query("DROP DATABASE neo4j IF EXISTS WAIT", "system", ADMINISTRATION)
    restore = ["neo4j-admin", "database", "restore", f"--from-path=/data/{member.work.name}/{INCOMING}/{SEED}", "--overwrite-destination=true", "neo4j"]
    member.container("exec", "-T", "--env=HEAP_SIZE=256m", "neo4j", *restore)
    member.query(f"CREATE DATABASE neo4j OPTIONS {{existingData: 'use', existingDataSeedInstance: '{own[0]}'}} WAIT", "system", ADMINISTRATION)


def carry_out(member: Member) -> None:
    """Runs as root. Raises Problem or OSError, after which systemd runs it again."""
    with member.as_owner():
        if not (member.work / ORDER).exists():
            return
    if member.edition == "enterprise":
        seed(member)
    else:
        member.container("stop", "neo4j")
        with member.as_owner():
            if member.process():
                raise Problem("FAILED", "A server still uses the data.")
            swap(member.data, member.work)
        member.container("start", "neo4j")
    with member.as_owner():
        (member.work / ORDER).unlink()
        sync_directory(member.work)
