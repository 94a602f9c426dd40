# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente db shell` against a real Redis and a real Neo4j."""

import pytest
from database_members import ADDRESS, Site, account, eventually

pytestmark = pytest.mark.servers

REDIS = f"""
exec redis-server --bind {ADDRESS} --port 0 --tls-port 6380 --tls-auth-clients no --databases 1024 --dir /data \
  --tls-cert-file /live/tls/crt --tls-key-file /live/tls/key --aclfile /live/acl
"""
NEO4J = f"""
server.default_listen_address={ADDRESS}
server.directories.data=/data
server.directories.logs=/tmp
server.directories.run=/tmp
server.http.enabled=false
server.bolt.tls_level=REQUIRED
server.memory.heap.max_size=256m
server.memory.pagecache.size=32m
db.tx_log.preallocate=false
dbms.usage_report.enabled=false
dbms.ssl.policy.bolt.enabled=true
dbms.ssl.policy.bolt.base_directory=/live/tls
dbms.ssl.policy.bolt.private_key=key
dbms.ssl.policy.bolt.public_certificate=crt
dbms.ssl.policy.bolt.client_auth=NONE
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


def test_neo4j_trusts_the_authority_and_logs_in(tmp_path):
    site, fields = Site(tmp_path), account("shop", "neo4j")[1]
    words = ["db", "shell", "shop", "neo4j"]
    start = "export NEO4J_CONF=/live; neo4j-admin dbms set-initial-password thepassword; exec neo4j console"
    with site.server("neo4j", start, {"live/neo4j.conf": NEO4J}) as container:
        if site.machine.run("docker", "exec", container, "which", "cypher-shell")[0]:
            pytest.skip("needs a NEO4J_TEST_IMAGE with cypher-shell")
        eventually(lambda: b"Started." in site.run("docker", "logs", container).stdout, 600)
        create = f"CREATE USER {fields['username']} SET PASSWORD '{fields['password']}' CHANGE NOT REQUIRED"
        admin = ["-a", f"bolt+ssc://{ADDRESS}", "-u", "neo4j", "-p", "thepassword"]
        site.run("docker", "exec", container, "cypher-shell", *admin, create)
        assert b"app_shop" in site.corrente(*words, given=b"SHOW CURRENT USER;\n").stdout
