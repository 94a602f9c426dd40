# SPDX-License-Identifier: GPL-3.0-or-later
"""The graph follows from the records in MongoDB's outbox: a member is built from them by the applier in the API's image, and compared with them.

Behind the outbox, Neo4j Community has no other backup. With Enterprise the member holds what was backed up (enterprise.py), and the applier
brings what came after.
"""

from __future__ import annotations

import json
import math
import pathlib
import shutil
import typing as t

import pymongo

from ...plugins.module_utils._base import web
from ..backup_base.containers import LABEL, Scratch, docker, self_signed, wait
from ..backup_base.settings import Failure, Json, Settings, write
from ..mongodb import restore as mongodb_restore

HOME = "graph"  # beside the restored sets: what the throw-away server and its clients read
PATIENCE = 180.0  # seconds for the server's start and the first records, and for any further ones
CONFIGURATION = {
    "server.default_listen_address": "0.0.0.0",
    "server.http.enabled": "false",
    "server.bolt.tls_level": "REQUIRED",
    "dbms.ssl.policy.bolt.enabled": "true",
    "dbms.ssl.policy.bolt.base_directory": "/graph",
    "dbms.ssl.policy.bolt.client_auth": "NONE",
    "server.memory.heap.max_size": "256m",
    "server.memory.pagecache.size": "64m",
    "db.tx_log.preallocate": "false",
    "dbms.usage_report.enabled": "false",
    "internal.dbms.bolt.netty_server_shutdown_quiet_period": "0",
}
JVM = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]


class Graph(t.NamedTuple):
    """How a container reaches the graph, an insight that has links in it, and the number of the last record; nothing where there is none."""

    options: t.Sequence[str] = ()
    linked: str = ""
    newest: int = 0


def content(records: t.Iterable[Json]) -> tuple[int, list[tuple[str, str, str]]]:
    """How many insights there are after all records, and which links. Raises Failure where a record is missing."""
    born: dict[str, int] = {}
    linked: dict[tuple[str, str, str], int] = {}
    for number, record in enumerate(records, 1):
        if record["_id"] != number:
            raise Failure("GAP", f"Record {number} of the outbox is missing, the next one is {record['_id']}.")
        data = record["data"]
        match record["op"]:
            case "insight.put":
                born.setdefault(data["id"], number)
            case "insight.remove":
                born.pop(data["id"], None)
            case "link.put":
                linked[data["source"], data["target"], data["kind"]] = number
            case "link.remove":
                linked.pop((data["source"], data["target"], data["kind"]), None)
    # A removed insight takes its links with it; one that is made again begins without them.
    return len(born), [link for link, number in linked.items() if all(born.get(end, math.inf) < number for end in link[:2])]


def furnish(home: pathlib.Path, settings: t.Mapping[str, str]) -> None:
    """What the server needs: settings, and a certificate that is its own CA, as clients accept no connection without TLS."""
    shutil.rmtree(home, ignore_errors=True)
    home.mkdir(parents=True, mode=0o700)
    lines = [*{**CONFIGURATION, **settings}.items(), *(("server.jvm.additional", option) for option in JVM)]
    write(home / "neo4j.conf", "".join(f"{name}={value}\n" for name, value in lines))
    self_signed(home, "neo4j")


def start(scratch: Scratch, image: str, home: pathlib.Path, before: str = "true", options: t.Sequence[str] = (), settings: Json | None = None) -> str:
    """Start a server with an empty graph, or with the one that the shell's command `before` puts there; the answer is its address."""
    furnish(home, settings or {})
    # As a child of the boot loader the server would not see Docker's signals.
    command = f'{before} && neo4j-admin dbms set-initial-password @/key && server=$(neo4j console --dry-run) && eval "exec $server"'
    fixed = [f"--volume={home}:/graph:ro", "--env=NEO4J_CONF=/graph", "--memory=1g"]
    return scratch.start("neo4j", image, "-c", command, options=[*fixed, *options], entrypoint="/bin/bash")


def merged(applier: str) -> float:
    """How many records the applier at that address has merged; -1 where its last attempt failed, as while the server starts.

    Told by its metrics: each `--lag` starts a program, which on a small host takes more than the work that is waited for.
    """
    try:
        lines = web.fetch(applier, 9102, "/metrics").splitlines()
    except web.FAILURES:
        return -1
    values = dict(line.split() for line in lines if not line.startswith("#"))
    return float(values["applier_applied"]) if float(values["applier_up"]) else -1


def revive(settings: Settings, address: str, scratch: Scratch) -> Graph:
    """Build a member from the restored MongoDB at that address, or go on with the one that was restored itself.

    Raises Failure where it does not come to hold what the records say.
    """
    database, home = settings.tiers["mongodb"]["database"], settings.directory / "restored" / HOME
    server: pymongo.MongoClient[t.Any] = pymongo.MongoClient(address, password=scratch.password)
    outbox = server[database]["outbox"]
    insights, links = content(outbox.find({}, ["op", "data.id", "data.source", "data.target", "data.kind"], sort=[("_id", 1)]))
    newest = outbox.count_documents({})

    if settings.tiers["neo4j"]["edition"] == "community":
        start(scratch, settings.tiers["neo4j"]["image"], home)
    login = ["--env=NEO4J_URIS=bolt+s://neo4j:7687", "--env=NEO4J_PASSWORD_FILE=/key", "--env=NEO4J_CA_FILE=/graph/public.crt"]
    graph = Graph([f"--volume={home}:/graph:ro", *login], links[0][0] if links else "", newest)
    options = [*graph.options, *mongodb_restore.options_for_api(address, database), "--memory=512m"]
    applier = scratch.start("applier", settings.tiers["api"]["image"], "-m", "app.applier", options=options, entrypoint="python3")
    reached = -1.0

    def further() -> bool:
        return merged(applier) > reached

    try:
        while reached < newest:
            # However many there are, some more must come all the time.
            wait("the graph takes more records", further, PATIENCE)
            reached = max(reached, merged(applier))
    except Failure as exc:
        said = f"The applier said: {scratch.said('applier')} Neo4j said: {scratch.said('neo4j')}"
        raise Failure("NO_START", f"For {PATIENCE:.0f} s the graph had {max(reached, 0):.0f} of {newest} records and took no more. {said}") from exc
    found = json.loads(docker("exec", f"{LABEL}.applier", "python3", "-m", "app.applier", "--checksum"))
    if (found["nodes"], found["links"]) != (insights, len(links)):
        raise Failure("DIFFERENT", f"{found['nodes']} insights and {found['links']} links; by the records there are {insights} and {len(links)}.")
    return graph
