# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Redis with the queue's own users has every write after a restart."""

import contextlib
import shutil
import subprocess

import pytest
import redis
from ports import free_ports
from redis_servers import wait_for
from templates import render

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")]
PASSWORD = "of the admin"


@contextlib.contextmanager
def started(home, port):
    options = ["--bind", "127.0.0.1", "--port", str(port), "--dir", home, "--aclfile", home / "acl"]
    with subprocess.Popen(["redis-server", *options, "--appendonly", "yes", "--save", ""]) as server:
        try:
            one, two = (redis.Redis("127.0.0.1", port, db, username="admin", password=PASSWORD) for db in (1, 2))
            wait_for(one.ping, "Redis answers")
            yield one, two
        finally:
            server.terminate()


def test_transactions_and_scripts_are_replayed_and_nobody_is_the_default_user(tmp_path):
    lines = render("redis", "secrets/queue.acl", redis_admin_password=PASSWORD).splitlines()
    # Other accounts name commands that Redis 7.0 does not have.
    (tmp_path / "acl").write_text("\n".join(line for line in lines if line.startswith(("user default", "user admin"))))
    (port,) = free_ports(1)
    with started(tmp_path, port) as (one, two):
        one.set("plain", 1)
        two.pipeline(transaction=True).set("a", 1).set("b", 1).execute()
        # Redis 8 selects the second database inside that transaction.
        two.set("after", 1)
        one.eval("redis.call('set', 'c', 1) redis.call('set', 'd', 1)", 0)
    with started(tmp_path, port) as (one, two):
        assert (sorted(one.keys()), sorted(two.keys())) == ([b"c", b"d", b"plain"], [b"a", b"after", b"b"])
        for login in ({}, {"password": PASSWORD}, {"username": "default", "password": "any"}):
            with pytest.raises(redis.AuthenticationError):
                redis.Redis("127.0.0.1", port, retry=None, **login).get("plain")
