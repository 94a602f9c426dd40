# SPDX-License-Identifier: GPL-3.0-or-later
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replica sets of real servers on loopback, with TLS of a throw-away authority and a key file."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import pymongo
import yaml
from authority import Authority
from downloads import from_conda
from ports import free_ports

VERSION, VERSION_BEFORE = "8.0.23", "7.0.34"
KEY = "theKeyOfThisSet"
ROOT_PASSWORD = "root-password"
# Short, but longer on a machine that has other work: members that are not heard of in time are voted out.
SLOWNESS = max(1.0, min(4.0, os.getloadavg()[0] / (os.cpu_count() or 1) / 2))
SETTINGS = {"heartbeatIntervalMillis": 500, "heartbeatTimeoutSecs": int(2 * SLOWNESS), "electionTimeoutMillis": int(3000 * SLOWNESS)}
PATIENCE = 120.0  # seconds for anything that must happen


def wait_for(condition: Callable[[], Any], what: str, timeout: float = PATIENCE) -> Any:
    """The condition's first true value; errors of a server that is not there count as not yet."""
    deadline, last = time.monotonic() + timeout, None
    while time.monotonic() < deadline:
        try:
            if value := condition():
                return value
            last = value
        except (pymongo.errors.PyMongoError, OSError) as error:
            last = error
        time.sleep(0.05)
    raise AssertionError(f"{what}: not within {timeout} s, last {last!r}")


class Member:
    """One process."""

    def __init__(self, folder: pathlib.Path, authority: Authority, set_name: str, version: str = VERSION) -> None:
        self.folder, self.authority = folder, authority
        folder.mkdir(parents=True, exist_ok=True)
        (self.port,) = free_ports(1)
        self.host = f"127.0.0.1:{self.port}"
        self.pem = folder / "member.pem"
        authority.issue(self.pem)
        self.keyfile = folder / "keyfile"
        self.write_key(KEY)
        self.version = version
        self._failing: set[str] = set()
        config: dict[str, Any] = {
            "net": {
                "port": self.port,
                "bindIp": "127.0.0.1",
                "unixDomainSocket": {"enabled": False},
                "tls": {
                    "mode": "requireTLS",
                    "certificateKeyFile": str(self.pem),
                    "CAFile": str(authority.file),
                    "allowConnectionsWithoutCertificates": True,
                },
            },
            "security": {"authorization": "enabled", "keyFile": str(self.keyfile)},
            "storage": {"dbPath": str(folder / "db"), "wiredTiger": {"engineConfig": {"cacheSizeGB": 0.25}}},
            "replication": {"replSetName": set_name, "oplogSizeMB": 990},
            "setParameter": {"shutdownTimeoutMillisForSignaledShutdown": 2000, "periodicNoopIntervalSecs": 1, "enableTestCommands": True},
        }
        self.config = folder / "mongod.conf"
        self.config.write_text(yaml.safe_dump(config))
        self.process: subprocess.Popen[bytes] | None = None
        self._clients: dict[str, Any] = {}

    def write_key(self, *keys: str) -> None:
        self.keyfile.touch(mode=0o600)
        self.keyfile.write_text(keys[0] if len(keys) == 1 else yaml.safe_dump(list(keys)))

    def start(self, *arguments: str) -> Member:
        (self.folder / "db").mkdir(exist_ok=True)
        mongod = from_conda(f"mongodb={self.version}") / "mongod"
        with open(self.folder / "log", "ab") as log:
            self.process = subprocess.Popen([mongod, "--config", self.config, *arguments], stdout=log, stderr=log)
        return self

    def kill(self) -> None:
        assert self.process
        self.process.kill()
        self.process.wait()

    def terminate(self) -> int:
        """SIGTERM; the exit code."""
        assert self.process
        self.process.send_signal(signal.SIGTERM)
        return self.process.wait(PATIENCE)

    @property
    def running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def close(self) -> None:
        for client in self._clients.values():
            client.close()
        if self.running:
            self.kill()

    def client(self, user: str | None = "root", password: str = ROOT_PASSWORD, **options: Any) -> Any:
        """A client of this member alone."""
        login: dict[str, Any] = {"username": user, "password": password, "authSource": "admin"} if user else {}
        given: dict[str, Any] = {"directConnection": True, "serverSelectionTimeoutMS": 3000, "heartbeatFrequencyMS": 500, **options}
        return pymongo.MongoClient(self.host, tls=True, tlsCAFile=str(self.authority.file), **{**login, **given})

    @property
    def admin(self) -> Any:
        """The administrator's database of a client that is kept."""
        if "root" not in self._clients:
            self._clients["root"] = self.client()
        return self._clients["root"].admin

    def hello(self) -> dict[str, Any]:
        if "anyone" not in self._clients:
            self._clients["anyone"] = self.client(user=None)
        return dict(self._clients["anyone"].admin.command("hello"))

    def status(self) -> dict[str, Any]:
        return dict(self.admin.command("replSetGetStatus"))

    def hang(self) -> None:
        assert self.process
        self.process.send_signal(signal.SIGSTOP)

    def fail(self, point: str, mode: str = "alwaysOn", **data: Any) -> None:
        """Set one of the server's own fail points: https://github.com/mongodb/mongo/blob/v8.0/docs/fail_points.md"""
        # As the members log in at each other: one without data knows no user.
        with self.client("__system", KEY, authSource="local", authMechanism="SCRAM-SHA-256") as client:
            client.admin.command("configureFailPoint", point, mode=mode, data=data)
        self._failing.add(point)

    def refuse(self, command: str, **how: Any) -> None:
        """A command fails, whoever sends it: with an ``errorCode``, or by ``closeConnection``."""
        self.fail("failCommand", failCommands=[command], failInternalCommands=True, **how)

    def heal(self) -> None:
        """It runs, and has no fault."""
        if not self.running:
            self._failing.clear()
            self.start()
        assert self.process
        self.process.send_signal(signal.SIGCONT)
        for point in self._failing:
            self.fail(point, "off")
        self._failing.clear()


class Cluster:
    """The members of one set."""

    def __init__(self, folder: pathlib.Path, size: int = 3) -> None:
        self.folder = folder
        self.authority = Authority(folder)
        self.members: list[Member] = []
        for _ in range(size):
            self.add()

    def add(self) -> Member:
        member = Member(self.folder / f"m{len(self.members)}", self.authority, "rs0")
        self.members.append(member)
        return member

    def start(self) -> None:
        for member in self.members:
            member.start()
        for member in self.members:
            wait_for(member.hello, f"{member.host} starts")

    def initiate(self, *extra: dict[str, Any]) -> None:
        """On one member, through the localhost exception; then the first user."""
        first = self.members[0]
        lines = [{"_id": i, "host": member.host, **(extra[i] if i < len(extra) else {})} for i, member in enumerate(self.members)]
        with first.client(user=None) as client:
            client.admin.command("replSetInitiate", {"_id": "rs0", "members": lines, "settings": SETTINGS})
        wait_for(self._first_user, "the first user")
        wait_for(self.healthy, "a healthy set")

    def _first_user(self) -> bool:
        user: dict[str, Any] = {"value": "root", "pwd": ROOT_PASSWORD}
        with self.primary.client(user=None) as client:
            try:
                answer = client.admin.command("createUser", roles=["root"], **user)
            except pymongo.errors.OperationFailure as error:
                # An election in between: the user may be there in spite of an error. If not, nobody can log in later.
                if error.code not in (13, 51003):
                    raise
                answer = self.primary.admin.command("updateUser", **user)
        # PyMongo does not raise this one for a command. Without a majority the next primary takes the user back.
        return "writeConcernError" not in answer

    def healthy(self) -> bool:
        """One primary, everybody else follows it, in the eyes of each."""
        running = [member for member in self.members if member.running]
        # Nobody can log in on an arbiter: it has no users.
        for member in (member for member in running if not member.hello().get("arbiterOnly")):
            states = sorted(line["stateStr"] for line in member.status()["members"])
            if len(states) != len(running) or states.count("PRIMARY") != 1 or set(states) - {"PRIMARY", "SECONDARY", "ARBITER"}:
                return False
        hello = [member.hello() for member in running]
        return len({answer.get("primary") for answer in hello}) == 1 and sum(answer["isWritablePrimary"] for answer in hello) == 1

    @property
    def primary(self) -> Member:
        def find() -> Member | None:
            found = [member for member in self.members if member.running and member.hello().get("isWritablePrimary")]
            return found[0] if len(found) == 1 else None

        member: Member = wait_for(find, "one primary")
        return member

    @property
    def secondaries(self) -> list[Member]:
        return [member for member in self.members if member.running and member.hello().get("secondary")]

    def uri(self) -> str:
        return ",".join(member.host for member in self.members)

    @contextlib.contextmanager
    def client(self, **options: Any) -> Iterator[Any]:
        """A client of the whole set, as an application has it."""
        given = {"w": "majority", "retryWrites": True, "serverSelectionTimeoutMS": 60000, "heartbeatFrequencyMS": 500, **options}
        client: Any = pymongo.MongoClient(
            self.uri(),
            replicaSet="rs0",
            tls=True,
            tlsCAFile=str(self.authority.file),
            username="root",
            password=ROOT_PASSWORD,
            **given,
        )
        with client:
            yield client

    def heal(self) -> None:
        """Everything running, no faults, a healthy set."""
        for member in self.members:
            member.heal()
        wait_for(self.healthy, "a healthy set")

    def close(self) -> None:
        for member in self.members:
            member.close()


class Ledger(threading.Thread):
    """Writes one document after the other, and keeps which were acknowledged and what went wrong."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        super().__init__()
        self.cluster, self.name_of = cluster, name
        self.acknowledged: list[int] = []
        self.errors: list[BaseException] = []
        self.slowest = 0.0
        self._end = threading.Event()

    def run(self) -> None:
        with self.cluster.client() as client:
            collection, number = client.ledger[self.name_of], 0
            while not self._end.is_set():
                begin = time.monotonic()
                try:
                    collection.insert_one({"_id": number})
                    self.acknowledged.append(number)
                except pymongo.errors.PyMongoError as error:
                    self.errors.append(error)
                self.slowest = max(self.slowest, time.monotonic() - begin)
                number += 1

    def grown(self, by: int) -> None:
        before = len(self.acknowledged)
        wait_for(lambda: len(self.acknowledged) >= before + by, "writes go on")

    def stop(self) -> None:
        self._end.set()
        self.join()

    def missing(self) -> set[int]:
        with self.cluster.client() as client:
            found = {doc["_id"] for doc in client.ledger[self.name_of].find({}, {"_id": 1})}
        return set(self.acknowledged) - found
