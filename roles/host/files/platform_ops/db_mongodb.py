# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB. A dump is loaded into collections beside the live ones, which then take their names."""

from __future__ import annotations

import json
import re
import secrets
import typing as t
import urllib.parse

import pymongo

from platform_ops import db_archive, db_files
from platform_ops.db_client import CA_FILE, Client
from platform_ops.session import Refusal

STAGING = "platform-importing-"
CONFIG = "/tmp/login.yml"
# The only collection of the server's that has an application's data.
SCRIPTS = "system.js"


def literal(name: str) -> str:
    """For a pattern of mongorestore."""
    return re.sub(r"([\\*])", r"\\\1", name)


class Database:
    ERRORS = pymongo.errors.PyMongoError
    SUFFIX = ".archive.gz"

    def __init__(self, client: Client) -> None:
        self.client, self.login = client, client.login
        self.prefix, self.source = f"{STAGING}{secrets.token_hex(3)}.", ""
        self.names: set[str] = set()
        server: pymongo.MongoClient[t.Any] = pymongo.MongoClient(self.url(str(client.member.ca_file)), w="majority")
        self.database = server[self.login.database]
        self.database.command("ping")
        client.write(CONFIG, json.dumps({"uri": self.url(CA_FILE)}))

    def url(self, ca_file: str, database: str = "") -> str:
        login = self.login
        members = ",".join(f"{address}:{login.port}" for address in login.addresses)
        options = {"replicaSet": login.options["set_name"], "authSource": "admin", "tls": "true", "tlsCAFile": ca_file}
        query = urllib.parse.urlencode(options, safe="/")
        return f"mongodb://{login.username}:{login.password}@{members}/{database}?{query}"

    def shell(self, arguments: list[str], _terminal: bool) -> tuple[list[str], dict[str, str]]:
        """mongosh takes a password only as an argument or from its prompt, so a script connects."""
        words = ["mongosh", "--nodb", "--quiet", "--eval", "void (db = connect(process.env.MONGODB_URL))"]
        if not any(word.partition("=")[0] in ("--eval", "--file", "-f") for word in arguments):
            words.append("--shell")
        return [*words, *arguments], {"MONGODB_URL": self.url(CA_FILE, self.login.database)}

    def dump(self, output: t.IO[bytes], plain: bool = False) -> None:
        self.client.demand("mongodump")
        words = ["mongodump", f"--config={CONFIG}", f"--db={self.login.database}", "--archive"]
        words.append(f"--excludeCollectionsWithPrefix={STAGING}")
        self.client.run(words if plain else [*words, "--gzip"], output)

    def collections(self) -> dict[str, t.Any]:
        found = {each["name"]: each for each in self.database.list_collections()}
        return {name: each for name, each in found.items() if name == SCRIPTS or not name.startswith("system.")}

    def tidy(self) -> None:
        for name in self.collections():
            if name.startswith(STAGING):
                self.database.drop_collection(name)

    def load(self, dump: t.IO[bytes], patterns: list[str], prefix: str) -> None:
        source = literal(self.source)
        words = ["mongorestore", f"--config={CONFIG}", "--archive", "--stopOnError", "--bypassDocumentValidation"]
        words += [f"--nsInclude={source}.{pattern}" for pattern in patterns]
        words += [f"--nsFrom={source}.*", f"--nsTo={self.login.database}.{prefix}*"]
        self.client.feed(words, db_files.blocks(db_files.buffered(dump)))

    def stage(self, dump: t.IO[bytes], source: str) -> None:
        listed = db_archive.collections_in(db_files.buffered(dump))
        self.source = db_archive.source_of({database for database, _name in listed}, self.login.database, source)
        self.names = {name for database, name in listed if database == self.source}
        self.client.demand("mongorestore")
        if self.names:
            self.load(dump, ["*"], self.prefix)
        present = self.collections()
        if missing := sorted(name for name in self.names if self.prefix + name not in present):
            raise Refusal(f"mongorestore has left out {missing}.")

    def exchange(self, dump: t.IO[bytes]) -> None:
        """Views, time series and scripts cannot be renamed, so they are loaded a second time."""
        present, database = self.collections(), self.database
        renamed = {name for name in self.names - {SCRIPTS} if present[self.prefix + name]["type"] == "collection"}
        for name, found in present.items():
            if not name.startswith(STAGING) and (name not in renamed or found["type"] != "collection"):
                database.drop_collection(name)
        for name in sorted(renamed):
            database[self.prefix + name].rename(name, dropTarget=True)
        if others := self.names - renamed:
            self.tidy()
            self.load(dump, [literal(name) for name in sorted(others)], "")
