# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB. A dump is loaded into collections beside the live ones, which then take their names."""

from __future__ import annotations

import json
import secrets
import typing as t
import urllib.parse

import pymongo

from ..ops_base import db_files
from ..ops_base.db_client import CA_FILE, Client
from ..ops_base.session import Refusal
from . import db_archive

STAGING = "platform-importing-"
CONFIG = "/tmp/login.yml"
# The only collection of the server's that has an application's data.
SCRIPTS = "system.js"


def refuse_time_series(kinds: t.Mapping[str, str]) -> None:
    if names := sorted(name for name, kind in kinds.items() if kind == "timeseries"):
        raise Refusal(f"An application's account may not dump or restore the time series {names}. Run mongodump and mongorestore as the user admin.")


class Database:
    ERRORS = pymongo.errors.PyMongoError
    SUFFIX = ".archive.gz"

    def __init__(self, client: Client) -> None:
        self.client, self.login = client, client.login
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

    def primary(self) -> tuple[str, int]:
        return t.cast(tuple[str, int], self.database.client.primary)

    def shell(self, arguments: list[str], _terminal: bool) -> tuple[list[str], dict[str, str]]:
        """mongosh takes a password only as an argument or from its prompt, so a script connects."""
        words = ["mongosh", "--nodb", "--quiet", "--eval", "void (db = connect(process.env.MONGODB_URL))"]
        if not any(word.partition("=")[0] in ("--eval", "--file", "-f") for word in arguments):
            words.append("--shell")
        return [*words, *arguments], {"MONGODB_URL": self.url(CA_FILE, self.login.database)}

    def dump(self, output: t.IO[bytes], plain: bool = False) -> None:
        refuse_time_series({name: found["type"] for name, found in self.collections().items()})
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

    def stage(self, dump: t.IO[bytes], wanted: str) -> tuple[str, int]:
        """Returns the prefix of the loaded collections, and their number."""
        prefix = f"{STAGING}{secrets.token_hex(3)}-"
        listed = db_archive.collections_in(db_files.buffered(dump))
        source = db_archive.source_of({database for database, _name in listed}, self.login.database, wanted)
        kinds = {name: kind for (database, name), kind in listed.items() if database == source}
        refuse_time_series(kinds)
        self.client.demand("mongorestore")
        pattern = source.replace("*", r"\*") + ".*"
        words = ["mongorestore", f"--config={CONFIG}", "--archive", "--stopOnError", "--bypassDocumentValidation"]
        words += [f"--nsInclude={pattern}", f"--nsFrom={pattern}", f"--nsTo={self.login.database}.{prefix}*"]
        if kinds:
            self.client.feed(words, db_files.blocks(db_files.buffered(dump)))
        present = self.collections()
        if missing := sorted(name for name in kinds if prefix + name not in present):
            raise Refusal(f"mongorestore has left out {missing}.")
        return prefix, len(kinds)

    def exchange(self, loaded: tuple[str, int]) -> None:
        """Views and scripts cannot be renamed, so they are created again."""
        (prefix, count), present, database = loaded, self.collections(), self.database
        staged = {name.removeprefix(prefix): found for name, found in present.items() if name.startswith(prefix)}
        if len(staged) != count:
            raise Refusal(f"{count} collections were loaded from the dump, and {len(staged)} are there now.")
        renamed = {name for name in staged.keys() - {SCRIPTS} if staged[name]["type"] == "collection"}
        for name, found in present.items():
            if not name.startswith(STAGING) and (name not in renamed or found["type"] != "collection"):
                database.drop_collection(name)
        for name in sorted(renamed):
            database[prefix + name].rename(name, dropTarget=True)
        for name in sorted(staged.keys() - renamed):
            database.create_collection(name, **staged[name]["options"])
        for script in database[prefix + SCRIPTS].find():
            database[SCRIPTS].insert_one(script)
