# SPDX-License-Identifier: GPL-3.0-or-later
"""Neo4j Enterprise: online backups of all databases by `neo4j-admin`, a full one each day and the transactions since.

Written by the vendor's manual (https://neo4j.com/docs/operations-manual/5/backup-restore/online-backup/, inspect/, aggregate/, restore-backup/ and
consistency-checker/ beside it), and not yet tried on a server of that edition.

A set holds one chain of artifacts a database: a full one, and differential ones that each go on where the one before it ended. Any member serves a backup. A
follower is not looked for, which would take a login at the cluster: each run asks the members in another order.
"""

from __future__ import annotations

import pathlib
import random
import time
import typing as t

from ...plugins.module_utils._base.addresses import listens, split
from ..backup_base.containers import Revived, Scratch, client, remove_client, wait
from ..backup_base.order import TOLERANCE
from ..backup_base.settings import Failure, Json
from ..backup_base.space import guarded
from . import backup
from . import client as neo4j_member
from .agent.replace import SEED
from .client import CLIENT

NEEDED = {"neo4j", "system"}
PATIENCE = 7200.0  # seconds for a restore, which replays the transactions
REPLAYS = False
REACHED = "cypher-shell --address=bolt+ssc://{address}:7687 --username=neo4j"


def admin(config: Json, home: pathlib.Path, *arguments: str) -> str:
    """Run `neo4j-admin` on the set; what it says."""
    variables = ["NEO4J_CONF=/client", "HEAP_SIZE=512m", f"NEO4J_ACCEPT_LICENSE_AGREEMENT={config['license']}"]
    # A drill and a backup may run at the same time.
    return client(f"neo4j-admin-{home.parent.name}", config["image"], ["env", *variables, "neo4j-admin", *arguments], {str(home): "/set", CLIENT: "/client:ro"})


def clock(_config: Json, _ca_file: str) -> float:
    """This host's: members tell theirs to users only. Backups of the other systems notice where it is wrong."""
    return time.time()


def artifacts(said: str) -> list[Json]:
    """The table that `neo4j-admin backup inspect` prints, the oldest artifact first."""
    lines = [[cell.strip() for cell in line.strip().strip("|").split("|")] for line in said.splitlines() if line.startswith("|")]
    return sorted((dict(zip(lines[0], line, strict=True)) for line in lines[1:]), key=lambda row: row["TIME (UTC)"])


def chains(found: t.Iterable[Json], new: t.Collection[str]) -> dict[str, Json]:
    """Of each database the `files` of its newest chain, and the `last` one that holds a transaction, from which a restore begins.

    Each run makes one artifact a database, also where nothing is new: one without an artifact in `new` was dropped. Raises Failure.
    """
    databases: dict[str, Json] = {}
    for row in found:
        name = row["FILE"].rpartition("/")[2]
        if row["FULL"] == "true":
            databases[row["DATABASE"]] = {"files": [], "last": name}
        elif row["DATABASE"] not in databases:
            raise Failure("CHAIN_BROKEN", f"{name} follows no full backup.")
        chain = databases[row["DATABASE"]]
        chain["files"].append(name)
        if int(row["HIGHEST TX"]):
            chain["last"] = name
    databases = {name: chain for name, chain in databases.items() if chain["files"][-1] in new}
    if missing := NEEDED - databases.keys():
        raise Failure("NOT_THERE", f"No backup was made of {', '.join(sorted(missing))}.")
    return databases


def sizes(home: pathlib.Path) -> dict[str, int]:
    return {path.name: path.stat().st_size for path in home.glob("*.backup")}


def collect(config: Json, _ca_file: str, home: pathlib.Path, previous: Json | None, now: float) -> Json:
    # The command fails where one of those that it is to ask does not answer, although it has a backup from another one.
    shuffled = random.sample(config["members"], len(config["members"]))
    members = [member for member in shuffled if listens(*split(member), 5)]
    if not members:
        raise Failure("GONE", f"None of {', '.join(config['members'])} serves backups; the next one tries again.")
    # Artifacts are sorted by their dates, so none may stay from a clock that was ahead.
    if previous and (sizes(home) != previous.get("sizes") or previous["from"] > now + TOLERANCE):
        tidy(home, None)
        previous = None
    before = sizes(home)
    full = previous["full"] if previous and now - previous["full"] < config["base_hours"] * 3600 else now
    kind = "FULL" if full == now else "AUTO"
    options = [f"--from={','.join(members)}", "--to-path=/set", f"--type={kind}", "--pagecache=64m"]
    with guarded(home, "The backup of Neo4j", lambda: remove_client(f"neo4j-admin-{home.parent.name}")):
        admin(config, home, "database", "backup", *options, "*")
    found = artifacts(admin(config, home, "backup", "inspect", "/set", "--show-metadata", "--empty"))
    databases, there = chains(found, sizes(home).keys() - before.keys()), sizes(home)
    kept = {name: there[name] for chain in databases.values() for name in chain["files"]}
    # Nothing is in it that was committed after `to`. What a follower did not have yet is missing.
    return {"databases": databases, "sizes": kept, "full": full, "from": int(now), "to": int(time.time()) + 1}


def tidy(home: pathlib.Path, manifest: Json | None) -> None:
    """Remove what the manifest does not name: earlier chains, and what a run that was killed has left."""
    for name in sizes(home).keys() - (manifest or {}).get("sizes", {}).keys():
        (home / name).unlink()


def check(home: pathlib.Path, manifest: Json) -> None:
    if "sizes" not in manifest:
        raise Failure("OTHER_EDITION", "This is a backup of Neo4j Community, and the platform runs Enterprise.")
    if different := sorted(name for name, _size in sizes(home).items() ^ manifest["sizes"].items()):
        raise Failure("TRUNCATED", f"{different[0]} is not as it was written.")


def aggregate(config: Json, home: pathlib.Path, name: str, chain: Json) -> str:
    """Turn a database's chain into one full artifact, and return its file's name. The checker reads no differential one."""
    for empty in chain["files"][chain["files"].index(chain["last"]) + 1 :]:
        (home / empty).unlink()
    before = sizes(home)
    if chain["last"] != chain["files"][0]:
        admin(config, home, "database", "aggregate-backup", f"--from-path=/set/{chain['last']}")
    made = sorted(file for file, size in sizes(home).items() if before.get(file) != size or file == chain["last"] == chain["files"][0])
    if len(made) != 1:
        raise Failure("CHAIN_BROKEN", f"The chain of {name} was aggregated into {len(made)} artifacts instead of one.")
    return made[0]


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, _moment: float | None) -> Revived:
    """Have the vendor's checker read all databases, and start a server with the graph. What the graph holds is compared by neo4j.revive()."""
    wrong, full = [], {name: aggregate(config, home, name, chain) for name, chain in manifest["databases"].items()}
    for name in manifest["databases"]:
        try:
            admin(config, home, "database", "check", "--from-path=/set", "--report-path=/tmp", "--max-off-heap-memory=256m", name)
        except Failure as exc:
            wrong.append(f"database {name}: {exc}")
    (home / "seed").mkdir()
    (home / full["neo4j"]).rename(home / "seed" / SEED)
    restore = f"neo4j-admin database restore --from-path=/set/seed/{SEED} neo4j"
    options = [f"--volume={home}:/set", f"--env=NEO4J_ACCEPT_LICENSE_AGREEMENT={config['license']}"]
    address = backup.start(scratch, config["image"], home.with_name(backup.HOME), restore, options)

    def started() -> bool:
        scratch.demand_running("neo4j")
        return listens(address, 7687, 5)

    wait("the throw-away Neo4j has restored the graph", started, PATIENCE)
    return Revived(address, wrong, [])


def staged(
    config: Json,
    ca_file: str,
    home: pathlib.Path,
    _revived: Revived,
    login: Json,
    _only: str,
) -> t.ContextManager[t.Callable[[], None]]:
    """The exchange replaces the database `neo4j` of the cluster by the aggregated artifact."""
    return neo4j_member.staged(config, ca_file, home / "seed", login)
