# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies collections from the restored MongoDB into a target: the platform, or a throw-away server in a drill.

Collections are loaded under temporary names and then renamed, so clients see the old or the new one. Time series
cannot be renamed: they are replaced in place, after all others are loaded. Collections that the backup lacks stay.
Users and roles come from site.yml.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import pathlib
import re
import shutil
import typing as t

import pymongo
from bson.codec_options import CodecOptions, DatetimeConversion
from bson.raw_bson import RawBSONDocument

from ..backup_base.containers import NETWORK, Revived, client
from ..backup_base.drivers import names_in
from ..backup_base.settings import Failure, demand_space, secret_file, usable

Client: t.TypeAlias = "pymongo.MongoClient[t.Any]"
RAW = CodecOptions(RawBSONDocument, datetime_conversion=DatetimeConversion.DATETIME_AUTO)
# A number follows, because the collection's own name may already have the greatest length.
STAGING = "platform-restoring."
# A validator may be younger than documents that it would refuse.
UNCHECKED = "--bypassDocumentValidation"
# WT_ROLLBACK, the code with which the storage engine gives up a write.
CACHE_FULL = "-31800"
TRIES = 10
INTERNAL = {"admin", "config", "local"}


@dataclasses.dataclass(frozen=True)
class Part:
    """`kind` is collection, view or timeseries."""

    database: str
    name: str
    kind: str
    options: t.Mapping[str, t.Any]
    staged: str

    @property
    def namespace(self) -> str:
        return f"{self.database}.{self.name}"


@dataclasses.dataclass(frozen=True)
class Target:
    """`server` is this program's connection. The rest is for mongorestore."""

    server: Client
    uri: str
    password: str = dataclasses.field(repr=False)
    login_file: pathlib.Path
    network: str
    mounts: t.Mapping[str, str]


class Size(t.NamedTuple):
    """Bytes of the documents, and bytes on disk with indexes."""

    data: int
    disk: int


def parts_of(server: Client) -> list[Part]:
    found: list[Part] = []
    for database in sorted(set(server.list_database_names()) - INTERNAL):
        # Raw, because a view or a validator may hold values that Python's types change or refuse.
        for entry in server.get_database(database, RAW).cursor_command("listCollections", codec_options=RAW):
            if not entry["name"].startswith("system."):
                found.append(Part(database, entry["name"], entry["type"], entry["options"], f"{STAGING}{len(found)}"))
    return found


def drop(server: Client, parts: t.Iterable[Part]) -> None:
    for part in parts:
        server[part.database].command("drop", part.name)


def drop_staged(server: Client) -> None:
    """Remove what an interrupted restore has left."""
    drop(server, [part for part in parts_of(server) if part.name.startswith(STAGING)])


def select(source: Client, only: str, may_lack: bool = False) -> list[Part]:
    """Reduce the restored server to the parts that `only` names. Raises Failure."""
    drop_staged(source)
    parts, names = parts_of(source), set(names_in(only))
    missing = names - {part.namespace for part in parts}
    if (missing or not parts) and not may_lack:
        raise Failure("NOT_THERE", f"The backup has no collection {', '.join(sorted(missing))}.")
    wanted = names or {part.namespace for part in parts}
    drop(source, [part for part in parts if part.namespace not in wanted])
    return [part for part in parts if part.namespace in wanted]


def select_databases(source: Client, databases: t.Container[str]) -> list[Part]:
    """Reduce the restored server to these. They may have been empty."""
    drop_staged(source)
    drop(source, [part for part in parts_of(source) if part.database not in databases])
    return parts_of(source)


def drop_others(server: Client, names: t.Collection[str], parts: list[Part]) -> None:
    """Remove what the backup lacks: of the databases or collections with these names, or without names of all."""
    wanted = {(part.database, name) for part in parts for name in (part.name, part.staged)}
    present = [part for part in parts_of(server) if not names or part.database in names or part.namespace in names]
    drop(server, [part for part in present if (part.database, part.name) not in wanted])


def measure(source: Client, parts: list[Part]) -> Size:
    source.admin.command("fsync")  # sizes on disk are those of the last checkpoint
    found = [source[database].command("dbStats") for database in {part.database for part in parts}]
    return Size(int(sum(one["dataSize"] for one in found)), int(sum(one["totalSize"] for one in found)))


def spare_bytes(member: Client) -> int:
    found = member.admin.command("dbStats")
    return usable(int(found["fsTotalSize"]), int(found["fsTotalSize"] - found["fsUsedSize"]))


def export(image: str, home: pathlib.Path, source: Client, revived: Revived, parts: list[Part]) -> None:
    """Dump the parts into final/, collections under their temporary names."""
    for part in parts:
        if part.kind == "collection":
            source.admin.command("renameCollection", part.namespace, to=f"{part.database}.{part.staged}")
    login = json.dumps({"uri": revived.address, "password": revived.password})
    with secret_file(home.with_name("mongodump.yml"), login) as secret:
        command = ["mongodump", "--config=/secret.yml", "--out=/set/final"]
        client("mongodump", image, command, {str(home): "/set", str(secret): "/secret.yml:ro"}, NETWORK)


def make_room(home: pathlib.Path, needed: int) -> None:
    """The restored server has read the dumps, so their space is free for the export. Raises Failure."""
    for folder in home.glob("base-*"):
        shutil.rmtree(folder)
    demand_space(home, needed, "The copy of MongoDB")


def literal(namespace: str) -> str:
    """The pattern of --nsInclude that matches only this name."""
    return re.sub(r"[\\*]", r"\\\g<0>", namespace)


def load(image: str, home: pathlib.Path, target: Target, parts: list[Part], kind: str) -> None:
    """Load the parts of one kind. Clients see no change for collections, but time series are replaced in place."""
    patterns = set()
    for part in [part for part in parts if part.kind == kind]:
        patterns.add(f"{literal(part.database)}.{STAGING}*" if kind == "collection" else literal(part.namespace))
    if not patterns:
        return
    with secret_file(target.login_file, json.dumps({"uri": target.uri, "password": target.password})) as secret:
        mounts = {str(home): "/set", str(secret): "/secret.yml:ro", **target.mounts}
        command = ["mongorestore", "--config=/secret.yml", "--dir=/set/final", "--drop", "--stopOnError", UNCHECKED]
        command += [f"--nsInclude={pattern}" for pattern in sorted(patterns)]
        try:
            client("mongorestore", image, command, mounts, target.network)
        except Failure:
            # A server with a small cache refuses large documents that arrive at the same time.
            load_slowly(image, [*command, "--numParallelCollections=1"], mounts, target, kind == "collection")


def load_slowly(image: str, command: list[str], mounts: t.Mapping[str, str], target: Target, has_ids: bool) -> None:
    """On a busy host the cache can refuse even one document. If documents have ids, a later try skips those it has."""
    kept = [word for word in command if not has_ids or word not in ("--drop", "--stopOnError")]
    # Without --stopOnError, mongorestore ignores a request with a duplicate, so it must have no second document.
    again = [*kept, "--batchSize=1"]
    for left in reversed(range(TRIES)):
        try:
            client("mongorestore", image, command, mounts, target.network)
            return
        except Failure as exc:
            if CACHE_FULL not in str(exc) or not left:
                raise
        target.server.admin.command("fsync")
        command = again


def lower_quorum(server: Client) -> None:
    """Let this user's index builds end with a majority. mongorestore waits for all members, even one that is down."""
    builds = {"$match": {"command.createIndexes": {"$exists": True}, "command.$db": {"$exists": True}}}
    for build in server.admin.aggregate([{"$currentOp": {}}, builds]):
        command = build["command"]
        database, collection = server[command["$db"]], command["createIndexes"]
        names = [index["name"] for index in command["indexes"]]
        # The build may have ended meanwhile.
        with contextlib.suppress(pymongo.errors.OperationFailure):
            database.command("setIndexCommitQuorum", collection, indexNames=names, commitQuorum="majority")


def exchange(server: Client, parts: list[Part]) -> None:
    present = {part.namespace: part.kind for part in parts_of(server)}
    for part in parts:
        if part.kind == "collection":
            # A rename replaces neither a view nor a time series.
            if present.get(part.namespace, "collection") != "collection":
                drop(server, [part])
            staged = f"{part.database}.{part.staged}"
            server.admin.command("renameCollection", staged, to=part.namespace, dropTarget=True)
    views = [part for part in parts if part.kind == "view"]
    # All go first: a new view could form a cycle with an old one, or differ from its collation.
    drop(server, [view for view in views if view.namespace in present])
    for view in views:
        server[view.database].command({"create": view.name, **view.options})
