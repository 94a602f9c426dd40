# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the changes that replica_set.py and settings.py plan."""

from __future__ import annotations

import contextlib
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ansible_collections.novacorrente.platform.plugins.module_utils._base.steps import SettingsError, diff
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb import replica_set
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb import settings as core
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.connections import (
    COMMAND_TIMEOUT,
    Document,
    Servers,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb.server import (
    PRIMARY,
    SECONDARY,
    STARTUP,
    UNKNOWN,
    brief,
    state_name,
)

try:
    from bson.son import SON
    from pymongo.errors import ConfigurationError, ConnectionFailure, NotPrimaryError, OperationFailure, PyMongoError

    PYMONGO_ERROR: str | None = None
except ImportError:
    PYMONGO_ERROR = traceback.format_exc()

POLL = 0.5
# https://www.mongodb.com/docs/manual/reference/error-codes/
NAMESPACE_NOT_FOUND = 26
# A primary that is none any more, or is busy with another configuration: another look tells.
NOT_NOW = (10107, 13435, 11602, 189, 91, 109, 308)
# Seconds that a primary may wait for another to catch up, and that it is not elected again.
CATCH_UP = 30
STEPPED_DOWN = 120
MAJORITY = {"w": "majority", "wtimeout": int(COMMAND_TIMEOUT * 1000)}


class LateError(SettingsError):
    """Members are not there yet, as they may still copy their data. That is no fault of a release."""


class MongodbSettings:
    """Reads the set, compares, and changes the difference."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.params: Document = module.params
        self.members = [
            replica_set.Member(
                item["host"], item["priority"], item["votes"], item["hidden"], item["delay"], {key: str(value) for key, value in item["tags"].items()}
            )
            for item in self.params["members"]
        ]
        self.passwords = {(user["database"], user["name"]): user["password"] for user in self.params["users"]}
        try:
            with open(self.params["key_file"], encoding="utf-8") as stream:
                keys = core.key_file_keys(stream.read())
        except OSError as exc:
            raise SettingsError(f"key_file: cannot be read: {exc.strerror}.") from exc
        self.servers = Servers(self.params["ca_file"], keys)
        self.done: list[core.Step] = []

    def run(self) -> Document:
        replica_set.check_wanted(self.members)
        self.check_users()
        try:
            primary, nodes, compatibility = self.settle()
        finally:
            self.servers.close()
        states = nodes[primary].states if primary in nodes else {}
        return {
            "changed": bool(self.done),
            "primary": primary,
            "members": {host: state_name(state) for host, state in states.items()},
            "actions": [str(step) for step in self.done],
            **({"feature_compatibility": compatibility["version"]} if compatibility else {}),
            "diff": diff(self.done),
        }

    def settle(self) -> tuple[str, dict[str, replica_set.Node], Document]:
        """Settle the set, then what it holds: the primary, what all members say, and the feature compatibility where that was asked for."""
        for attempts_left in reversed(range(5)):
            try:
                primary = self.configure_set()
                nodes = self.poll()
                wanted = self.wanted_content(nodes, primary)
                changes = core.content_steps(wanted, self.seen_content(wanted, primary) if primary else core.Content())
                compatibility: Document = {}
                if self.params["feature_compatibility"] and primary:
                    compatibility = self.seen_compatibility(primary)
                    changes += core.compatibility_steps(self.params["feature_compatibility"], self.versions(), compatibility)
                for step in changes:
                    if not self.module.check_mode:
                        self.change(step, wanted, primary)
                    self.done.append(step)
                return primary, nodes, compatibility
            except NotPrimaryError:
                # An election meanwhile, as a busy set has right after its first start. What was done is seen, and the rest is planned again.
                if not attempts_left:
                    raise
                time.sleep(1)
        raise AssertionError("the last attempt returns or raises")

    def check_users(self) -> None:
        for user in self.params["users"]:
            if user["state"] == "present" and not user["password"]:
                raise SettingsError(f"users: {user['name']!r} is to be present and has no password.")

    # The set

    def poll(self) -> dict[str, replica_set.Node]:
        """Every wanted member, and every member of the sets that these know of."""
        nodes = self.servers.ask_all(member.host for member in self.members)
        others = {host for node in nodes.values() if node.config for host in replica_set.members_of(node.config)} - set(nodes)
        nodes.update(self.servers.ask_all(sorted(others)))
        return nodes

    def configure_set(self) -> str:
        """Make the set what is wanted, one step at a time. Returns the primary; empty in check mode where there is no set yet.

        Each step is planned from what the servers say then: an election in between changes who is to step down, and a run that was killed is continued.
        """
        changed = False
        while True:
            nodes = self.poll()
            first_host = self.members[0].host
            if len(self.members) == 1 and not self.module.check_mode and self.servers.readdress(nodes[first_host]):
                self.done.append(core.Step(core.CHANGE_MEMBER, first_host, "another address", first_host))
                nodes = self.wait_for_primary()
            config = replica_set.the_set(self.params["set_name"], (member.host for member in self.members), nodes)
            if config is None:
                first = replica_set.first_config(self.params["set_name"], self.members, self.params["settings"])
                step = core.Step(core.INITIATE, self.params["set_name"], "absent", ", ".join(member.host for member in self.members), config=first)
                self.done.append(step)
                if self.module.check_mode:
                    return ""
                candidate = max(self.members, key=lambda member: member.priority).host
                self.servers.command(candidate, {"replSetInitiate": first})
                changed = True
                self.wait_for_primary()
                continue
            primary = replica_set.primary_of(nodes.values())
            if primary is None:
                nodes = self.wait_for_primary()
                continue
            steps = replica_set.set_steps(self.members, self.params["settings"], primary.config or config, nodes, primary)
            if self.module.check_mode:
                self.done += steps
                return primary.host
            if not steps:
                if changed:
                    self.wait_for_members()
                return primary.host
            if steps[0].awaits and primary.states.get(steps[0].awaits) != SECONDARY:
                self.wait_for_member(steps[0].awaits)
                continue
            if self.change_set(steps[0], primary.host):
                self.done.append(steps[0])
                changed = True

    def change_set(self, step: core.Step, primary: str) -> bool:
        """Make one step; whether it was made. A primary that is none any more is not an error: the next look finds the new one."""
        if step.action == core.STEP_DOWN:
            # A connection that is lost says nothing; the next look does.
            with contextlib.suppress(ConnectionFailure):
                self.servers.command(primary, {"replSetStepDown": STEPPED_DOWN, "secondaryCatchUpPeriodSecs": CATCH_UP})
            self.wait_for_primary(other_than=primary)
            return True
        try:
            self.wait_for_commitment(primary)
            self.servers.command(primary, {"replSetReconfig": step.config, "maxTimeMS": int(COMMAND_TIMEOUT * 1000)})
            self.wait_for_commitment(primary)
        except OperationFailure as exc:
            if exc.code in NOT_NOW:
                time.sleep(POLL)
                return False
            raise
        return True

    def wait_for_commitment(self, primary: str) -> None:
        """Until the configuration at hand is that of a majority: the next one must not overtake it."""

        def committed() -> str:
            answer = self.servers.command(primary, {"replSetGetConfig": 1, "commitmentStatus": True})
            return "" if answer["commitmentStatus"] else "the configuration is not committed by a majority of the members"

        self.wait(committed, self.params["wait_timeout"])

    def wait_for_primary(self, other_than: str = "") -> dict[str, replica_set.Node]:
        nodes: dict[str, replica_set.Node] = {}

        def there() -> str:
            nodes.update(self.poll())
            found = replica_set.primary_of(node for node in nodes.values() if node.host != other_than)
            said = (f"{node.host} {node.problem or state_name(node.states.get(node.host, STARTUP))}" for node in nodes.values())
            return "" if found else "the set has no primary: " + "; ".join(said)

        self.wait(there, self.params["wait_timeout"])
        return nodes

    def wait_for_member(self, host: str) -> None:
        self.wait_for_states([host], (SECONDARY,))

    def wait_for_members(self) -> None:
        self.wait_for_states([member.host for member in self.members], (PRIMARY, SECONDARY))

    def wait_for_states(self, hosts: t.Sequence[str], accepted: t.Sequence[int]) -> None:
        def reached() -> str:
            primary = replica_set.primary_of(self.poll().values())
            if primary is None:
                return "the set has no primary"
            late = [f"{host} is {state_name(primary.states.get(host, UNKNOWN))}" for host in hosts if primary.states.get(host) not in accepted]
            return ", ".join(late)

        self.wait(reached, self.params["sync_timeout"], LateError)

    def wait(self, problem: t.Callable[[], str], seconds: float, error: type[SettingsError] = SettingsError) -> None:
        """Until ``problem`` says nothing. Raises the error with its last words."""
        deadline = time.monotonic() + seconds
        pause = POLL
        while True:
            said = problem()
            if not said:
                return
            if time.monotonic() >= deadline:
                made = f" Made until here: {'; '.join(map(str, self.done))}. Another run goes on." if self.done else ""
                raise error(f"After {seconds:g} s {said}.{made}")
            time.sleep(pause)
            pause = min(pause * 1.5, 5.0)

    # Roles, users, indexes, profilers

    def wanted_content(self, nodes: t.Mapping[str, replica_set.Node], primary: str) -> core.Content:
        def pairs(roles: t.Sequence[Document]) -> frozenset[core.Name]:
            return frozenset((role["db"], role["role"]) for role in roles)

        def present(item: Document) -> bool:
            return bool(item["state"] == "present")

        tracked = self.params["tracked"]
        users: dict[core.Name, core.User | None] = {}
        if primary and tracked is not None:
            marked = {"usersInfo": {"forAllDBs": True}, "filter": {f"customData.{core.TRACKED}": True}}
            users = {(one["db"], one["user"]): None for one in self.servers.command(primary, marked)["users"]}
        for item in self.params["users"]:
            user = core.User(pairs(item["roles"]), True, item["name"] in (tracked or ()))
            users[item["database"], item["name"]] = user if present(item) else None
        return core.Content(
            roles={
                (item["database"], item["name"]): core.Role(core.normal_privileges(item["privileges"]), pairs(item["roles"])) if present(item) else None
                for item in self.params["roles"]
            },
            users=users,
            indexes={
                (f"{item['database']}.{item['collection']}", item["name"]): core.index_of(index_document(item)) if present(item) else None
                for item in self.params["indexes"]
            },
            # Each member has its own. One that is away gets it by the next run.
            profilers={
                (member.host, item["database"]): item["level"] for member in self.members if not nodes[member.host].problem for item in self.params["profilers"]
            },
            oplogs={
                item["host"]: item["oplog_mb"]
                for item in self.params["members"]
                if item["oplog_mb"] and nodes[item["host"]].states.get(item["host"]) in (PRIMARY, SECONDARY)
            },
        )

    def seen_content(self, wanted: core.Content, primary: str) -> core.Content:
        return core.Content(
            roles={key: role for key, role in ((key, self.seen_role(key, primary)) for key in wanted.roles) if role},
            users={key: user for key, user in ((key, self.seen_user(key, primary)) for key in wanted.users) if user},
            indexes={(collection, name): index for collection in {key[0] for key in wanted.indexes} for name, index in self.seen_indexes(collection, primary)},
            profilers={key: int(self.servers.command(key[0], {"profile": -1}, key[1])["was"]) for key in wanted.profilers},
            oplogs={host: int(self.servers.command(host, {"collStats": "oplog.rs"}, "local")["maxSize"]) >> 20 for host in wanted.oplogs},
        )

    def seen_role(self, key: core.Name, primary: str) -> core.Role | None:
        found = self.servers.command(primary, {"rolesInfo": {"role": key[1], "db": key[0]}, "showPrivileges": True})["roles"]
        if not found:
            return None
        return core.Role(core.normal_privileges(found[0]["privileges"]), frozenset((role["db"], role["role"]) for role in found[0]["roles"]))

    def seen_user(self, key: core.Name, primary: str) -> core.User | None:
        found = self.servers.command(primary, {"usersInfo": {"user": key[1], "db": key[0]}})["users"]
        if not found:
            return None
        password = self.passwords.get(key) or ""
        valid = bool(password) and self.servers.opens(primary, key[1], password, key[0])
        tracked = core.TRACKED in found[0].get("customData", {})
        return core.User(frozenset((role["db"], role["role"]) for role in found[0]["roles"]), valid, tracked)

    def seen_indexes(self, collection: str, primary: str) -> list[tuple[str, core.Index]]:
        database, _dot, name = collection.partition(".")
        try:
            answer = self.servers.command(primary, {"listIndexes": name, "cursor": {"batchSize": 1000}}, database)
        except OperationFailure as exc:
            if exc.code == NAMESPACE_NOT_FOUND:
                return []
            raise
        return [(item["name"], core.index_of(item)) for item in answer["cursor"]["firstBatch"]]

    def seen_compatibility(self, primary: str) -> Document:
        return dict(self.servers.command(primary, {"getParameter": 1, "featureCompatibilityVersion": 1})["featureCompatibilityVersion"])

    def versions(self) -> dict[str, str]:
        return {member.host: str(self.servers.command(member.host, {"buildInfo": 1})["version"]) for member in self.members}

    def change(self, step: core.Step, wanted: core.Content, primary: str) -> None:
        """Make one change; the step's name says of what."""
        what, _at, where = step.name.rpartition("@")
        index, on = step.name.rpartition(" ")[2], step.name.partition(" ")[0]
        database, _dot, collection = on.partition(".")
        if step.action == core.SET_ROLE:
            role = next(item for item in self.params["roles"] if (item["name"], item["database"]) == (what, where))
            verb = "createRole" if step.before == "absent" else "updateRole"
            self.write(primary, {verb: what, "privileges": role["privileges"], "roles": role["roles"]}, where)
        elif step.action == core.REMOVE_ROLE:
            self.write(primary, {"dropRole": what}, where)
        elif step.action in (core.CREATE_USER, core.SET_PASSWORD, core.SET_USER_ROLES):
            user = wanted.users[where, what]
            fields: Document = {"createUser" if step.action == core.CREATE_USER else "updateUser": what}
            if step.action != core.SET_USER_ROLES:
                fields.update(pwd=self.passwords[where, what], mechanisms=["SCRAM-SHA-256"])
            if step.action != core.SET_PASSWORD and user:
                fields["roles"] = [{"role": role, "db": db} for db, role in sorted(user.roles)]
            if step.action == core.CREATE_USER and user and user.tracked:
                fields["customData"] = {core.TRACKED: True}
            self.write(primary, fields, where)
        elif step.action == core.TRACK_USER:
            (found,) = self.servers.command(primary, {"usersInfo": {"user": what, "db": where}})["users"]
            data = {**found.get("customData", {}), core.TRACKED: True}
            self.write(primary, {"updateUser": what, "customData": data}, where)
        elif step.action == core.REMOVE_USER:
            self.write(primary, {"dropUser": what}, where)
        elif step.action == core.CREATE_INDEX:
            item = next(item for item in self.params["indexes"] if (f"{item['database']}.{item['collection']}", item["name"]) == (on, index))
            # A majority has to have built it, and not all: the build would wait for a member that is down.
            # It returns when the index is built, which takes long on much data.
            command = {"createIndexes": collection, "indexes": [index_document(item)], "commitQuorum": "majority"}
            self.write(primary, command, database, self.params["sync_timeout"])
        elif step.action == core.REMOVE_INDEX:
            self.write(primary, {"dropIndexes": collection, "index": index}, database)
        elif step.action == core.SET_PROFILER:
            self.servers.command(index, {"profile": wanted.profilers[index, on]}, on)
        elif step.action == core.GROW_OPLOG:
            self.servers.command(step.name, {"replSetResizeOplog": 1, "size": float(step.after.split()[0])})
        elif step.action == core.SET_COMPATIBILITY:
            # Servers before 7.0 do not know that word.
            confirm = {"confirm": True} if int(step.after.partition(".")[0]) >= 7 else {}
            self.write(primary, {"setFeatureCompatibilityVersion": step.after, **confirm}, "admin", self.params["sync_timeout"])
        else:
            raise AssertionError(f"unknown step {step.action}")

    def write(self, primary: str, command: Document, database: str, wait_timeout: float = COMMAND_TIMEOUT) -> None:
        answer = self.servers.command(primary, {**command, "writeConcern": MAJORITY}, database, wait_timeout)
        # Of a command PyMongo does not raise this. What no majority has, the next primary may roll back.
        error = answer.get("writeConcernError")
        if error and error["code"] in NOT_NOW:
            raise NotPrimaryError(error["errmsg"])
        if error:
            raise LateError(f"No majority of the members has confirmed {next(iter(command))}: {error['errmsg']}. Run again when they have caught up.")


def index_document(item: Document) -> Document:
    """An index as createIndexes takes it."""
    document: Document = {"name": item["name"], "key": SON([(field, direction) for entry in item["keys"] for field, direction in entry.items()])}
    document.update({name: True for name in ("unique", "sparse") if item[name]})
    if item["expire_after_seconds"] is not None:
        document["expireAfterSeconds"] = item["expire_after_seconds"]
    return document


def configure(module: AnsibleModule) -> t.NoReturn:
    if PYMONGO_ERROR:
        module.fail_json(msg=missing_required_lib("pymongo"), exception=PYMONGO_ERROR)
    try:
        result = MongodbSettings(module).run()
    except LateError as exc:
        module.fail_json(msg=str(exc), verdict="unknown")
    except (SettingsError, core.Refusal) as exc:
        module.fail_json(msg=str(exc))
    except OperationFailure as exc:
        module.fail_json(msg=f"MongoDB refused a command (code {exc.code}): {exc}")
    except (ConfigurationError, PyMongoError, OSError) as exc:
        module.fail_json(msg=f"MongoDB did not answer as expected: {brief(exc)}")
    module.exit_json(**result)
