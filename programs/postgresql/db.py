# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL. The application's account loads a dump into a new database, which then takes the live one's name.

The member's own account creates and renames the databases, and dumps one whose rows are hidden from the
application. It runs nothing from the dump.
"""

from __future__ import annotations

import collections
import concurrent.futures
import contextlib
import json
import os
import secrets
import subprocess
import typing as t

import psycopg2  # type: ignore[import-untyped]
from psycopg2.extensions import encrypt_password, make_dsn  # type: ignore[import-untyped]

from ...plugins.module_utils._postgresql.extensions import GRANT_TO_OWNER
from ...plugins.module_utils._postgresql.settings import quoted
from ..ops_base import db_files
from ..ops_base.db_client import CA_FILE, Client
from ..ops_base.session import Refusal
from . import db_reader, db_schemas, db_sql
from .db_adapter import Adapter, Target

# Applications connect to a pooler, which would keep connections to the new database.
SERVER_PORT = 5432
# Those that the application could not add itself.
EXTENSIONS = """
SELECT extname, nspname FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace
WHERE extowner <> (SELECT datdba FROM pg_database WHERE datname = current_database()) ORDER BY e.oid
"""
POSSIBLE_EXTENSIONS = """
SELECT name FROM pg_available_extension_versions WHERE trusted OR NOT superuser UNION SELECT extname FROM pg_extension
"""
HAS_HIDDEN_ROWS = """
SELECT EXISTS (SELECT FROM pg_class WHERE relrowsecurity AND row_security_active(oid))
    OR EXISTS (SELECT FROM pg_extension, unnest(extconfig) AS own WHERE NOT has_table_privilege(own, 'SELECT'))
"""
SEARCH_PATH = """
SELECT substr(setting, 13) FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase, unnest(setconfig) AS setting
WHERE datname = %(live)s AND setrole = 0 AND starts_with(setting, 'search_path=')
"""
WITH_PASSWORD = 'IFS= read -r PGPASSWORD; export PGPASSWORD; exec "$@"'
FORMATS = (
    "Accepted are pg_dump's custom, tar and plain formats, with the schema and the data. For Supabase, use pg_dump "
    "in place of `supabase db dump`. Give other SQL to `corrente db shell`."
)
GRANTS = """
SELECT format('GRANT %%s ON DATABASE %%I TO %%s', privilege_type, %(new)s, grantee::regrole)
FROM pg_database, aclexplode(datacl) WHERE datname = %(live)s AND grantee <> 0
"""
# An extension may have given the new database settings already.
SETTINGS = """
DELETE FROM pg_db_role_setting USING pg_database WHERE oid = setdatabase AND datname = %(new)s;
INSERT INTO pg_db_role_setting SELECT (SELECT oid FROM pg_database WHERE datname = %(new)s), setrole, setconfig
FROM pg_db_role_setting JOIN pg_database ON oid = setdatabase WHERE datname = %(live)s
"""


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
        # The new database is still empty. postgis_tiger_geocoder looks for other extensions in the connection's path.
        path = ",".join(["pg_catalog", *(["public", *db_schemas.SEARCHED] if database == self.new else []), "pg_temp"])
        more = {"sslrootcert": str(self.client.member.ca_file), "options": f"-c search_path={path}"}
        connection = psycopg2.connect(make_dsn(self.address(database), user=user, password=password, **more))
        connection.autocommit = True
        return contextlib.closing(connection)

    def member_login(self) -> dict[str, str]:
        return dict(json.loads((self.client.member.root / "current/secrets/login.json").read_bytes()))

    def as_member(self, statement: str, database: str = "postgres", **values: t.Any) -> list[t.Any]:
        login = self.member_login()
        with self.connect(database, login["username"], login["password"]) as connection, connection.cursor() as cursor:
            cursor.execute(statement, values or None)
            return list(cursor) if cursor.description else []

    def command(self, program: str, database: str, *more: str) -> list[str]:
        return [f"{self.programs}/{program}", "--no-password", f"--dbname={self.address(database)}", *more]

    def shell(self, arguments: list[str], terminal: bool) -> tuple[list[str], dict[str, str]]:
        strict = [] if terminal else ["--set=ON_ERROR_STOP=1"]
        return self.command("psql", self.login.database, *strict, *arguments), {}

    def primary(self) -> tuple[str, int]:
        with self.connect(self.login.database, self.login.username, self.login.password) as connection:
            return connection.info.host, SERVER_PORT

    def verifier_of(self, password: str) -> str:
        with self.connect(self.login.database, self.login.username, self.login.password) as connection:
            return str(encrypt_password(password, "", connection, "scram-sha-256"))

    def reader(self) -> t.ContextManager[tuple[str, str]]:
        return db_reader.reader(self.as_member, self.login.database, self.verifier_of)

    def has_hidden_rows(self) -> bool:
        """Whether the application cannot read all rows, as with FORCE ROW LEVEL SECURITY."""
        login = self.login
        with self.connect(login.database, login.username, login.password) as connection, connection.cursor() as cursor:
            cursor.execute(HAS_HIDDEN_ROWS)
            return bool(cursor.fetchone()[0])

    def dump(self, output: t.IO[bytes], plain: bool = False) -> None:
        form = ["--no-owner", "--no-privileges"] if plain else ["--format=custom"]
        if not self.has_hidden_rows():
            self.client.run(self.command("pg_dump", self.login.database, *form), output)
            return
        login = self.member_login()
        address = make_dsn(self.address(self.login.database), user=login["username"])
        words = [f"{self.programs}/pg_dump", "--no-password", f"--dbname={address}", "--no-subscriptions", *form]
        shell = ["sh", "-c", WITH_PASSWORD, "sh"]
        with self.client.running([*shell, *words], stdin=subprocess.PIPE, stdout=output) as process:
            process.communicate(f"{login['password']}\n".encode())

    def tidy(self) -> None:
        pattern = f"^{self.login.database}-(import|former)-[0-9a-f]{{6}}$"
        for (name,) in self.as_member("SELECT datname FROM pg_database WHERE datname ~ %(pattern)s", pattern=pattern):
            self.as_member(f"DROP DATABASE {quoted(name)} WITH (FORCE)")

    def create(self, dumped: db_schemas.Schemas) -> None:
        """An empty database like the live one, with the extensions that the application could not add itself."""
        live = self.login.database
        query = "SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = %(live)s"
        ((owner,),) = self.as_member(query, live=live)
        self.as_member(f"CREATE DATABASE {quoted(self.new)} OWNER {quoted(owner)} TEMPLATE template0")
        statements = [f"REVOKE ALL ON DATABASE {quoted(self.new)} FROM PUBLIC"]
        statements += [grant for (grant,) in self.as_member(GRANTS, live=live, new=self.new)]
        # A dump of Heroku may name the schema of an extension without creating it.
        extensions = db_schemas.placed(dict(self.as_member(EXTENSIONS, live)), dumped)
        for schema in sorted({*extensions.values(), *dumped.values()}):
            if not schema.startswith("pg_"):
                statements.append(f"CREATE SCHEMA IF NOT EXISTS {quoted(schema)} AUTHORIZATION {quoted(owner)}")
        for name, schema in extensions.items():
            statements.append(f"CREATE EXTENSION IF NOT EXISTS {quoted(name)} SCHEMA {quoted(schema)} CASCADE")
        self.as_member("; ".join([*statements, GRANT_TO_OWNER]), self.new)

    def copy_settings(self, dumped: db_schemas.Schemas) -> None:
        live = self.login.database
        self.as_member(SETTINGS, live=live, new=self.new)
        ((before,),) = self.as_member(SEARCH_PATH, live=live) or [(db_schemas.DEFAULT_PATH,)]
        path = db_schemas.search_path(before, dict(self.as_member(EXTENSIONS, live)), dumped)
        if path != before:
            store = f"ALTER DATABASE {quoted(self.new)} SET search_path FROM CURRENT"
            self.as_member(f"SELECT set_config('search_path', %(path)s, false); {store}", path=path)

    def lines_of(self, dump: t.IO[bytes], *options: str) -> t.Iterator[bytes]:
        """The dump as SQL. The ``options`` are for pg_restore, if it is an archive."""
        start = os.pread(dump.fileno(), 4096, 0)
        if start.startswith((b"PGDMP", b"toc.dat\0")):
            dump.seek(0)
            words = [f"{self.programs}/pg_restore", "--no-owner", "--no-privileges", "--file=-", *options]
            with self.client.running(words, stdin=dump, stdout=subprocess.PIPE) as process:
                yield from t.cast(t.IO[bytes], process.stdout)
        elif start.startswith(b"SET session_replication_role"):
            raise Refusal(f"The dump has only data. {FORMATS}")
        elif {db_sql.HEADER, db_sql.CLUSTER_HEADER}.intersection(start.splitlines()):
            yield from db_files.buffered(dump)
        else:
            raise Refusal(f"This is not a dump of PostgreSQL. {FORMATS}")

    def inspect(self, dump: t.IO[bytes]) -> Adapter:
        """Reads the dump without loading it. Raises Refusal."""
        roles = {name for (name,) in self.as_member("SELECT rolname FROM pg_roles")}
        possible = {name for (name,) in self.as_member(POSSIBLE_EXTENSIONS, self.login.database)}
        adapter = Adapter(Target(roles, possible))
        collections.deque(db_sql.portable(self.lines_of(dump, "--schema-only"), adapter), maxlen=0)
        if adapter.missing:
            raise Refusal(
                f"The dump has extensions that this database lacks: {adapter.missing}. Add them to "
                f"platform_apps.{self.login.app}.uses.postgresql.extensions, and run `corrente deploy`. "
                "If the data does not need one, dump again with `pg_dump --exclude-extension`."
            )
        return adapter

    def stage(self, dump: t.IO[bytes], _source: str) -> str:
        """Returns the name of the new database."""
        inspected = self.inspect(dump)
        self.create(inspected.extensions)
        # Without the details, which would put rows into a job's log.
        options = ["--quiet", "--set=ON_ERROR_STOP=1", "--set=VERBOSITY=terse", "--file=-"]
        # DISCARD fails in a transaction, which the dump would have left open and the server would roll back.
        options += ["--command=DISCARD ALL", "--command=ANALYZE"]
        statements = db_sql.portable(self.lines_of(dump), Adapter(inspected.target))
        self.client.feed(self.command("psql", self.new, *options), statements)
        self.copy_settings(inspected.extensions)
        return self.new

    def exchange(self, new: str) -> None:
        """One transaction. It keeps new connections out, and the open ones are ended while it waits."""
        live, former = quoted(self.login.database), quoted(new.replace("-import-", "-former-"))
        ((number,),) = self.as_member("SELECT oid FROM pg_database WHERE datname = %(live)s", live=self.login.database)
        statement = f"ALTER DATABASE {live} RENAME TO {former}; ALTER DATABASE {quoted(new)} RENAME TO {live}"
        end = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datid = %(number)s OR datname = %(new)s"
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            renaming = pool.submit(self.as_member, statement)
            while concurrent.futures.wait([renaming], timeout=0.1).not_done:
                self.as_member(end, number=number, new=new)
            renaming.result()
