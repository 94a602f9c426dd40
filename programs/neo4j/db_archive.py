# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a graph's files into a dump of neo4j-admin and back, in a container without a network.

Neo4j Community dumps and loads only a database that is stopped. So this works on a copy beside the live data.
"""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..ops_base import db_files
from ..ops_base.db_client import Client, Login, Member, client_for
from ..ops_base.session import Refusal

# Where the container has the member's data directory.
DATA = "/member"
SETTINGS = """\
server.directories.data={data}
server.directories.logs=/tmp/logs
server.directories.run=/tmp
server.bolt.enabled=false
dbms.security.auth_enabled=false
dbms.usage_report.enabled=false
server.memory.heap.max_size=512m
server.memory.pagecache.size=64m
db.tx_log.preallocate=false
server.jvm.additional=-XX:+UseSerialGC
server.jvm.additional=-XX:TieredStopAtLevel=1
"""
# Starts a server, which replays the transaction log, reads from its graph, and stops it cleanly.
OPEN_AND_CLOSE = r"""
command=$(neo4j console --dry-run) || exit
eval "exec $command" >/tmp/server.log 2>&1 &
until grep -q ' Started\.$' /tmp/server.log; do
  kill -0 $! 2>/dev/null || { grep -E 'ERROR|Caused by' /tmp/server.log >&2; exit 1; }
  sleep 0.5
done
wget --quiet --no-proxy --output-document=/tmp/answer --header='Content-Type: application/json' \
  --post-data='{"statements": [{"statement": "MATCH (n) RETURN 1 LIMIT 1"}]}' http://127.0.0.1:7474/db/neo4j/tx/commit
kill $! && wait
grep -q '"errors":\[\]' /tmp/answer || { grep -E 'ERROR|Caused by' /tmp/logs/debug.log >&2; exit 1; }
"""


class Offline:
    """A data directory that no server uses."""

    def __init__(self, client: Client) -> None:
        self.client = client

    def recover(self) -> None:
        """Raises Refusal unless this version of Neo4j serves the graph."""
        with open(os.devnull, "wb") as nowhere:
            self.client.run(["bash", "-c", OPEN_AND_CLOSE], nowhere)

    def dump(self, output: t.IO[bytes]) -> None:
        self.recover()
        self.client.run(["neo4j-admin", "database", "dump", "--to-stdout", "neo4j"], output)

    def load(self, dump: t.IO[bytes]) -> None:
        """Raises Refusal unless the dump has a whole graph that this version of Neo4j serves."""
        admin = ["neo4j-admin", "database"]
        try:
            self.client.feed([*admin, "load", "--from-stdin", "neo4j"], db_files.blocks(dump))
            self.recover()
            self.client.feed([*admin, "check", "--report-path=/tmp", "--max-off-heap-memory=256m", "neo4j"], [])
        except Refusal as error:
            accepted = "Accepted is a file of `neo4j-admin database dump`, from Neo4j 5 up to the platform's version."
            raise Refusal(f"The dump cannot be loaded: {error}\n{accepted}") from None


@contextlib.contextmanager
def offline(login: Login, member: Member, folder: str) -> t.Iterator[Offline]:
    """``folder`` is below the member's data directory."""
    options = ["--network=none", "--hostname=localhost", f"--volume={member.root}/data:{DATA}"]
    with client_for(login, [*options, "--env=NEO4J_CONF=/tmp", "--env=HEAP_SIZE=512m"]) as client:
        client.write("/tmp/neo4j.conf", SETTINGS.format(data=f"{DATA}/{folder}"))
        yield Offline(client)
