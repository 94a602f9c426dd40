# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to the members of a replica set."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from .._base.parallel import together
from .._base.steps import SettingsError
from . import replica_set
from .server import AUTHENTICATION_FAILED, DOWN, brief

# configure.py reports a missing package.
with contextlib.suppress(ImportError):
    from bson.son import SON
    from pymongo import MongoClient
    from pymongo.errors import OperationFailure, PyMongoError

Document = t.Dict[str, t.Any]

CONNECT_TIMEOUT = 5.0
COMMAND_TIMEOUT = 60.0
# https://www.mongodb.com/docs/manual/reference/error-codes/
NOT_YET_INITIALIZED = 94
INVALID_CONFIG = 93


class Servers:
    """Direct connections to single servers, as the user that they are among themselves."""

    def __init__(self, ca_file: str, keys: t.Sequence[str]) -> None:
        self.ca_file = ca_file
        self.keys = keys
        self.clients: dict[str, t.Any] = {}

    def connect(self, host: str, user: str, password: str, database: str, wait_timeout: float = COMMAND_TIMEOUT) -> t.Any:
        """A client that has logged in, and waits for an answer so many seconds. Raises OperationFailure (code 18) where the password is wrong."""
        client: t.Any = MongoClient(
            host,
            directConnection=True,
            username=user,
            password=password,
            authSource=database,
            authMechanism="SCRAM-SHA-256",
            tls=True,
            tlsCAFile=self.ca_file,
            serverSelectionTimeoutMS=int(CONNECT_TIMEOUT * 1000),
            connectTimeoutMS=int(CONNECT_TIMEOUT * 1000),
            socketTimeoutMS=int((wait_timeout + CONNECT_TIMEOUT) * 1000),
            retryWrites=False,
            appname="mongodb_settings",
        )
        try:
            client.admin.command("ping")
        except BaseException:
            client.close()
            raise
        return client

    def command(self, host: str, command: Document, database: str = "admin", wait_timeout: float = COMMAND_TIMEOUT) -> Document:
        """Run a command on one server, which may take so many seconds. Raises PyMongoError."""
        if wait_timeout > COMMAND_TIMEOUT:
            with self.login(host, wait_timeout) as client:
                return dict(client[database].command(SON(command)))
        if host not in self.clients:
            self.clients[host] = self.login(host)
        return dict(self.clients[host][database].command(SON(command)))

    def login(self, host: str, wait_timeout: float = COMMAND_TIMEOUT) -> t.Any:
        for number, key in enumerate(self.keys, 1):
            try:
                return self.connect(host, "__system", key, "local", wait_timeout)
            except OperationFailure as exc:
                if exc.code != AUTHENTICATION_FAILED or number == len(self.keys):
                    raise
        raise SettingsError("key_file: there is no key in it.")

    def opens(self, host: str, user: str, password: str, database: str) -> bool:
        """Whether the server lets the user in with the password."""
        try:
            self.connect(host, user, password, database).close()
        except OperationFailure as exc:
            if exc.code == AUTHENTICATION_FAILED:
                return False
            raise
        return True

    def ask(self, host: str) -> replica_set.Node:
        """What a server says about itself and its set. Raises nothing for a server that does not."""
        known = host in self.clients
        node = self.poll_member(host)
        # A connection that was kept may be one to a server that was started again meanwhile.
        return self.poll_member(host) if node.problem and known else node

    def poll_member(self, host: str) -> replica_set.Node:
        try:
            hello = self.command(host, {"hello": 1})
            config, initialised = None, False
            try:
                config = self.command(host, {"replSetGetConfig": 1})["config"]
                status = self.command(host, {"replSetGetStatus": 1})
                initialised = True
            except OperationFailure as exc:
                if exc.code not in (NOT_YET_INITIALIZED, INVALID_CONFIG):
                    raise
                # A member that was removed knows a configuration in which it has no place.
                initialised, status = exc.code == INVALID_CONFIG, {}
        except OperationFailure as exc:
            if exc.code == AUTHENTICATION_FAILED:
                return replica_set.Node(host, problem="runs with another key file: it refuses the key of this one")
            return replica_set.Node(host, problem=f"answers: {exc}")
        except PyMongoError as exc:
            return replica_set.Node(host, problem=f"does not answer: {brief(exc)}")
        states = {item["name"]: int(item["state"]) if item.get("health") else DOWN for item in status.get("members", [])}
        return replica_set.Node(
            host,
            initialised=initialised,
            config=config,
            writable=bool(hello.get("isWritablePrimary")),
            term=int(status.get("term", -1)),
            states=states,
        )

    def readdress(self, node: replica_set.Node, has_moved: bool = False) -> bool:
        """Gives a set of one member the address that this server has now. Returns whether it had another."""
        if not node.initialised or node.states:
            return False
        stored = self.clients[node.host].local.system.replset.find_one()
        config = replica_set.readdressed(stored, node.host) if stored else None
        # If a server answers there, this one was removed from the set.
        if not config or not (has_moved or self.ask(stored["members"][0]["host"]).problem):
            return False
        self.command(node.host, {"replSetReconfig": config, "force": True})
        return True

    def ask_all(self, hosts: t.Iterable[str]) -> dict[str, replica_set.Node]:
        return together({host: functools.partial(self.ask, host) for host in hosts})

    def close(self) -> None:
        for client in self.clients.values():
            client.close()
