# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups, drills and restores of a real Redis: all kinds of keys, and too little memory."""

from __future__ import annotations

import os

import pytest
from backup_host import backed_up
from store_servers import Redis

pytestmark = pytest.mark.servers


@pytest.fixture
def host(tmp_path):
    with backed_up(Redis(tmp_path)) as found:
        yield found


def test_each_kind_of_key_and_the_functions_come_back(host):
    client = host.server.connect(host.server.port, 15)
    client.mset({b"": 1, b"\xff\x00\r\n*": 2, b"k" * 100000: 3, b"large": os.urandom(20 << 20)})
    client.set("expires", 1, ex=86400)
    client.rpush("list", *range(1000))
    client.zadd("sorted", {"a": float("inf")})
    client.hset("hash", "field", 1)
    client.xadd("stream", {"a": 1})
    client.xgroup_create("stream", "workers", 0)
    client.xreadgroup("workers", "one", {"stream": ">"})
    client.function_load("#!lua name=shop\nredis.register_function('answer', function() return 42 end)")
    wanted = {key: hash(client.dump(key)) for key in client.scan_iter()}
    host.back_up()
    print(host.succeed("drill")["systems"]["redis"]["phases"])
    host.recover()
    client = host.server.connect(host.server.port, 15)
    assert {key: hash(client.dump(key)) for key in client.scan_iter()} == wanted
    assert 80000 < client.ttl("expires") <= 86400 and client.ttl("list") == -1
    assert client.fcall("answer", 0) == 42


def test_data_that_do_not_fit_fail_the_drill_and_change_nothing(host):
    client = host.server.client
    client.mset({f"job:{number}": os.urandom(10000) for number in range(2000)})
    host.back_up()
    client.config_set("maxmemory", "28mb")
    host.restore("--no-safety-copy")  # keys that are replaced need no more room
    client.flushall()
    client.config_set("maxmemory", "12mb")
    for command in (["drill"], ["restore", "--into-place", "--no-safety-copy"]):
        done = host.run(*command)
        assert done.code == 1 and "NO_ROOM" in done.errors and "redis_queue_maxmemory" in done.errors
    assert client.dbsize() == 0
    host.restore("--no-safety-copy", "--only=job:1?")
    assert client.dbsize() == 10


@pytest.mark.rare
def test_more_than_a_gibibyte_is_restored(host):
    client = host.server.client
    client.config_set("maxmemory", "2gb")
    for number in range(1300):
        client.setrange(f"job:{number}", 10**6, "x")
    host.back_up()
    client.flushall()
    host.restore("--no-safety-copy")
    assert [client.strlen(f"job:{number}") for number in range(1300)] == [10**6 + 1] * 1300
