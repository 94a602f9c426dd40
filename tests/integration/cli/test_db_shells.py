# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db shell` against a real Redis and a real Neo4j."""

import pytest
from database_members import ADDRESS, Site, account, eventually

pytestmark = pytest.mark.servers

REDIS = f"""
exec redis-server --bind {ADDRESS} --port 0 --tls-port 6380 --tls-auth-clients no --databases 1024 --dir /data \
  --tls-cert-file /live/tls/crt --tls-key-file /live/tls/key --aclfile /live/acl
"""
NEO4J = """
export NEO4J_CONF=/live HOME=/tmp
neo4j-admin dbms set-initial-password the-admins-password
mkdir /data/tls && cp /live/tls/key /data/tls/private.key && cp /live/tls/crt /data/tls/public.crt
exec neo4j console
"""
NEO4J_SETTINGS = f"""
server.default_listen_address={ADDRESS}
server.directories.logs=/data/logs
server.directories.run=/tmp
server.http.enabled=false
server.memory.heap.max_size=256m
server.memory.pagecache.size=16m
server.jvm.additional=-XX:TieredStopAtLevel=1
server.bolt.tls_level=REQUIRED
dbms.ssl.policy.bolt.enabled=true
dbms.ssl.policy.bolt.base_directory=/data/tls
dbms.usage_report.enabled=false
db.tx_log.preallocate=false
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


def test_neo4j_answers_a_query(tmp_path):
    site, fields = Site(tmp_path), account("shop", "neo4j")[1]
    admin = ["cypher-shell", f"--address=bolt+ssc://{ADDRESS}", "--username=neo4j", "--password=the-admins-password"]
    create = f"CREATE USER `{fields['username']}` SET PASSWORD '{fields['password']}' CHANGE NOT REQUIRED"
    with site.server("neo4j", NEO4J, {"live/neo4j.conf": NEO4J_SETTINGS}) as container:
        eventually(lambda: b"Started." in site.run("docker", "logs", container).stdout)
        site.run("docker", "exec", container, *admin, create)
        assert site.corrente("db", "shell", "shop", "neo4j", "--", "RETURN 6 * 7 AS n").stdout == b"n\n42\n"
        assert not site.clients()
