# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The masters of a cache and of a queue are changed while applications write to them: real servers and Sentinels on the loopback address."""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading
import time
import typing as t

import pytest

pytest.importorskip("redis")

import redis
from redis_servers import INSTALLED, NAMES, SECRET, Replication, addresses, wait_for

from ansible_collections.novacorrente.platform.plugins.module_utils._redis import drain

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not INSTALLED, reason="redis-server and redis-sentinel are not installed")]


class Platform(Replication):
    """The queue as it is, and a cache that the same Sentinels watch. data1 begins as the master of both."""

    run: t.Callable[..., dict[str, t.Any]]

    def __init__(self, root: pathlib.Path, authority: t.Any) -> None:
        super().__init__(root, authority)
        (root / "password").write_text(SECRET + "\n")

    def begin(self) -> None:
        super().begin()
        self.add_cache()
        for port in self.ports.values():
            # As the role has it: a master without replicas takes no writes.
            wait_for(lambda port=port: self.admin(port).config_set("min-replicas-to-write", 1), "a server answers")

    def failover(self, member: str, check: bool = False) -> dict[str, t.Any]:
        """What the module says. The password is never in it."""
        said = self.run(
            "redis_failover", member=member, sentinels=addresses(self.sentinel_ports), _ansible_check_mode=check, ca_file=str(self.authority.file),
            masters=[{"name": "cache", "members": addresses(self.cache_ports)}, {"name": "queue", "members": addresses(self.ports)}],
            password_file=str(self.root / "password"), root=str(self.root),
        )  # fmt: skip
        assert SECRET not in json.dumps(said)
        return said

    def master(self, name: str) -> str:
        """As the servers themselves have it."""
        ports = self.ports if name == "queue" else self.cache_ports
        found = [member for member, port in ports.items() if self.admin(port).info("replication")["role"] == "master"]
        assert len(found) == 1, found
        return found[0]

    def journal(self) -> list[dict[str, t.Any]]:
        file = self.root / "journal" / "journal.jsonl"
        return [json.loads(line) for line in file.read_text().splitlines()] if file.exists() else []


class Writer(threading.Thread):
    """An application that finds the master by the Sentinels, and pushes one number after the other, each again until it is acknowledged."""

    def __init__(self, platform: Platform, name: str) -> None:
        super().__init__(daemon=True)
        options = {"username": "admin", "password": SECRET, "ssl": True, "ssl_ca_certs": str(platform.authority.file), "socket_timeout": 20}
        sentinels = [("127.0.0.1", port) for port in platform.sentinel_ports.values()]
        self.client = redis.sentinel.Sentinel(sentinels, sentinel_kwargs=options, **options).master_for(name)
        self.acknowledged: list[int] = []
        self.slowest = 0.0
        self.ended = threading.Event()

    def run(self) -> None:
        number = 0
        while not self.ended.is_set():
            begin = time.monotonic()
            while not self.ended.is_set():
                try:
                    self.client.rpush("written", number)
                except redis.RedisError:
                    time.sleep(0.02)
                else:
                    self.acknowledged.append(number)
                    break
            self.slowest = max(self.slowest, time.monotonic() - begin)
            number += 1

    def grown(self, by: int) -> None:
        before = len(self.acknowledged)
        wait_for(lambda: len(self.acknowledged) >= before + by, "writes go on")

    def missing(self) -> set[int]:
        self.ended.set()
        self.join()
        return set(self.acknowledged) - {int(number) for number in self.client.lrange("written", 0, -1)}


@pytest.fixture(scope="module")
def shared(tmp_path_factory: pytest.TempPathFactory, authority: t.Any) -> t.Iterator[Platform]:
    with contextlib.closing(Platform(tmp_path_factory.mktemp("redis"), authority)) as made:
        made.begin()
        yield made


@pytest.fixture
def platform(shared: Platform, run_module: t.Callable[..., dict[str, t.Any]]) -> Platform:
    shared.run = run_module
    return shared


# The tests build on each other: starting nine processes for each would take minutes.


def test_no_acknowledged_write_is_lost(platform: Platform):
    wait_for(lambda: not platform.failover("data1", check=True).get("failed"), "the replicas are in sync")
    assert (platform.master("cache"), platform.master("queue"), platform.journal()) == ("data1", "data1", [])
    writers = {name: Writer(platform, name) for name in ("cache", "queue")}
    for writer in writers.values():
        writer.start()
        writer.grown(100)
    member = "data1"
    for _time in range(3):
        said = platform.failover(member)
        assert (said["rc"], said.get("changed")) == (0, True), said
        for name, result in said["masters"].items():
            assert (result["old"], result["new"]) == (member, platform.master(name))
            assert result["new"] != member and 0 < result["outage"] < 10
            event = next(event for event in reversed(platform.journal()) if event["master"] == name)
            assert (event["event"], event["old"], event["new"], event["seconds"]) == ("failed_over", member, result["new"], result["outage"])
        for writer in writers.values():
            writer.grown(100)
        member = platform.master("queue")
        print(said["msg"])
    for name, writer in writers.items():
        assert writer.missing() == set(), name
        print(f"{name}: {len(writer.acknowledged)} writes, the slowest took {writer.slowest:.2f} s")


def test_a_replica_and_one_that_does_not_run_have_nothing_to_give_away(platform: Platform):
    events = len(platform.journal())
    masters = {platform.master("cache"), platform.master("queue")}
    other = next(name for name in NAMES if name not in masters)
    said = platform.failover(other)
    assert (said["rc"], said["changed"], said["masters"]) == (0, False, {}), said
    platform.stop(other)
    said = platform.failover(other)
    assert (said["rc"], said["changed"]) == (0, False), said
    platform.start(other)
    assert len(platform.journal()) == events
    wait_for(lambda: not platform.failover(platform.master("queue"), check=True).get("failed"), "it is back")


def test_a_run_that_was_killed_after_the_failover_is_finished(platform: Platform):
    """The old master still is one then, and its clients write to it."""
    old = platform.master("queue")
    platform.admin(platform.sentinel_ports["data1"]).execute_command("SENTINEL", "FAILOVER", "queue")
    address = ("127.0.0.1", str(platform.ports[old]))

    def moved() -> bool:
        told = [platform.admin(port).execute_command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "queue") for port in platform.sentinel_ports.values()]
        return address not in [tuple(each) for each in told]

    wait_for(moved, "the Sentinels name another")
    said = platform.failover(old)
    assert said["rc"] == 0 and said["masters"]["queue"]["new"] == platform.master("queue") != old, said


def test_no_replica_that_would_do(platform: Platform, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(drain, "WAIT_TIMEOUT", 2.0)
    old = platform.master("queue")
    for name in NAMES:
        if name != old:
            platform.stop(name)
    said = platform.failover(old)
    assert said["failed"] and "queue: after 2 s the Sentinels have no replica" in said["msg"], said
    assert platform.admin(platform.ports[old]).info("replication")["role"] == "master"
