#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: postgresql_settings
short_description: Configure a PostgreSQL cluster, its users, databases and extensions
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds the primary, compares what it has with what is wanted, and changes what differs.
  - A database belongs to the role C(owner_<database>), which has no login. Its users act as that role, and no other user may connect.
  - No database and no extension is ever dropped. Users that O(users) does not list are left alone.
extends_documentation_fragment:
  - novacorrente.platform.postgresql
attributes:
  check_mode:
    support: full
    description: Lists the changes.
  diff_mode:
    support: none
    description: RV(changes) says what differs.
  idempotent:
    support: full
    description: Passwords are compared with their stored verifiers.
  platform:
    support: full
    platforms: posix
    description: The platforms the module runs on.
options:
  config:
    description: Patroni's configuration in etcd. It replaces what is there, except a pause.
    type: dict
    required: true
  users:
    description: The users.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the user.
        type: str
        required: true
      password:
        description: Its password. Only a SCRAM verifier reaches the server.
        type: str
      kind:
        description:
          - V(owner) owns O(users[].database). V(backup) does too, and may read the write-ahead log.
          - V(pooler) may read the verifiers of other users, V(monitor) the statistics, and V(superuser) everything.
        type: str
        choices: [owner, superuser, pooler, monitor, backup]
        default: owner
      database:
        description: Its database, which is created.
        type: str
      extensions:
        description: Extensions to create in that database.
        type: list
        elements: str
        default: []
      state:
        description: V(absent) removes the user. What it owns goes to the owner of the database.
        type: str
        choices: [present, absent]
        default: present
  complete:
    description:
      - Whether all members run their new release. Then etcd forgets hosts that have left, and servers restart where a parameter still needs it.
      - A lower C(max_connections) needs that, since a replica cannot go below its primary. Queries are held while the primary restarts.
      - The module then also warns of an old Patroni, and of indexes whose collation has changed its version.
    type: bool
    default: false
  required:
    description: Whether a cluster without a primary fails the task. Otherwise nothing is changed then.
    type: bool
    default: true
  sync_timeout:
    description: Seconds to wait for new members to copy the data.
    type: int
    default: 3600
"""

EXAMPLES = r"""
- name: Create a database with its owner
  novacorrente.platform.postgresql_settings:
    cluster:
      members: "{{ groups['postgresql'] | novacorrente.platform.members(hostvars, 5432) }}"
      login: "{{ lookup('ansible.builtin.file', '/srv/platform/postgresql/current/secrets/login.json') | from_json }}"
      tls_directory: /srv/platform/postgresql/live/tls
    config: "{{ patroni_config }}"
    users:
      - {name: reports, password: "{{ vault_reports_password }}", database: reports, extensions: [pg_trgm]}
"""

RETURN = r"""
changes:
  description: What was changed, or would be.
  returned: always
  type: list
  elements: str
  sample: ["database reports: created"]
"""

import contextlib
import time
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql import accounts, fetch, gate, outdated, poolers
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.accounts import quoted
from ansible_collections.novacorrente.platform.plugins.module_utils._postgresql.cluster import (
    OPTION,
    Cluster,
    ClusterError,
    Json,
    Session,
    cluster_of,
    wait_until,
)

ELECTION_TIMEOUT = 120.0
STATEMENT_TIMEOUT = 120.0
ROLES = """
SELECT rolname AS name, rolcanlogin AS login, rolsuper AS superuser, rolreplication AS replication, coalesce(rolpassword, '') AS verifier,
       ARRAY(SELECT pg_get_userbyid(roleid)::text FROM pg_auth_members WHERE member = r.oid) AS groups,
       coalesce((SELECT substr(setting, 6) FROM pg_db_role_setting, unnest(setconfig) AS setting
                 WHERE setrole = r.oid AND setdatabase = 0 AND starts_with(setting, 'role=')), '') AS acts_as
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

    def set_users(self, users: t.Sequence[Json]) -> None:
        with self.session() as session:
            roles = {row.pop("name"): accounts.Role(**row) for row in session.rows(ROLES)}
            databases = {row.pop("name"): accounts.Database(**row) for row in session.rows(DATABASES)}
            extensions = accounts.extensions_of(users)
            available = {row["name"] for row in session.rows("SELECT name FROM pg_available_extensions")}
            unknown = sorted({name for names in extensions.values() for name in names} - available)
            if unknown:
                raise ClusterError(f"the image has no extension {', '.join(unknown)}; accepted are {', '.join(sorted(available))}")
            for change in accounts.changes(users, roles, databases, session.verifier):
                self.change(change.text, session.rows, change.statement)
            if any(user["kind"] == accounts.POOLER for user in users) and not session.value(HAS_LOGIN_FUNCTION, [accounts.LOGIN_BODY]):
                self.change("the poolers' login function", session.rows, accounts.LOGIN_FUNCTION)
            for user in users:
                if user["kind"] == accounts.BACKUP and user["state"] == "present" and not session.value(accounts.HAS_BACKUP_FUNCTIONS, [accounts.SPACE_BODY]):
                    self.change("the functions of the backups", session.rows, accounts.backup_functions(user))
            for name in (user["name"] for user in users if user["state"] == "absent" and user["name"] in roles):
                self.change(f"user {name}: removed", self.remove_user, session, name, databases)
        for database, names in extensions.items():
            if self.check_mode and database not in databases:
                self.changes += [f"database {database}: extension {name}" for name in names]
            elif names:
                self.add_extensions(database, names)

    def add_extensions(self, database: str, names: t.Sequence[str]) -> None:
        with self.session(database) as session:
            have = {row["extname"] for row in session.rows("SELECT extname FROM pg_extension")}
            # The first schema is where an extension goes, unless it names its own. pg_catalog is still searched before it.
            session.rows("SET search_path = public")
            for name in (name for name in names if name not in have):
                self.change(f"database {database}: extension {name}", session.rows, f"CREATE EXTENSION IF NOT EXISTS {quoted(name)} CASCADE")

    def remove_user(self, session: Session, name: str, databases: t.Mapping[str, accounts.Database]) -> None:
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


def main() -> None:
    user = {
        "name": {"type": "str", "required": True},
        "password": {"type": "str", "no_log": True},
        "kind": {"type": "str", "choices": list(accounts.KINDS), "default": accounts.OWNER},
        "database": {"type": "str"},
        "extensions": {"type": "list", "elements": "str", "default": []},
        "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    }
    module = AnsibleModule(
        argument_spec={
            "cluster": OPTION,
            "config": {"type": "dict", "required": True},
            "users": {"type": "list", "elements": "dict", "default": [], "options": user},
            "complete": {"type": "bool", "default": False},
            "required": {"type": "bool", "default": True},
            "sync_timeout": {"type": "int", "default": 3600},
        },
        supports_check_mode=True,
    )
    params = module.params
    problems = list(dict.fromkeys(accounts.problems(params["users"])))
    if problems:
        module.fail_json(msg=" ".join(problems), changes=[])
    cluster, waits = cluster_of(module), not module.check_mode
    snapshot = settled(cluster, ELECTION_TIMEOUT if waits and params["required"] else 0, params["sync_timeout"] if waits else 0)
    primary = gate.primary_of(snapshot)
    if primary is None:
        states = "; ".join(f"{member.name}: {member.server.error or 'answers'}" for member in snapshot)
        text = f"The cluster has no primary that holds the leader lock ({states})."
        if params["required"]:
            module.fail_json(msg=text, changes=[])
        module.exit_json(msg=text, changed=False, changes=[])
    settings = Settings(cluster, primary.name, module.check_mode)
    try:
        settings.set_users(params["users"])
        if settings.configure(params["config"]) and waits:
            # Each Patroni reads it in its next cycle.
            time.sleep(3 * params["config"].get("loop_wait", 10))
            snapshot = fetch.fetch(cluster)
        if params["complete"]:
            versions = {member.name: member.patroni.version for member in snapshot}
            for warning in outdated.patroni_warnings(versions) + settings.collation_warnings():
                module.warn(warning)
            settings.forget_former_members(snapshot)
            settings.restart_pending(snapshot)
    except ClusterError as exc:
        module.fail_json(msg=f"PostgreSQL on {primary.name}: {exc}.", changed=bool(settings.changes), changes=settings.changes)
    module.exit_json(changed=bool(settings.changes), changes=settings.changes)


if __name__ == "__main__":
    main()
