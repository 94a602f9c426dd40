# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB in a copy: the application's account, and its locks."""

from __future__ import annotations

import contextlib
import functools
import typing as t
import urllib.parse

import pymongo

from ..backup_base.containers import NETWORK, Revived
from ..backup_base.settings import Failure, Json
from ..mongodb import restore as mongodb_restore
from .gateway import Way
from .locks import Poll, Seen
from .recipe import Store
from .source import Served, Source

OPERATIONS: list[Json] = [
    {"$currentOp": {"allUsers": True, "idleSessions": True}},
    {"$match": {"locks.Global": {"$exists": True}}},
]


def connect(server: Revived) -> pymongo.MongoClient[Json]:
    return pymongo.MongoClient(server.address, password=server.password)


def serve(source: Source, store: Store) -> Served:
    config = source.config("mongodb")
    if "mongodb" in source.drilled:
        network, server = NETWORK, source.drilled["mongodb"].revived
    else:
        home, manifest = source.fetch("mongodb")
        network = source.place.outer
        server = mongodb_restore.revive(source.place.shared, config, home, manifest, None)
        source.discard("mongodb")
    database, user = store["options"]["database"], store["username"]
    for collection, finding in server.damaged.items():
        if collection.startswith(f"{database}."):
            raise Failure("DAMAGED", finding)
    with connect(server) as client:
        command = "updateUser" if client.admin.command("usersInfo", user)["users"] else "createUser"
        roles = [{"role": role, "db": database} for role in ("readWrite", "dbAdmin")]
        client.admin.command(command, user, pwd=source.place.password, roles=roles)
    way = Way(network, str(urllib.parse.urlsplit(server.address).hostname), mongodb_restore.PORT)
    return Served(way, functools.partial(watcher, server, database))


def blocking(operations: t.Iterable[Json], database: str) -> list[Seen]:
    """Only the name of a command is shown, since its arguments are documents."""
    found = []
    for operation in operations:
        modes = {operation["locks"].get(level) for level in ("Global", "Database", "Collection")}
        command, argument = next(iter(operation.get("command", {}).items()), ("", ""))
        owner, _dot, collection = operation.get("ns", "").partition(".")
        collection = str(argument) if collection == "$cmd" else collection
        if "transaction" in operation and "w" in modes:
            holder = f"{operation['lsid']['id']!r}/{operation['transaction']['parameters']['txnNumber']}"
            found.append(Seen(holder, database, "writes to its changed documents", "a transaction"))
        elif owner == database and modes & {"W", "R"}:
            found.append(Seen(str(operation["opid"]), collection, "writes", command))
    return found


@contextlib.contextmanager
def watcher(server: Revived, database: str) -> t.Iterator[Poll]:
    with connect(server) as client:
        yield lambda: blocking(client.admin.aggregate(OPERATIONS), database)
