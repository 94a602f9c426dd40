# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB: a throw-away server loads a dump and replays the oplog, its indexes are built, and its documents counted."""

from __future__ import annotations

import contextlib
import json
import pathlib
import shutil
import typing as t

import bson
import pymongo

from ..backup_base import ledger
from ..backup_base.containers import Revived, Scratch, client, wait
from ..backup_base.resources import demand_engine_space
from ..backup_base.settings import Failure, Json, secret_file, size, write
from . import copying, counts, indexes
from . import replay as mongodb_replay
from .catalog import Catalog
from .copying import RAW, STAGING, UNCHECKED
from .files import documents, position

PORT = 27017
# As whom members log in at each other: it is there before the platform's users are restored, and whatever their passwords were.
SYSTEM = "__system"


def damaged_files(home: pathlib.Path, base: Json) -> dict[str, str]:
    """A finding for each file of the dump that is not as it was written."""
    found = {}
    for name, count in base["counts"].items():
        with contextlib.suppress(Failure, FileNotFoundError):
            if documents(home / base["name"] / f"{name}.bson") == count:
                continue
        found[name] = f"TRUNCATED: {name} of {base['name']} does not hold its {count} documents"
    return found


def parts(manifest: Json, moment: float | None, ordinal: int = 0) -> tuple[Json, list[Json]]:
    """The newest base before the moment, and the slices that reach beyond it. Raises Failure."""
    bases = [base for base in manifest["bases"] if moment is None or position(base["to"]) < (moment, ordinal)]
    if not bases:
        raise Failure("OUT_OF_REACH", "The backup of MongoDB begins after that moment.")
    base = bases[-1]
    return base, [piece for piece in manifest["slices"] if position(piece["to"]) > position(base["to"])]


def write_replay(home: pathlib.Path, base: Json, slices: list[Json]) -> None:
    """One replay for all: what the dump itself wrote down while it ran, and of the slices what came after it."""
    with open(home / "replay.bson", "wb") as whole_log:
        for path in [home / base["name"] / "oplog.bson", *(home / piece["file"] for piece in slices)]:
            with path.open("rb") as part:
                # The first slice may have begun before the dump ended.
                for entry in bson.decode_file_iter(part, RAW) if slices and path == home / slices[0]["file"] else ():
                    if position(entry["ts"]) > position(base["to"]):
                        whole_log.write(entry.raw)
                        break
                shutil.copyfileobj(part, whole_log, 1 << 20)


def start_server(scratch: Scratch, config: Json) -> tuple[str, pymongo.MongoClient[t.Any]]:
    """An empty throw-away server: its URI, and a connection."""
    # What the TTL monitor would remove was there at that moment.
    arguments = ["--replSet=restored", "--bind_ip_all", "--setParameter=ttlMonitorEnabled=false", "--keyFile=/key"]
    arguments += ["--oplogSize=128"]  # by default it would hold all data a second time
    address = scratch.start("mongodb", config["image"], *arguments, options=["--memory=2g"], entrypoint="mongod")
    uri = f"mongodb://{SYSTEM}@{address}:{PORT}/?directConnection=true&authSource=local&authMechanism=SCRAM-SHA-256"
    server: pymongo.MongoClient[t.Any] = pymongo.MongoClient(uri, password=scratch.password, serverSelectionTimeoutMS=60000)
    try:
        server.admin.command("replSetInitiate", {"_id": "restored", "members": [{"_id": 0, "host": f"{address}:{PORT}"}]})
        wait("the throw-away MongoDB is primary", lambda: server.admin.command("hello").get("isWritablePrimary"))
        # mongorestore replays entry by entry. By a set's default each would wait for the disk, for a server that is thrown away.
        server.admin.command("setDefaultRWConcern", defaultWriteConcern={"w": 1})
    except pymongo.errors.PyMongoError as exc:
        raise Failure("NO_START", f"The throw-away server does not answer: {exc}. It said: {scratch.said('mongodb')}") from exc
    return uri, server


def read_replay(
    home: pathlib.Path,
    base: Json,
    moment: float | None,
    ordinal: int,
) -> tuple[counts.Changes, Catalog, bool]:
    """Returns what the replay does to documents, the catalog at its end, and whether a command needs a correction."""
    changes, catalog, needs_rewrite = counts.Changes(), Catalog(), False
    catalog.read_dump(home / base["name"])
    with open(home / "replay.bson", "rb") as replay:
        logged = bson.decode_file_iter(replay, RAW)
        for entry in mongodb_replay.before(logged, moment, ordinal):
            changes.add(entry)
            catalog.add(entry)
            needs_rewrite |= bool(mongodb_replay.correction(entry))
    return changes, catalog, needs_rewrite


def skip_documents(home: pathlib.Path, base: Json, changes: counts.Changes, damaged: t.Iterable[str]) -> set[str]:
    """Empty damaged collections, and those of an unfinished restore, in the dump. Returns their names."""
    folder = home / base["name"]
    files = {counts.described(folder, file)[0]: file for file in base["counts"]}
    staged = {name for name in (*files, *changes.inserted) if name.partition(".")[2].startswith(STAGING)}
    skipped = (staged - changes.renamed) | set(damaged)
    for name in skipped & files.keys():
        write(folder / f"{files[name]}.bson", "")
    return skipped


def revive(scratch: Scratch, config: Json, home: pathlib.Path, manifest: Json, moment: float | None) -> Revived:
    """A server of its own that holds the set as it was just before `moment` (seconds since the epoch), or at the set's end."""
    uri, server = start_server(scratch, config)
    moment, ordinal = config.get("position") or (None if manifest.get("end_only") else moment, 0)
    base, slices = parts(manifest, moment, ordinal)
    folder = home / base["name"]
    unreadable = {counts.described(folder, file)[0]: why for file, why in damaged_files(home, base).items()}
    unused: list[str] = []
    for other in manifest["bases"]:
        if other is not base:
            unused += damaged_files(home, other).values()
            shutil.rmtree(home / other["name"], ignore_errors=True)
    demand_engine_space(size(folder), "The throw-away MongoDB")
    write_replay(home, base, slices)
    (folder / "oplog.bson").unlink()  # mongorestore takes one of them only
    changes, catalog, needs_rewrite = read_replay(home, base, moment, ordinal)
    skipped = skip_documents(home, base, changes, unreadable)
    if skipped or needs_rewrite:
        mongodb_replay.rewrite(home / "replay.bson", skipped)
    limit = [f"--oplogLimit={int(moment)}:{ordinal}"] if moment is not None else []
    command = ["mongorestore", "--config=/secret.yml", f"--dir=/set/{base['name']}", "--oplogReplay", "--oplogFile=/set/replay.bson", *limit, UNCHECKED]
    command.append("--noIndexRestore")
    # Beside the data: a drill's service may write nowhere else.
    with secret_file(home.with_name("mongorestore.yml"), json.dumps({"uri": uri, "password": scratch.password})) as secret:
        client("mongorestore", config["image"], command, {str(home): "/set", str(secret): "/secret.yml:ro"}, scratch.network)
    (home / "replay.bson").unlink()
    bounds = counts.expected(folder, base["counts"], changes)
    bounds = {name: span for name, span in bounds.items() if name not in skipped}
    wrong = counts.miscounted(bounds, lambda database, collection: server[database][collection].count_documents({}))
    unindexed = indexes.build(server, catalog)
    damaged = {counts.visible(name): why for name, why in {**unindexed, **wrong, **unreadable}.items()}
    # Even if the damage is accepted, an emptied collection must not replace a live one.
    emptied = set(map(counts.visible, unreadable))
    copying.drop(server, [part for part in copying.parts_of(server) if part.namespace in emptied])
    copying.drop_staged(server)
    # At that moment, a $out or a rename between databases was under way.
    copying.drop(server, [part for part in copying.parts_of(server) if part.options.get("temp")])
    moved = [why for name, why in unreadable.items() if name in changes.renamed]
    entries = [entry["entry"] for entry in server[ledger.DATABASE][ledger.COLLECTION].find()]
    return Revived(uri, moved, entries, scratch.password, damaged=damaged, repaired=tuple(unused))


def options_for_api(address: str, database: str) -> list[str]:
    """The options by which a container of the API's image finds a throw-away server. It takes no user in the address."""
    values = {"URI": address.replace(f"{SYSTEM}@", ""), "USERNAME": SYSTEM, "PASSWORD_FILE": "/key", "DATABASE": database}
    return [f"--env=MONGODB_{name}={value}" for name, value in values.items()]
