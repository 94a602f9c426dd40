# SPDX-License-Identifier: GPL-3.0-or-later
"""Exchanges the data directory for a restored one, on all members or on none.

A member that has received a whole directory writes PREPARED. The decision to commit or abort is one key in etcd, which only its first writer can set.
After a commit each member restarts, and `finish` does the rest before Patroni runs. Each step can be repeated after a power cut.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import json
import os
import pathlib
import shutil
import time

import member
from member import Json

DATA = pathlib.Path("/data")
LIVE, INCOMING, PREPARED = DATA / "pgdata", DATA / "incoming", DATA / "exchange.json"
PATRONI_PID = pathlib.Path("/tmp/patroni.pid")
PATRONI = "/service/platform"
# All that Patroni knows of the former data. Its configuration stays.
OUTDATED = ("leader", "sync", "status", "history", "failsafe", "failover", "optime/leader")
# These belong to the running release, and not to the time of the backup.
SETTINGS = ("postgresql.conf", "postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf", "patroni.dynamic.json")
COMMIT, ABORT = "commit", "abort"


@dataclasses.dataclass(frozen=True)
class Restore:
    """`number` is its start in seconds since the epoch, and `system` the identifier of the restored cluster."""

    number: int
    system: str

    def key(self, name: str) -> str:
        return f"/restores/{self.number}/{name}"


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def etcd(verb: str, body: Json) -> Json:
    """Asks until a member with a quorum answers. Patroni could not run without one either."""
    settings = member.cluster()
    while True:
        for address in settings["members"].values():
            answer = member.ask(address, settings["ports"]["etcd"], f"/v3/kv/{verb}", body)
            if answer and "header" in answer:
                return answer
        member.say("A restore is waiting for etcd.")
        time.sleep(1)


def get(key: str) -> str:
    found = etcd("range", {"key": encoded(key)}).get("kvs")
    return base64.b64decode(found[0]["value"]).decode() if found else ""


def put(key: str, value: str) -> Json:
    return {"request_put": {"key": encoded(key), "value": encoded(value)}}


def set_once(key: str, value: str, *also: Json) -> str:
    """Sets the key and runs the other requests, unless it is set already. Returns its value."""
    absent = {"key": encoded(key), "target": "CREATE", "create_revision": 0}
    etcd("txn", {"compare": [absent], "success": [put(key, value), *also]})
    return get(key)


def flush(path: pathlib.Path) -> None:
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def write(path: pathlib.Path, text: str) -> None:
    """The file is whole or missing after a power cut."""
    partial = path.with_suffix(".partial")
    partial.write_text(text, encoding="utf-8")
    flush(partial)
    partial.rename(path)
    flush(path.parent)


def prepare(restore: Restore) -> None:
    """INCOMING is whole and on disk. After this, the exchange needs no free space."""
    for name in SETTINGS:
        with contextlib.suppress(FileNotFoundError):
            shutil.copy(LIVE / name, INCOMING / name)
            flush(INCOMING / name)
    # All members start as replicas of the same data, and Patroni elects one.
    (INCOMING / "standby.signal").touch()
    flush(INCOMING)
    write(PREPARED, json.dumps(dataclasses.asdict(restore)))


def decide(restore: Restore, proposal: str) -> str:
    return set_once(restore.key("decision"), proposal)


def clean_up() -> None:
    PREPARED.unlink(missing_ok=True)
    flush(DATA)
    shutil.rmtree(INCOMING, ignore_errors=True)


def swap(restore: Restore) -> None:
    if not INCOMING.exists():
        return
    if LIVE.exists():
        LIVE.rename(DATA / f"replaced-{restore.number}")
    INCOMING.rename(LIVE)
    flush(DATA)


def reset_patroni(restore: Restore) -> None:
    """Waits for every member, because one that still ran on the former data could be elected."""
    settings = member.cluster()
    set_once(restore.key(f"swapped/{settings['name']}"), "yes")
    for name in settings["members"]:
        while not get(restore.key(f"swapped/{name}")) and not get(restore.key("reset")):
            member.say(f"Restore {restore.number} is waiting for {name} to exchange its data.")
            time.sleep(1)
    outdated = [*OUTDATED, *(f"members/{name}" for name in settings["members"])]
    removals = [{"request_delete_range": {"key": encoded(f"{PATRONI}/{name}")}} for name in outdated]
    set_once(restore.key("reset"), "yes", put(f"{PATRONI}/initialize", restore.system), *removals)


def finish() -> None:
    """Runs while the server is stopped."""
    if PREPARED.exists():
        restore = Restore(**json.loads(PREPARED.read_text(encoding="utf-8")))
        if decide(restore, ABORT) == COMMIT:
            swap(restore)
            reset_patroni(restore)
    clean_up()
