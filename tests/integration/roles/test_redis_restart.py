# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Redis with the queue's own users has every write after a restart, and keeps channels apart."""

import contextlib
import hashlib
import shutil
import subprocess

import pytest
import redis
from applications import catalog_with
from ports import free_ports
from redis_servers import wait_for
from templates import render

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not shutil.which("redis-server"), reason="needs redis-server")]
PASSWORD = "of the admin"


@contextlib.contextmanager
def started(home, port, *more):
    options = ["--bind", "127.0.0.1", "--port", str(port), "--dir", home, "--aclfile", home / "acl", *more]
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


def test_only_an_application_that_has_given_up_its_channels_is_refused_them(tmp_path):
    offer = services.providers_of(catalog_with({})[0])["redis"]["offers"]
    lines = [f"user admin on #{hashlib.sha256(PASSWORD.encode()).hexdigest()} +@all"]
    settings, logins = {"addresses": {}, "separate": True}, {}
    for name, options in {"silent": {}, "stated": {"channels": "shared"}, "none": {"channels": "none"}}.items():
        fields = services.fields_of(name, options, offer, settings, "seed", "")
        account = services.account_of(offer, fields)
        lines.append(f"user {account['name']} on >{account['password']} {account['rules']}")
        logins[name] = {"db": fields["number"], "username": account["name"], "password": account["password"]}
    (tmp_path / "acl").write_text("\n".join(lines))
    (port,) = free_ports(1)
    with started(tmp_path, port, "--databases", "1000"):
        silent, shared, none = (redis.Redis("127.0.0.1", port, **login) for login in logins.values())
        listener = silent.pubsub()
        listener.psubscribe("socket.io#*")
        assert listener.get_message(timeout=10)["type"] == "psubscribe"
        for command in (["PUBLISH", "socket.io#/#", "wrong"], ["SUBSCRIBE", "socket.io#/#"], ["PSUBSCRIBE", "*"]):
            with pytest.raises(redis.exceptions.NoPermissionError):
                none.execute_command(*command)
        assert shared.publish("socket.io#/#", "meant") == 1
        assert listener.get_message(timeout=10)["data"] == b"meant"
        # Its keys work, and so does the check of its proxy.
        assert none.incr("visits") == 1 and none.pubsub_numsub("platform:hand-over") == [(b"platform:hand-over", 0)]
