# SPDX-License-Identifier: GPL-3.0-or-later
"""Rollouts that something happens to: a host is lost, a release is slower than it was. Users notice nothing, and the next run finishes.

Each asks for a setting of its own, and leaves it there.
"""

from __future__ import annotations

import contextlib
import itertools
import subprocess
import time
import typing as t

import pytest

from harness import bare, observed, replica_set, rollouts, support, visitors

pytestmark = [pytest.mark.long, pytest.mark.bare]

EDGE_TIMEOUT = 15  # timeout_seconds of the API
NOTICED_AFTER = 25  # two checks of 10 s by the member's proxy, their intervals, and two checks by the edge
# Settings that no earlier test, nor the run before this one, has asked for.
SLOW_MS = ({"mongodb_slow_ms": number} for number in itertools.count(300 + int(time.time()) % 1000))
CACHE = ({"redis_cache_maxmemory": f"{number}mb"} for number in itertools.count(100 + int(time.time()) % 80))


@contextlib.contextmanager
def no_ssh(host: str) -> t.Iterator[None]:
    """A host that works and that nobody can log in to, connections that are open included."""

    def inside(command: str) -> None:
        subprocess.run(["docker", "exec", f"{support.LAB}-{host}", "sh", "-c", command], check=True, capture_output=True, timeout=30)

    inside("nft 'add table inet e2e; add chain inet e2e in { type filter hook input priority -300; }; add rule inet e2e in tcp dport 22 drop'")
    try:
        yield
    finally:
        inside("nft delete table inet e2e")


def test_a_power_cut_of_the_member_in_work_stops_the_rollout_and_the_next_finishes_it():
    # The primary goes last, so the second member is the one whose host has neither the edge nor the API.
    lock_host = support.group("mongodb")[0]
    replica_set.elect(lock_host)
    setting = {**next(SLOW_MS), "rollout_keeper": lock_host}
    before = rollouts.running()
    lost = ""
    try:
        with bare.reading_and_writing(), rollouts.rolling("power-cut", "mongodb", **setting) as rollout:
            first = rollout.reach("switch").member
            lost = rollout.reach("switch", turn=2).member
            support.cut_power(lost)
            run = rollout.end()
        assert run.code != 0
        assert f"mongodb on {lost}" in run.text and "cannot be reached" in run.text, run.text[-4000:]
        rollouts.assert_nothing_left_open(besides=lost, lock_host=lock_host)
        rollouts.assert_no_request_failed()
    finally:
        if lost:
            support.boot(lost)
    (third,) = {*support.group("mongodb")} - {first, lost}
    now = rollouts.running()
    # Nothing was taken back, and nothing further begun.
    assert now["mongodb", first].releases != before["mongodb", first].releases
    assert now["mongodb", third] == before["mongodb", third]
    rollouts.finish("power-cut-next", "mongodb", **setting)
    assert all(rollouts.releases()["mongodb", host] != before["mongodb", host].releases for host in support.group("mongodb"))
    assert replica_set.healthy(support.group("mongodb"))


def test_a_host_that_cannot_be_reached_stops_the_rollout_and_nothing_is_taken_back():
    setting = next(CACHE)
    before = rollouts.running()
    with rollouts.rolling("unreachable", "redis", **setting) as rollout:
        first = rollout.reach("switch").member
        lost = next(host for host in support.group("redis") if host not in (first, *support.group("ops")))
        with no_ssh(lost):
            run = rollout.end()
    assert run.code != 0
    assert f"redis on {lost}: It cannot be reached any more." in run.text, run.text[-4000:]
    now = rollouts.running()
    assert now["redis", first].releases != before["redis", first].releases
    assert now["redis", lost] == before["redis", lost]
    rollouts.assert_nothing_left_open()
    rollouts.assert_no_request_failed()
    rollouts.finish("unreachable-next", "redis", **setting)


def test_an_api_that_is_healthy_but_slow_is_taken_back_by_its_canary():
    before = rollouts.releases()
    slow = rollouts.entries(api={"env": {"DELAY_SECONDS": "0.5"}})
    with bare.reading_and_writing():
        run = rollouts.converge("slow-canary", "api", platform_canary_seconds=20, platform_canary_patience=30, **slow)
    assert run.code != 0
    assert "APP_CANARY_SLOW" in run.text, run.text[-4000:]
    assert rollouts.releases() == before
    rollouts.assert_nothing_left_open()
    rollouts.assert_no_request_failed()


def test_a_release_is_taken_back_while_a_host_of_its_tier_and_the_keeper_of_the_lock_are_lost():
    lost, *others = support.group("api")
    before = rollouts.releases()
    rollouts.finish("bad-release", "api", **rollouts.new_release(219, "api"))
    try:
        support.cut_power(lost)
        assert "rollout_keeper" in rollouts.back("lost-keeper", "api", rollout_keeper=lost).text
        strict = rollouts.back("lost-strict", "api", rollout_keeper=others[0])
        assert "rollout_policy=no_worse" in strict.text, strict.text[-4000:]
        run = rollouts.back("lost-no-worse", "api", rollout_keeper=others[0], rollout_policy="no_worse")
    finally:
        support.boot(lost)
    now = rollouts.releases()
    assert {host: now["api", host] for host in others} == {host: before["api", host] for host in others}, run.text[-4000:]
    rollouts.finish("bad-release-after", "api")
    rollouts.assert_nothing_left_open()


def test_an_oplog_that_is_too_small_is_refused_and_policy_no_worse_goes_on():
    """The primary's oplog is as small as a server allows, and is overwritten within a minute. The run that goes on enlarges it."""
    members, leader = support.group("mongodb"), replica_set.primary()
    large = 4_000_000  # MB, hours of such writes. On the disk zeros take next to nothing.
    for host in members:
        replica_set.ask(host, {"replSetResizeOplog": 1, "size": 990.0 if host == leader else float(large)})
    try:
        with replica_set.client() as client:
            for _number in range(300):
                client.admin.command("appendOplogNote", data={"ballast": bytes(4 << 20)}, writeConcern={"w": len(members)})
        degraded = rollouts.running()
        strict = rollouts.converge("oplog-strict", tier="mongodb", mongodb_oplog_mb=large)
        assert strict.code != 0
        assert "MDB_OPLOG" in strict.text, strict.text[-4000:]
        assert rollouts.running() == degraded
        rollouts.finish("oplog-no-worse", "mongodb", rollout_policy="no_worse", mongodb_oplog_mb=large)
        assert sorted(rollouts.restarted_since(degraded)) == [("mongodb", host) for host in sorted(members)]
        assert support.gate("mongodb").code == 0
    finally:
        replica_set.ask(leader, {"replSetResizeOplog": 1, "size": float(large)})


def hang(host: str) -> t.ContextManager[None]:
    """The member of MongoDB on a host stands still."""
    return stopped(host, "mongodb-mongodb-1")


@contextlib.contextmanager
def stopped(host: str, container: str) -> t.Iterator[None]:
    """All processes of a container stand still, as on a host that swaps or waits for its disk."""
    processes = f"docker top {container} -eo pid | tail -n +2"
    # Not by `docker kill`, which takes the container for one that was stopped by hand.
    support.ssh(host, f"{processes} | xargs kill -STOP")
    try:
        yield
    finally:
        support.ssh(host, f"{processes} | xargs kill -CONT")


@contextlib.contextmanager
def partition(host: str) -> t.Iterator[None]:
    """The other members of MongoDB and this one do not reach each other; everybody else does."""
    others = ", ".join(support.address(name) for name in support.group("mongodb") if name != host)
    rules = [
        f"add rule inet e2e {way} ip {side} {{ {others} }} tcp {port} 27017 drop"
        for way, side, port in (("in", "saddr", "dport"), ("in", "saddr", "sport"), ("out", "daddr", "dport"), ("out", "daddr", "sport"))
    ]
    chains = [f"add chain inet e2e {way} {{ type filter hook {way}put priority -300; }}" for way in ("in", "out")]
    support.ssh(host, f'nft "{"; ".join(["add table inet e2e", *chains, *rules])}"')
    try:
        yield
    finally:
        support.ssh(host, "nft delete table inet e2e")


def test_members_that_are_behind_after_their_restart_are_waited_for():
    with bare.reading_and_writing(), rollouts.rolling("behind", "mongodb", **next(SLOW_MS)) as rollout:
        done = set()
        for turn, trouble in enumerate([hang, partition], 1):
            member = rollout.reach("gate after", turn).member
            done.add(member)
            with trouble(member):
                time.sleep(20)
                assert {step.member for step in rollout.begun()} == done
        run = rollout.end()
    assert run.code == 0, run.text[-4000:]
    rollouts.assert_no_request_failed()


def test_a_secondary_that_answers_and_lags_is_waited_for():
    """Locked as for a snapshot of its disk, it stays a secondary and applies nothing."""
    members, leader = support.group("mongodb"), replica_set.primary()
    before = rollouts.running()
    settings = {"rollout_gate_healthy_time": 20, **next(SLOW_MS)}
    with bare.reading_and_writing(), rollouts.rolling("lag", "mongodb", **settings) as rollout:
        first = rollout.reach("gate after").member
        support.wait_for("a healthy set", lambda: replica_set.healthy(members, leader), 60)
        with replica_set.client(first) as member:
            member.admin.command("fsync", lock=True)
            try:
                time.sleep(45)
                assert replica_set.healthy(members, leader)
                assert rollouts.restarted_since(before) == [("mongodb", first)]
                assert rollout.begun()[-1] == (first, "gate after")
            finally:
                member.admin.command("fsyncUnlock")
        run = rollout.end()
    assert run.code == 0, run.text[-4000:]


def test_a_hung_member_of_the_api_slows_neither_its_users_nor_a_rollout():
    host = support.group("api")[0]
    container = observed.container(host, "api")["Id"]
    times = []

    def timed(_number: int) -> tuple[int, str]:
        began, answer = time.monotonic(), visitors.ask(bare.NOTES)
        times.append(time.monotonic() - began)
        return answer

    with bare.reading(), stopped(host, container):
        hung_at = time.monotonic()
        # Until the member's health checks have failed, a read waits for the edge's timeout, and is then repeated.
        # A write is not repeated, so the writer begins later.
        time.sleep(NOTICED_AFTER)
        with bare.reading_and_writing(), visitors.traffic(timed, rate=1) as later:
            rollouts.finish("hung", "redis", **next(CACHE))
            time.sleep(max(0.0, hung_at + 60 - time.monotonic()))
    support.wait_for("the member is back", lambda: support.all_healthy(host), 60)
    later.assert_none_failed("later reads")
    assert max(times) < EDGE_TIMEOUT / 2


@contextlib.contextmanager
def small_disk(host: str, folder: str) -> t.Iterator[None]:
    """A folder lies on a disk of its own that has some MiB left. What was there before is there again afterwards."""
    support.ssh(host, f"mkdir /srv/e2e && mount -t tmpfs -o size=16m e2e /srv/e2e && cp -a {folder}/. /srv/e2e && mount --bind /srv/e2e {folder}")
    try:
        yield
    finally:
        support.ssh(host, f"umount --lazy {folder} /srv/e2e; rmdir /srv/e2e")


def test_a_disk_that_is_full_stops_the_rollout_and_the_member_serves_on():
    host, folder = support.group("scheduler")[-1], "/srv/platform/scheduler"
    setting = rollouts.new_release(200, "scheduler")
    before = rollouts.releases()
    with small_disk(host, folder):
        with rollouts.rolling("full-disk", "scheduler", **setting) as rollout:
            assert rollout.reach("switch").member != host
            # More than there is: as much as fits is taken.
            support.ssh(host, f"dd if=/dev/zero of={folder}/e2e bs=64k", check=False)
            run = rollout.end()
        now = rollouts.releases()
        support.ssh(host, f"rm {folder}/e2e")
        assert run.code != 0
        assert "No space left" in run.text, run.text[-4000:]
        assert now == before
        rollouts.finish("full-disk-next", "scheduler", **setting)
        # What is written here goes with the disk.
        rollouts.finish("full-disk-after", "scheduler")
