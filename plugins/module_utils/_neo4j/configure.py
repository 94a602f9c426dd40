# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the changes that settings.py plans."""

from __future__ import annotations

import dataclasses
import secrets
import ssl
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.module_utils._base.steps import SettingsError, diff
from ansible_collections.novacorrente.platform.plugins.module_utils._neo4j.settings import (
    MARK,
    SET_PASSWORD,
    SET_USER,
    SYSTEM,
    UNIQUE,
    Schema,
    Seen,
    Step,
    User,
    Wanted,
    WantedUser,
    invalid_names,
    steps,
    with_marks,
)

try:
    import neo4j
    from neo4j.exceptions import AuthError, DriverError, Neo4jError, ServiceUnavailable

    NEO4J_ERROR: str | None = None
except ImportError:
    NEO4J_ERROR = traceback.format_exc()

CONNECT_TIMEOUT = 10.0  # seconds, TLS included; a busy server takes a while
RETRY_TIME = 15.0  # seconds in which the driver finds another server, or a new leader
POLL = 1.0
RATE_LIMIT = "Neo.ClientError.Security.AuthenticationRateLimit"
# The password is right, and must be changed before anything else is done.
EXPIRED = "Neo.ClientError.Security.CredentialsExpired"
COMPONENTS = "CALL dbms.components() YIELD name, edition WHERE name = 'Neo4j Kernel' RETURN edition"
CONSTRAINTS = "SHOW CONSTRAINTS YIELD name, type, entityType, labelsOrTypes, properties"
INDEXES = "SHOW INDEXES YIELD name, type, entityType, labelsOrTypes, properties, owningConstraint"


def driver_of(scheme: str, addresses: t.Sequence[str], login: tuple[str, str], context: ssl.SSLContext) -> neo4j.Driver:
    """Returns a driver that reaches the servers through the tunnel."""

    def resolve(_address: neo4j.Address) -> list[neo4j.Address]:
        places = [neo4j.Address.parse(address, default_port=7687) for address in addresses]
        return [neo4j.Address(tunnel.target(each.host, each.port, checks=len(places) == 1)) for each in places]

    return neo4j.GraphDatabase.driver(
        f"{scheme}://{addresses[0]}",
        auth=login,
        ssl_context=context,
        connection_timeout=CONNECT_TIMEOUT,
        connection_acquisition_timeout=RETRY_TIME,
        max_transaction_retry_time=RETRY_TIME,
        max_connection_pool_size=4,
        notifications_min_severity="OFF",
        telemetry_disabled=True,
        resolver=resolve,
    )


class Neo4jSettings:
    """Reads the members' settings, compares, and changes the difference."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.params: dict[str, t.Any] = module.params
        self.enterprise = self.params["edition"] == "enterprise"
        self.passwords: dict[str, str] = {user["name"]: user["password"] or "" for user in self.params["users"]}
        self.passwords[self.params["username"]] = self.params["password"]
        self.wanted = self.read_wanted()
        try:
            self.context = ssl.create_default_context(cadata=self.params["ca_certificate"] or None)
        except ssl.SSLError as exc:
            raise SettingsError(f"ca_certificate: not a certificate in PEM form: {exc}") from exc

    def read_wanted(self) -> Wanted:
        """What the parameters want. Raises SettingsError where they cannot be meant so."""
        for user in self.params["users"]:
            if user["state"] == "present" and len(user["password"] or "") < 8:
                raise SettingsError(f"users: {user['name']!r} is to be present and needs a password of 8 characters or more.")
            if user["roles"] and not self.enterprise:
                raise SettingsError(f"users: {user['name']!r} has roles, which the Community edition does not know.")
            if user["name"] == self.params["username"]:
                raise SettingsError(f"users: {user['name']!r} is the administrator, whose password is the parameter password.")
        for what in ("constraints", "indexes"):
            for item in self.params[what]:
                if item["state"] == "present" and not (item["label"] and item["properties"]):
                    raise SettingsError(f"{what}: {item['name']!r} is to be present and needs label and properties.")
        wanted = Wanted(
            users=[WantedUser(item["name"], frozenset(item["roles"]), item["state"] == "present") for item in self.params["users"]],
            constraints={item["name"]: schema_of(item, UNIQUE) for item in self.params["constraints"]},
            indexes={item["name"]: schema_of(item, item["type"].upper()) for item in self.params["indexes"]},
        )
        bad = invalid_names(wanted)
        if bad:
            raise SettingsError(f"Accepted are letters, digits and _, not: {'; '.join(bad)}.")
        return wanted

    def run(self) -> dict[str, t.Any]:
        members = [",".join(self.params["members"])] if self.enterprise else self.params["members"]
        plans = {}
        # All are read before any is changed: what cannot be done at all is not done by half.
        for member in members:
            plans[member] = self.plan(member)
        if not self.module.check_mode:
            for member, (password, changes) in plans.items():
                with self.driver(member, self.params["username"], password) as driver:
                    for step in changes:
                        self.apply(driver, step)
        changes_of = {member: changes for member, (_password, changes) in plans.items()}
        return {
            "changed": any(changes_of.values()),
            "actions": {member: [str(step) for step in changes] for member, changes in changes_of.items()},
            "diff": [entry for member, changes in changes_of.items() for entry in diff(changes, member)],
        }

    def driver(self, member: str, username: str, password: str) -> neo4j.Driver:
        """A driver of a Community member, or of the cluster. TLS is always verified, names included."""
        return driver_of("neo4j" if self.enterprise else "bolt", member.split(","), (username, password), self.context)

    def opens(self, member: str, username: str, password: str) -> bool:
        """Whether the member lets the user in. Waits for one that does not answer yet, and while logins of others keep it locked."""
        deadline = time.monotonic() + self.params["wait_timeout"]
        while True:
            try:
                with self.driver(member, username, password) as driver:
                    driver.verify_connectivity()
                return True
            except AuthError:
                return False
            except (DriverError, Neo4jError, OSError) as exc:
                if isinstance(exc, Neo4jError) and exc.code == EXPIRED:
                    return True
                locked = isinstance(exc, Neo4jError) and exc.code == RATE_LIMIT
                if not (locked or isinstance(exc, (ServiceUnavailable, OSError)) or (isinstance(exc, Neo4jError) and exc.is_retryable())):
                    raise
                if time.monotonic() >= deadline:
                    what = f"has locked the user {username}, as somebody keeps trying a wrong password" if locked else f"does not answer: {exc}"
                    raise SettingsError(f"{member} {what} (waited {self.params['wait_timeout']} s).") from exc
            time.sleep(POLL)

    # Reading

    def plan(self, member: str) -> tuple[str, list[Step]]:
        """The password by which the administrator gets in now, and what is to be done."""
        username, password, previous = self.params["username"], self.params["password"], self.params["previous_password"]
        first = []
        if not self.opens(member, username, password):
            if not previous or not self.opens(member, username, previous):
                hint = "and neither previous_password" if previous else "and there is no previous_password"
                raise SettingsError(f"{member} does not accept the password of {username}, {hint}.")
            first = [Step(SET_USER, username, "the previous password", "the given password", SET_PASSWORD, system=True)]
            password = previous
        with self.driver(member, username, password) as driver:
            edition = self.ask(driver, COMPONENTS, self.params["database"])[0]["edition"]
            if edition != self.params["edition"]:
                raise SettingsError(f"{member} runs the {edition} edition, wanted is {self.params['edition']}. The image and the edition do not fit.")
            wanted, tracked = self.wanted, self.params["tracked"]
            rows = self.ask(driver, "SHOW USERS", SYSTEM) if wanted.users or tracked is not None else []
            if tracked is not None:
                users = with_marks(wanted.users, tracked, [row["user"] for row in rows])
                wanted = dataclasses.replace(wanted, users=users)
            changes = steps(wanted, self.seen(member, driver, wanted.users, rows), self.enterprise)
        # The administrator's own password comes last: the steps before it run on the login that is known to work.
        return password, changes + first

    def seen(self, member: str, driver: neo4j.Driver, named: t.Sequence[WantedUser], rows: list[neo4j.Record]) -> Seen:
        wanted = {user.name: user for user in named}
        users = {}
        for row in rows:
            user = wanted.get(row["user"])
            if user is not None:
                # A suspended user (Enterprise) is left so: somebody has locked it out, and its password cannot be tested.
                untested = not user.present or bool(row["suspended"]) or user.name.startswith(MARK)
                valid = untested or self.opens(member, user.name, self.passwords[user.name])
                users[user.name] = User(valid, None if row["roles"] is None else frozenset(row["roles"]), bool(row["passwordChangeRequired"]))
        database = self.params["database"]
        constraints = {row["name"]: schema_seen(row) for row in self.ask(driver, CONSTRAINTS, database)}
        # An index that belongs to a constraint goes with it.
        indexes = {row["name"]: schema_seen(row) for row in self.ask(driver, INDEXES, database) if not row["owningConstraint"]}
        return Seen(users, constraints, indexes)

    @staticmethod
    def ask(driver: neo4j.Driver, statement: str, database: str, **parameters: str) -> list[neo4j.Record]:
        return driver.execute_query(statement, parameters, database_=database).records

    # Changing

    def apply(self, driver: neo4j.Driver, step: Step) -> None:
        parameters = {}
        if step.system:
            parameters["name"] = step.name
            if step.action == SET_USER:
                is_mark = step.name.startswith(MARK)
                parameters["password"] = secrets.token_urlsafe(32) if is_mark else self.passwords[step.name]
        self.ask(driver, step.statement, SYSTEM if step.system else self.params["database"], **parameters)


def schema_of(item: dict[str, t.Any], kind: str) -> Schema | None:
    return Schema(kind, item["label"], tuple(item["properties"])) if item["state"] == "present" else None


def schema_seen(row: t.Any) -> Schema:
    """A constraint or index that is there. One that this module cannot make, as of relationships, is told from all that it can by its kind."""
    named = str(row["type"]).replace("NODE_PROPERTY_", "")  # as Cypher 25 has it
    kind = named if row["entityType"] == "NODE" else f"{named} {row['entityType']}"
    return Schema(kind, ":".join(row["labelsOrTypes"] or ()), tuple(row["properties"] or ()))


def configure(module: AnsibleModule) -> t.NoReturn:
    reporting(module, lambda: Neo4jSettings(module).run())


def reporting(module: AnsibleModule, work: t.Callable[[], dict[str, t.Any]]) -> t.NoReturn:
    """Ends the module with the result of the ``work``, or with the driver's error."""
    if NEO4J_ERROR:
        module.fail_json(msg=missing_required_lib("neo4j"), exception=NEO4J_ERROR)
    try:
        result = work()
    except SettingsError as exc:
        module.fail_json(msg=str(exc))
    except Neo4jError as exc:
        module.fail_json(msg=f"Neo4j refused the request ({exc.code}): {exc.message}")
    except (DriverError, OSError) as exc:
        module.fail_json(msg=f"Neo4j did not answer as expected: {exc}")
    module.exit_json(**result)
