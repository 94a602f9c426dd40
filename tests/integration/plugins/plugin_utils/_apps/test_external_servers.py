# SPDX-License-Identifier: GPL-3.0-or-later
"""Real drivers log in to real servers with the URLs that an application gets."""

from __future__ import annotations

import contextlib

import mongodb_servers
import pymongo
import pytest
import redis
import redis_servers
from authority import Authority

from ansible_collections.novacorrente.platform.plugins.plugin_utils._managed.services import PROTOCOLS

pytestmark = pytest.mark.servers

LOGIN = {"username": "me@shop", "password": "a b@:/?#%41&+$'\"\\é"}


def url_of(service, authority, **given):
    protocol = PROTOCOLS[service]
    return protocol.connection(protocol.options({**LOGIN, **given}), str(authority.file)).secret["url"]


def test_mongodb(tmp_path):
    authority = Authority(tmp_path)
    with contextlib.closing(mongodb_servers.Member(tmp_path / "server", authority, "rs").start()) as server:
        with server.client(user=None, serverSelectionTimeoutMS=60000) as first:
            first.admin.command("replSetInitiate", {"_id": "rs", "members": [{"_id": 0, "host": server.host}]})
            redis_servers.wait_for(lambda: server.hello()["isWritablePrimary"], "a primary")
            first.admin.command("createUser", LOGIN["username"], pwd=LOGIN["password"], roles=["root"])
        url = url_of("mongodb", authority, url=f"mongodb://{server.host}/?replicaSet=rs", database="shop")
        with pymongo.MongoClient(url) as client:
            client.get_default_database().orders.insert_one({})
            assert client.shop.orders.count_documents({}) == 1


@pytest.mark.skipif(not redis_servers.INSTALLED, reason="needs redis-server")
def test_redis(tmp_path):
    authority = Authority(tmp_path)
    servers = redis_servers.Replication(tmp_path, authority)
    servers.start("data1")
    try:
        admin = servers.admin(servers.ports["data1"])
        redis_servers.wait_for(admin.ping, "an answer")
        admin.execute_command("ACL", "SETUSER", LOGIN["username"], "on", f">{LOGIN['password']}", "+@all")
        url = url_of("redis", authority, url=f"rediss://127.0.0.1:{servers.ports['data1']}", database=3)
        with redis.from_url(url, ssl_ca_certs=str(authority.file)) as client:
            assert (client.client_info()["user"], client.client_info()["db"]) == (LOGIN["username"], 3)
    finally:
        servers.stop("data1")
