# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL. The application's account loads a dump into a new database, which then takes the live one's name.

The member's own account creates and renames the databases. It runs nothing from the dump.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import os
import secrets
import subprocess
import typing as t

import psycopg2  # type: ignore[import-untyped]
from psycopg2.extensions import make_dsn  # type: ignore[import-untyped]

from ..ops_base import db_files
from ..ops_base.db_client import CA_FILE, Client
from ..ops_base.session import Refusal
from . import db_sql

# Applications connect to a pooler, which would keep connections to the new database.
SERVER_PORT = 5432
EXTENSIONS = """
SELECT format('CREATE SCHEMA IF NOT EXISTS %%I AUTHORIZATION %%I', nspname, %(owner)s), nspname,
       format('CREATE EXTENSION IF NOT EXISTS %%I SCHEMA %%I CASCADE', extname, nspname)
FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
WHERE pg_get_userbyid(extowner) <> %(owner)s ORDER BY e.oid
"""
GRANTS = """
SELECT format('GRANT %%s ON DATABASE %%I TO %%s', privilege_type, %(new)s, grantee::regrole)
FROM pg_database, aclexplode(datacl) WHERE datname = %(live)s AND grantee <> 0
"""
SETTINGS = """
INSERT INTO pg_db_role_setting SELECT (SELECT oid FROM pg_database WHERE datname = %(new)s), setrole, setconfig
FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase WHERE datname = %(live)s
"""


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


class Database:
    ERRORS = psycopg2.Error
    SUFFIX = ".dump"

    def __init__(self, client: Client) -> None:
        self.client, self.login = client, client.login
        self.new = f"{self.login.database}-import-{secrets.token_hex(3)}"
        with self.connect(self.login.database, self.login.username, self.login.password) as connection:
            # An image for an upgrade has two versions, and the older cannot read the newer one's dumps.
            self.programs = f"/usr/lib/postgresql/{connection.server_version // 10000}/bin"
        client.write("/tmp/.pgpass", f"*:*:*:*:{self.login.password}\n")

    def address(self, database: str) -> str:
        hosts = ",".join(self.login.addresses)
        fixed = f"target_session_attrs=primary connect_timeout=5 sslmode=verify-full sslrootcert={CA_FILE}"
        # A query would otherwise keep running, with its locks, after its client is gone.
        fixed += " options='-c client_connection_check_interval=2s'"
        return str(make_dsn(fixed, host=hosts, port=SERVER_PORT, dbname=database, user=self.login.username))

    def connect(self, database: str, user: str, password: str) -> contextlib.closing[t.Any]:
        more = {"sslrootcert": str(self.client.member.ca_file), "options": "-c search_path=pg_catalog,pg_temp"}
        connection = psycopg2.connect(make_dsn(self.address(database), user=user, password=password, **more))
        connection.autocommit = True
        return contextlib.closing(connection)

    def as_member(self, statement: str, database: str = "postgres", **values: t.Any) -> list[t.Any]:
        login = json.loads((self.client.member.root / "current/secrets/login.json").read_bytes())
        with self.connect(database, login["username"], login["password"]) as connection, connection.cursor() as cursor:
            cursor.execute(statement, values or None)
            return list(cursor) if cursor.description else []

    def command(self, program: str, database: str, *more: str) -> list[str]:
        return [f"{self.programs}/{program}", "--no-password", f"--dbname={self.address(database)}", *more]

    def shell(self, arguments: list[str], terminal: bool) -> tuple[list[str], dict[str, str]]:
        strict = [] if terminal else ["--set=ON_ERROR_STOP=1"]
        return self.command("psql", self.login.database, *strict, *arguments), {}

    def dump(self, output: t.IO[bytes], plain: bool = False) -> None:
        form = ["--no-owner", "--no-privileges"] if plain else ["--format=custom"]
        self.client.run(self.command("pg_dump", self.login.database, *form), output)

    def tidy(self) -> None:
        pattern = f"^{self.login.database}-(import|former)-[0-9a-f]{{6}}$"
        for (name,) in self.as_member("SELECT datname FROM pg_database WHERE datname ~ %(pattern)s", pattern=pattern):
            self.as_member(f"DROP DATABASE {quoted(name)} WITH (FORCE)")

    def create(self) -> None:
        """An empty database like the live one, with the extensions that the application could not add itself."""
        live = self.login.database
        query = "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %(live)s"
        ((owner,),) = self.as_member(query, live=live)
        self.as_member(f"CREATE DATABASE {quoted(self.new)} OWNER {quoted(owner)} TEMPLATE template0")
        statements = [f"REVOKE ALL ON DATABASE {quoted(self.new)} FROM PUBLIC"]
        statements += [grant for (grant,) in self.as_member(GRANTS, live=live, new=self.new)]
        for add_schema, schema, add_extension in self.as_member(EXTENSIONS, live, owner=owner):
            statements += [add_extension] if schema.startswith("pg_") else [add_schema, add_extension]
        self.as_member("; ".join(statements), self.new)

    def statements_of(self, dump: t.IO[bytes]) -> t.Iterator[bytes]:
        words = [f"{self.programs}/pg_restore", "--no-owner", "--no-privileges", "--file=-"]
        with self.client.running(words, stdin=dump, stdout=subprocess.PIPE) as process:
            yield from t.cast(t.IO[bytes], process.stdout)

    def stage(self, dump: t.IO[bytes], _source: str) -> None:
        start = os.pread(dump.fileno(), 4096, 0)
        is_custom = start.startswith(b"PGDMP")
        if not is_custom and db_sql.HEADER not in start.splitlines():
            raise Refusal("This is not a dump of PostgreSQL. Accepted are pg_dump's custom and plain formats. Give other SQL to `corrente db shell`.")
        self.create()
        lines = self.statements_of(dump) if is_custom else db_files.buffered(dump)
        # Without the details, which would put rows into a job's log.
        options = ["--quiet", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=terse", "--file=-"]
        # DISCARD fails in a transaction, which the dump would have left open and the server would roll back.
        options += ["--command=DISCARD ALL", "--command=ANALYZE"]
        try:
            self.client.feed(self.command("psql", self.new, *options), db_sql.portable(lines))
        except Refusal as error:
            if "to create extension" not in str(error):
                raise
            place = f"platform_apps.{self.login.app}.uses.postgresql.extensions"
            raise Refusal(f"{error}\nAdd the extension to {place}, and run `corrente deploy`.") from None
        self.as_member(SETTINGS, live=self.login.database, new=self.new)

    def exchange(self) -> None:
        """One transaction. It keeps new connections out, and the open ones are ended while it waits."""
        live, former = quoted(self.login.database), quoted(self.new.replace("-import-", "-former-"))
        ((number,),) = self.as_member("SELECT oid FROM pg_database WHERE datname = %(live)s", live=self.login.database)
        statement = f"ALTER DATABASE {live} RENAME TO {former}; ALTER DATABASE {quoted(self.new)} RENAME TO {live}"
        end = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = %(number)s OR datname = %(new)s"
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            renaming = pool.submit(self.as_member, statement)
            while concurrent.futures.wait([renaming], timeout=0.1).not_done:
                self.as_member(end, number=number, new=self.new)
            renaming.result()
