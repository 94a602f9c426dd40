# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db shell` against a real Redis."""

import pytest
from database_members import ADDRESS, Site, account, eventually

pytestmark = pytest.mark.servers

REDIS = f"""
exec redis-server --bind {ADDRESS} --port 0 --tls-port 6380 --tls-auth-clients no --databases 1024 --dir /data \
  --tls-cert-file /live/tls/crt --tls-key-file /live/tls/key --aclfile /live/acl
"""


def test_redis_opens_the_database_of_the_application(tmp_path):
    site, (user, fields) = Site(tmp_path), account("shop", "redis")
    acl = f"user default off\nuser {user['name']} on >{user['password']} {user['rules']}\n"
    with site.server("redis", REDIS, {"live/acl": acl}) as container:
        eventually(lambda: b"Ready" in site.run("docker", "logs", container).stdout)
        shown = site.corrente("db", "shell", "shop", "redis", given=b"SET a 1\nINFO keyspace\n").stdout
        assert f"db{fields['number']}:keys=1".encode() in shown
        assert b"NOPERM" in site.corrente("db", "shell", "shop", "redis", "--", "FLUSHALL", status=1).stderr
        assert not site.clients()
