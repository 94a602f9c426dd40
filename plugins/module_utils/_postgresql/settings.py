# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The statements that give a PostgreSQL cluster its users and databases. Pure.

A database belongs to a role without a login. Its users act as that role, so what one of them creates belongs to all, and a user can be replaced.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import hmac
import re
import typing as t
import unicodedata

Json = t.Mapping[str, t.Any]
OWNER, SUPERUSER, POOLER, MONITOR, BACKUP = KINDS = ("owner", "superuser", "pooler", "monitor", "backup")
# Short enough for the prefixes and suffixes of the owner's name and of a restore.
NAME = re.compile(r"[a-z][a-z0-9_]{0,47}")
EXTENSION = re.compile(r"[a-z][a-z0-9_-]{0,62}")
SYSTEM_DATABASES = ("postgres", "template0", "template1")
# May read the verifiers of the users that connect through a pooler.
LOGIN_READER = "platform_login_reader"
# The comment on a user that is removed when it is no longer listed.
TRACKED = "Listed in postgresql_accounts"
LOGIN_BODY = """
SELECT rolname::text, rolpassword FROM pg_authid
WHERE rolname = $1 AND rolcanlogin AND NOT rolsuper AND NOT rolreplication AND coalesce(rolvaliduntil > now(), true)
"""
LOGIN_FUNCTION = f"""
CREATE SCHEMA IF NOT EXISTS platform AUTHORIZATION postgres;
CREATE OR REPLACE FUNCTION platform.login(text, OUT name text, OUT verifier text) RETURNS SETOF record
    LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $body${LOGIN_BODY}$body$;
ALTER FUNCTION platform.login OWNER TO postgres;
REVOKE ALL ON FUNCTION platform.login FROM PUBLIC;
GRANT USAGE ON SCHEMA platform TO {LOGIN_READER};
GRANT EXECUTE ON FUNCTION platform.login TO {LOGIN_READER}
"""
# What the backup user may do on a member although it is no superuser: see whether a restore would fit, and remove the data that one has replaced.
SPACE_BODY = """
COPY (SELECT WHERE false) TO PROGRAM 'df --block-size=1 --output=size,avail /data > /tmp/space.$$ && mv /tmp/space.$$ /tmp/space';
SELECT found[1]::bigint, found[2]::bigint, (SELECT sum(pg_database_size(oid))::bigint FROM pg_database)
FROM regexp_match(pg_read_file('/tmp/space'), '([0-9]+) +([0-9]+)') AS found
"""
HAS_BACKUP_FUNCTIONS = "SELECT EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('platform.space') AND prosrc = %s)"


def backup_functions(user: Json) -> str:
    definer, group = "LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp", quoted(group_of(user))
    return f"""
    CREATE SCHEMA IF NOT EXISTS platform AUTHORIZATION postgres;
    CREATE OR REPLACE FUNCTION platform.space(OUT total bigint, OUT free bigint, OUT data bigint) {definer} AS $body${SPACE_BODY}$body$;
    CREATE OR REPLACE FUNCTION platform.remove_replaced() RETURNS void {definer}
        AS $body$COPY (SELECT WHERE false) TO PROGRAM 'rm -rf /data/replaced-*'$body$;
    ALTER FUNCTION platform.space OWNER TO postgres;
    ALTER FUNCTION platform.remove_replaced OWNER TO postgres;
    REVOKE ALL ON FUNCTION platform.space, platform.remove_replaced FROM PUBLIC;
    GRANT USAGE ON SCHEMA platform TO {group};
    GRANT EXECUTE ON FUNCTION platform.space, platform.remove_replaced TO {group}
    """


@dataclasses.dataclass(frozen=True)
class Role:
    """A role as the server has it. ``acts_as`` is the role that its sessions take."""

    login: bool = False
    superuser: bool = False
    replication: bool = False
    verifier: str = ""
    groups: tuple[str, ...] = ()
    acts_as: str = ""
    comment: str = ""


@dataclasses.dataclass(frozen=True)
class Database:
    """``public`` says that every user may connect."""

    owner: str
    public: bool = False


@dataclasses.dataclass(frozen=True)
class Change:
    """``text`` is for people, and has no secret."""

    text: str
    statement: str


def quoted(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def owner_of(database: str) -> str:
    return f"owner_{database}"


def matches(verifier: str, password: str) -> bool:
    """Whether a stored SCRAM verifier (RFC 5803) is of this password."""
    found = re.fullmatch(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):.+", verifier)
    if not found:
        return False
    # libpq normalizes a password, unless it has characters that SASLprep forbids.
    for text in dict.fromkeys([password, unicodedata.normalize("NFKC", password)]):
        salted = hashlib.pbkdf2_hmac("sha256", text.encode(), base64.b64decode(found[2]), int(found[1]))
        if hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest() == base64.b64decode(found[3]):
            return True
    return False


def problems(users: t.Sequence[Json]) -> t.Iterator[str]:
    """What is wrong with the module's option ``users``."""
    form = "at most 48 small letters, digits and _, beginning with a letter"
    names = [user["name"] for user in users]
    for user in users:
        name, database = user["name"], user["database"] or ""
        if not NAME.fullmatch(name) or name.startswith(("pg_", "owner_")) or name in ("postgres", "public", "control", "pgbouncer", LOGIN_READER):
            yield f"The user {name!r} cannot have that name; accepted are {form}, and no name that PostgreSQL or the platform uses."
        if names.count(name) > 1:
            yield f"The user {name!r} is listed {names.count(name)} times; accepted is once."
        if user["state"] == "absent":
            continue
        if not user["password"]:
            yield f"The user {name!r} has no password."
        if user["kind"] in (OWNER, BACKUP) and (not NAME.fullmatch(database) or database in (*SYSTEM_DATABASES, "pgbouncer")):
            yield f"The database of {name!r} is {database!r}; accepted are {form}, and no database of the server's own."
        for extension in (each for each in user["extensions"] if not EXTENSION.fullmatch(each)):
            yield f"The user {name!r} names the extension {extension!r}; accepted are small letters, digits, _ and -."


def group_of(user: Json) -> str:
    return {POOLER: LOGIN_READER, MONITOR: "pg_monitor", SUPERUSER: ""}.get(user["kind"], owner_of(user["database"] or ""))


def former_changes(user: Json, have: Role, databases: t.Container[str]) -> t.Iterator[Change]:
    """A user leaves its former databases, or goes on acting as their owner there."""
    name, who = user["name"], quoted(user["name"])
    for former in (each for each in have.groups if each.startswith("owner_") and each != group_of(user)):
        database = former.removeprefix("owner_")
        inside = f"ALTER ROLE {who} IN DATABASE {quoted(database)}"
        if database not in user.get("former_databases", ()):
            reset = f"{inside} RESET role; " if database in databases else ""
            revoke = f"REVOKE {quoted(former)} FROM {who} GRANTED BY postgres"
            yield Change(f"user {name}: leaves {former}", reset + revoke)
        elif have.acts_as == former and database in databases:
            yield Change(f"user {name}: stays {former} in {database}", f"{inside} SET role = {quoted(former)}")


def user_changes(
    user: Json,
    role: Role | None,
    databases: t.Container[str],
    verifier: t.Callable[[str], str],
) -> t.Iterator[Change]:
    name, kind, group = user["name"], user["kind"], group_of(user)
    who, have = quoted(name), role or Role()
    superuser, replication = kind == SUPERUSER, kind in (SUPERUSER, BACKUP)
    if role is None or (have.login, have.superuser, have.replication) != (True, superuser, replication):
        options = f"LOGIN {'' if superuser else 'NO'}SUPERUSER {'' if replication else 'NO'}REPLICATION"
        yield Change(f"user {name}: {'rights' if role else 'created'}", f"{'ALTER' if role else 'CREATE'} ROLE {who} {options}")
    if not matches(have.verifier, user["password"]):
        yield Change(f"user {name}: password", f"ALTER ROLE {who} PASSWORD '{verifier(user['password'])}'")
    yield from former_changes(user, have, databases)
    if group and group not in have.groups:
        yield Change(f"user {name}: joins {group}", f"GRANT {quoted(group)} TO {who} GRANTED BY postgres")
    if kind in (OWNER, BACKUP) and have.acts_as != group:
        yield Change(f"user {name}: acts as {group}", f"ALTER ROLE {who} SET role = {quoted(group)}")


def changes(users: t.Sequence[Json], roles: t.Mapping[str, Role], databases: t.Mapping[str, Database], verifier: t.Callable[[str], str]) -> list[Change]:
    """What the present users lack. Each statement stands alone, so a run that is killed is completed by the next one. No database is ever dropped."""
    present = [user for user in users if user["state"] == "present"]
    found = []
    for group in sorted({group_of(user) for user in present} - {"", *roles}):
        found.append(Change(f"role {group}: created", f"CREATE ROLE {quoted(group)}"))
    for name in sorted(extensions_of(present)):
        what, owner = f"DATABASE {quoted(name)}", owner_of(name)
        if name not in databases:
            found.append(Change(f"database {name}: created", f"CREATE {what} OWNER {quoted(owner)} TEMPLATE template0"))
        elif databases[name].owner != owner:
            found.append(Change(f"database {name}: owner", f"ALTER {what} OWNER TO {quoted(owner)}"))
        if name not in databases or databases[name].public:
            found.append(Change(f"database {name}: closed to other users", f"REVOKE ALL ON {what} FROM PUBLIC"))
    for user in present:
        found += user_changes(user, roles.get(user["name"]), databases, verifier)
    return found


def removed(users: t.Sequence[Json], roles: t.Mapping[str, Role], tracked: t.Sequence[str] | None) -> list[str]:
    """Returns the absent users and, if ``tracked`` is given, the marked ones that are no longer listed."""
    states = {user["name"]: user["state"] for user in users}
    unlisted = {name: "absent" for name, role in roles.items() if tracked is not None and role.comment == TRACKED}
    return [name for name, state in {**unlisted, **states}.items() if state == "absent" and name in roles]


def marks(users: t.Sequence[Json], roles: t.Mapping[str, Role], tracked: t.Container[str]) -> t.Iterator[Change]:
    """Yields the comments that the ``tracked`` users lack."""
    for name in (user["name"] for user in users if user["state"] == "present" and user["name"] in tracked):
        if roles.get(name, Role()).comment != TRACKED:
            yield Change(f"user {name}: tracked", f"COMMENT ON ROLE {quoted(name)} IS '{TRACKED}'")


def extensions_of(users: t.Sequence[Json]) -> dict[str, list[str]]:
    """The databases of these users, each with the extensions that any of them names."""
    found: dict[str, list[str]] = {}
    for user in users:
        if user["state"] == "present" and user["kind"] in (OWNER, BACKUP):
            found[user["database"]] = list(dict.fromkeys([*found.get(user["database"], ()), *user["extensions"]]))
    return found
