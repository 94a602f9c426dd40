# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives PostgreSQL its users and databases, and Patroni its configuration."""

from __future__ import annotations

import contextlib
import typing as t
import urllib.parse

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import fetch, gate, outdated, poolers, settings
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import (
    Cluster,
    ClusterError,
    Json,
    Session,
    wait_until,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.extensions import creation
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.settings import quoted

ELECTION_TIMEOUT = 120.0
STATEMENT_TIMEOUT = 120.0
ROLES = """
SELECT rolname AS name, rolcanlogin AS login, rolsuper AS superuser, rolreplication AS replication, coalesce(rolpassword, '') AS verifier,
       ARRAY(SELECT pg_get_userbyid(roleid)::text FROM pg_auth_members WHERE member = r.oid) AS groups,
       coalesce((SELECT substr(setting, 6) FROM pg_db_role_setting, unnest(setconfig) AS setting
                 WHERE setrole = r.oid AND setdatabase = 0 AND starts_with(setting, 'role=')), '') AS acts_as,
       coalesce(shobj_description(r.oid, 'pg_authid'), '') AS comment
FROM pg_authid r
"""
DATABASES = """
SELECT datname AS name, pg_get_userbyid(datdba) AS owner, has_database_privilege('public', oid, 'CONNECT') AS public FROM pg_database WHERE datallowconn
"""
HAS_LOGIN_FUNCTION = "SELECT EXISTS (SELECT FROM pg_proc WHERE oid = to_regproc('platform.login') AND prosrc = %s)"


class Settings:
    def __init__(self, cluster: Cluster, primary: str, check_mode: bool) -> None:
        self.cluster, self.primary, self.check_mode = cluster, primary, check_mode
        self.changes: list[str] = []

    def change(self, text: str, work: t.Callable[..., t.Any], *arguments: t.Any) -> None:
        try:
            if not self.check_mode:
                work(*arguments)
        except ClusterError as exc:
            raise ClusterError(f"{text}: {exc}") from exc
        self.changes.append(text)

    @contextlib.contextmanager
    def session(self, database: str = "postgres") -> t.Iterator[Session]:
        with self.cluster.server(self.primary, database, STATEMENT_TIMEOUT) as session:
            # The owner of a database can set its search path. What is created must not belong to a login that will be replaced.
            session.rows("SET search_path = pg_catalog; SET ROLE postgres; SET pg_stat_statements.track_utility = off; SET log_min_error_statement = panic")
            yield session

    def configure(self, wanted: Json) -> bool:
        have = self.cluster.call(self.primary, "patroni", "GET", "/config")
        wanted = {**wanted, **{key: have[key] for key in have if key == "pause"}}
        differing = sorted(key for key in {*have, *wanted} if have.get(key) != wanted.get(key))
        if differing:
            self.change(f"configuration: {', '.join(differing)}", self.cluster.call, self.primary, "patroni", "PUT", "/config", wanted)
        return bool(differing)

    def set_users(self, users: t.Sequence[Json], tracked: t.Sequence[str] | None = None) -> None:
        with self.session() as session:
            roles = {row.pop("name"): settings.Role(**row) for row in session.rows(ROLES)}
            databases = {row.pop("name"): settings.Database(**row) for row in session.rows(DATABASES)}
            extensions = settings.extensions_of(users)
            available = {row["name"] for row in session.rows("SELECT name FROM pg_available_extensions")}
            unknown = sorted({name for names in extensions.values() for name in names} - available)
            if unknown:
                raise ClusterError(f"the image has no extension {', '.join(unknown)}; accepted are {', '.join(sorted(available))}")
            marks = settings.marks(users, roles, tracked or ())
            for change in [*settings.changes(users, roles, databases, session.verifier), *marks]:
                self.change(change.text, session.rows, change.statement)
            if any(user["kind"] == settings.POOLER for user in users) and not session.value(HAS_LOGIN_FUNCTION, [settings.LOGIN_BODY]):
                self.change("the poolers' login function", session.rows, settings.LOGIN_FUNCTION)
            for user in users:
                if user["kind"] == settings.BACKUP and user["state"] == "present" and not session.value(settings.HAS_BACKUP_FUNCTIONS, [settings.SPACE_BODY]):
                    self.change("the functions of the backups", session.rows, settings.backup_functions(user))
            for name in settings.removed(users, roles, tracked):
                self.change(f"user {name}: removed", self.remove_user, session, name, databases)
        for database, names in extensions.items():
            if self.check_mode and database not in databases:
                self.changes += [f"database {database}: extension {name}" for name in names]
            elif names:
                self.add_extensions(database, names)

    def add_extensions(self, database: str, names: t.Sequence[str]) -> None:
        with self.session(database) as session:
            have = {row["extname"] for row in session.rows("SELECT extname FROM pg_extension")}
            for name in (name for name in names if name not in have):
                self.change(f"database {database}: extension {name}", session.rows, creation(name))

    def remove_user(self, session: Session, name: str, databases: t.Mapping[str, settings.Database]) -> None:
        session.rows(f"ALTER ROLE {quoted(name)} NOLOGIN")
        session.rows("SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = %s", [name])
        for database, found in databases.items():
            with self.session(database) as inside:
                inside.rows(f"REASSIGN OWNED BY {quoted(name)} TO {quoted(found.owner)}; DROP OWNED BY {quoted(name)}")
        session.rows(f"DROP ROLE {quoted(name)}")

    def forget_former_members(self, snapshot: gate.Snapshot) -> None:
        former = gate.voters_of(snapshot) - set(self.cluster.members)
        for each in self.cluster.call(self.primary, "etcd", "POST", "/v3/cluster/member/list", {})["members"] if former else ():
            if each.get("name") in former:
                self.change(f"etcd: {each['name']} removed", self.cluster.call, self.primary, "etcd", "POST", "/v3/cluster/member/remove", {"ID": each["ID"]})

    def follow_addresses(self) -> None:
        """etcd keeps the address with which a member has joined, and gives it to those that join later."""
        try:
            listed = self.cluster.call(self.primary, "etcd", "POST", "/v3/cluster/member/list", {})["members"]
        except ClusterError:
            # The gate reports an etcd that is down.
            return
        for each in listed:
            known = urllib.parse.urlsplit(each["peerURLs"][0])
            address = self.cluster.members.get(each.get("name"), [known.hostname])[0]
            if address != known.hostname:
                body = {"ID": each["ID"], "peerURLs": [f"https://{address}:{known.port}"]}
                update = (self.primary, "etcd", "POST", "/v3/cluster/member/update", body)
                self.change(f"etcd: {each['name']} at {address}", self.cluster.call, *update)

    def restart_pending(self, snapshot: gate.Snapshot) -> None:
        """The primary first, and only while every member is healthy."""
        pending = sorted((member for member in snapshot if member.patroni.pending), key=lambda member: not member.server.primary)
        for member in pending if is_whole(snapshot) else ():
            self.change(f"{member.name}: restarted for {', '.join(member.patroni.pending)}", self.restart, member.name)

    def restart(self, name: str) -> None:
        with poolers.paused(self.cluster, self.cluster.members if name == self.primary else (), 20):
            self.cluster.call(name, "patroni", "POST", "/restart", {}, STATEMENT_TIMEOUT)
        if not wait_until(lambda: is_whole(fetch.fetch(self.cluster)), ELECTION_TIMEOUT):
            raise ClusterError("the replicas are not in sync again")

    def collation_warnings(self) -> list[str]:
        with self.session() as session:
            databases = [row["name"] for row in session.rows(DATABASES)]
        found = []
        for database in databases:
            try:
                with self.session(database) as session:
                    changed = [outdated.Collation(**row) for row in session.rows(outdated.COLLATIONS)]
            except ClusterError as exc:
                found.append(f"The collations of the database {database} were not checked: {exc}.")
            else:
                found += outdated.collation_warnings(database, changed)
        return found


def is_whole(snapshot: gate.Snapshot) -> bool:
    return gate.primary_of(snapshot) is not None and len(gate.candidates(snapshot)) == len(snapshot) - 1


def is_forming(snapshot: gate.Snapshot) -> bool:
    """Whether a member still copies the data or starts. Synchronous replication would hold all writes until the first replica is there."""
    grows = len(snapshot) > 1 and not gate.candidates(snapshot) and not any(member.server.waits for member in snapshot)
    return grows or any(not member.patroni.error and member.patroni.state in gate.COMING for member in snapshot)


def settled(cluster: Cluster, election_timeout: float, sync_timeout: float) -> gate.Snapshot:
    """The cluster once it has a primary and its members have their data, or as it is after the timeouts."""
    snapshot: gate.Snapshot = []

    def has_primary() -> bool:
        nonlocal snapshot
        snapshot = fetch.fetch(cluster)
        return gate.primary_of(snapshot) is not None

    if wait_until(has_primary, election_timeout, 1) and is_forming(snapshot):
        wait_until(lambda: has_primary() and not is_forming(snapshot), sync_timeout, 2)
    return snapshot
