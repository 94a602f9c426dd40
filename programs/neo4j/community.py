# SPDX-License-Identifier: GPL-3.0-or-later
"""Neo4j Community that applications write to directly: the graph's files as they were at one instant (agent/snapshot.py).

A set holds them in data/, laid out as in a server's data directory. A restore first has a server recover them from their transaction log.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import pathlib
import shutil
import socket
import typing as t

from ..backup_base.containers import Revived, Scratch, client, wait
from ..backup_base.meeting import Cut
from ..backup_base.settings import Failure, Json, Problem
from . import backup
from . import client as neo4j_member
from .agent import cypher, replace
from .agent.transfer import PARTS, hear, listing, receive, remove_others, say, send

DATA = "data"
PATIENCE = 7200.0  # seconds for a recovery
REPLAYS = False
REACHED = "cypher-shell --address=bolt+ssc://{address}:7687 --username=neo4j"


def clock(config: Json, ca_file: str) -> float:
    """The time that the member's host has, in seconds since the epoch."""
    with neo4j_member.asked(config, ca_file, {"do": "clock"}) as (_stream, answer):
        return float(answer["time"])


def collect(config: Json, ca_file: str, home: pathlib.Path, _previous: Json | None, _now: float) -> Json:
    """`transaction` is the last one that was committed before the copy began."""
    cut = Cut.of(config)
    with neo4j_member.asked(config, ca_file, {"do": "copy", "waits": bool(cut.meeting)}) as (stream, answer):
        if answer.get("waits"):
            with cut.taken():
                say(stream, {})
                answer = hear(stream)
        files = {name: size for name, (size, _stamp) in receive(stream, home / DATA).items()}
    moment = round(answer["moment"], 3) if cut.meeting else int(answer["moment"])
    found = {"files": files, "transaction": int(answer["transaction"]), "pause": float(answer["pause"])}
    return {**found, "replaced": answer.get("replaced", []), "image": config["image"], "from": moment, "to": moment}


def after_backup(config: Json, ca_file: str, manifest: Json) -> None:
    """Let the member remove the graphs that restores had replaced before this backup."""
    if manifest["replaced"]:
        with neo4j_member.asked(config, ca_file, {"do": "release", "replaced": manifest["replaced"]}):
            pass


def tidy(_home: pathlib.Path, _manifest: Json | None) -> None:
    """The transfer removes what the member no longer has."""


def check(home: pathlib.Path, manifest: Json) -> None:
    if "files" not in manifest:
        raise Failure("OTHER_EDITION", "This is a backup of Neo4j Enterprise, and the platform runs Community.")
    found = {name: size for name, (size, _stamp) in listing(home / DATA).items()}
    if different := sorted(name for name, _size in found.items() ^ manifest["files"].items()):
        raise Failure("TRUNCATED", f"{different[0]} is not as it was written.")


def ask(scratch: Scratch, address: str, statement: str, database: str = "neo4j") -> cypher.Answer:
    """Raises Problem."""
    return cypher.query(f"http://{address}:7474", "", scratch.password, statement, database, PATIENCE)


def serve(scratch: Scratch, config: Json, home: pathlib.Path, data: str, before: str = "true") -> str:
    """Start a server on a data directory, and return its address once the graph is online. Raises Failure."""
    # Recovery replays transactions as large as the member has accepted.
    memory = max(int(config.get("memory_mib", 0)), 1024)
    settings = {"server.directories.data": data, "server.http.enabled": "true", "server.memory.heap.max_size": f"{memory // 2}m"}
    options = [f"--volume={home}:/set", "--volume=/data", f"--memory={memory}m"]
    address = backup.start(scratch, config["image"], home.with_name(backup.HOME), before, options, settings)

    def online() -> bool:
        scratch.demand_running("neo4j")
        try:
            ((status, message),) = ask(scratch, address, "SHOW DATABASE neo4j YIELD currentStatus, statusMessage", "system").rows
        except Problem:
            return False
        if status != "online" and message:
            raise Failure("NO_START", f"The restored graph is {status}: {message}")
        return bool(status == "online")

    wait("the throw-away Neo4j has recovered the graph", online, PATIENCE)
    return address


def lost_transactions(committed: int, recovered: int) -> list[str]:
    """Neo4j numbers its transactions, which is the graph's ledger. 0 is a number that a server did not tell."""
    return [f"the graph ends with transaction {recovered}, and {committed} was committed before the backup"] if 0 < recovered < committed else []


def summary(scratch: Scratch, address: str) -> tuple[str, int]:
    """What the graph holds, in words, and the number of its last transaction."""
    try:
        nodes = ask(scratch, address, "MATCH (n) RETURN count(n)")
        ((relationships,),) = ask(scratch, address, "MATCH ()-[r]->() RETURN count(r)").rows
    except Problem as exc:
        raise Failure(exc.code, exc.message) from exc
    return f"{nodes.rows[0][0]} nodes and {relationships} relationships", nodes.transaction


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    """Recover the graph in a server, ask that what it holds, stop it, and have the vendor's checker read every record."""
    address = serve(scratch, config, home, f"/set/{DATA}")
    content, transaction = summary(scratch, address)
    wrong = lost_transactions(manifest["transaction"], transaction)
    scratch.stop("neo4j", PATIENCE)
    command = ["env", "NEO4J_CONF=/graph", "HEAP_SIZE=512m", "neo4j-admin", "database", "check", "--report-path=/tmp", "--max-off-heap-memory=256m", "neo4j"]
    try:
        client("neo4j-check", config["image"], command, {str(home): "/set", str(home.with_name(backup.HOME)): "/graph:ro"}, "none")
    except Failure as exc:
        wrong.append(f"the consistency check: {exc}")
    # The throw-away server's users are no part of the graph.
    remove_others(home / DATA, {name for name in listing(home / DATA) if name.startswith(tuple(f"{part}/" for part in PARTS))})
    if scratch.stays:
        # The restored files are removed when the command ends.
        address = serve(scratch, config, home, "/data", f"cp -R /set/{DATA}/. /data")
    reached = f", up to transaction {transaction}" if transaction else ""
    return Revived(address, wrong, [], scratch.password, (content + reached,))


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    _revived: Revived,
    login: Json,
    _only: str,
) -> t.Iterator[t.Callable[[], list[str]]]:
    """The exchange replaces the whole graph by the recovered one. The member restarts."""

    def bring() -> list[str]:
        exchange()
        return ["the replaced graph stays in data/.backup/replaced on the member until the next backup has succeeded"]

    with neo4j_member.staged(config, ca_file, home / DATA, login) as exchange:
        yield bring


def transfer(source: pathlib.Path, target: pathlib.Path) -> None:
    """Run both sides of a transfer on this host. Raises Problem."""
    near, far = socket.socketpair()

    def offer() -> None:
        with near, near.makefile("rwb") as stream:
            send(stream, source)

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        sent = pool.submit(offer)
        with far, far.makefile("rwb") as stream:
            receive(stream, target)
        sent.result()


def dry_run(scratch: Scratch, config: Json, _ca_file: str, home: pathlib.Path, revived: Revived) -> None:
    """Receive the graph and put it into a data directory with the member's code, and start a server on it."""
    work = home / "member/.backup"
    try:
        transfer(home / DATA, work / replace.INCOMING)
        replace.demand_whole(work, "community")
    except Problem as exc:
        raise Failure(exc.code, exc.message) from exc
    shutil.rmtree(home / DATA)
    replace.swap(work.parent, work)
    content, _transaction = summary(scratch, serve(scratch, config, home, "/set/member"))
    scratch.stop("neo4j", 0)
    if not revived.notes[0].startswith(content):
        raise Failure("DIFFERENT", f"The graph in place has {content}. The backup has {revived.notes[0]}.")
