# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""MongoDB's roles, users and indexes: what is wanted against what is there. Pure, without any I/O.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

from .._base import steps as _steps

INITIATE = "initiate"
ADD_MEMBER = "add_member"
GRANT_VOTE = "grant_vote"
CHANGE_MEMBER = "change_member"
REMOVE_MEMBER = "remove_member"
STEP_DOWN = "step_down"
CHANGE_SETTINGS = "change_settings"
SET_ROLE = "set_role"
REMOVE_ROLE = "remove_role"
CREATE_USER = "create_user"
SET_PASSWORD = "set_password"
SET_USER_ROLES = "set_user_roles"
REMOVE_USER = "remove_user"
TRACK_USER = "track_user"
CREATE_INDEX = "create_index"
REMOVE_INDEX = "remove_index"
SET_PROFILER = "set_profiler"
GROW_OPLOG = "grow_oplog"
SET_COMPATIBILITY = "set_feature_compatibility"

# The key in the customData of a user that is removed when it is no longer listed.
TRACKED = "listed_in_mongodb_users"
# MB. https://www.mongodb.com/docs/manual/reference/command/replSetResizeOplog/
MIN_OPLOG = 990
# What an index is compared by. https://www.mongodb.com/docs/manual/reference/command/createIndexes/
INDEX_OPTIONS = ("unique", "sparse", "expireAfterSeconds", "partialFilterExpression")

Document = t.Mapping[str, t.Any]


class Refusal(Exception):
    """A change that would not be safe, or cannot be made; the text is for the user."""


@dataclasses.dataclass(frozen=True)
class Step(_steps.Step):
    """A change. ``config`` is the configuration that it installs, ``awaits`` the member that must have caught up before it."""

    config: Document | None = dataclasses.field(default=None, compare=False)
    awaits: str = dataclasses.field(default="", compare=False)


Name = t.Tuple[str, str]  # database, name


@dataclasses.dataclass(frozen=True)
class Role:
    """A custom role: privileges in one spelling (normal_privileges), and the roles that it inherits as (database, name)."""

    privileges: str
    roles: frozenset[Name] = frozenset()

    def __str__(self) -> str:
        return f"privileges {self.privileges}, roles {names(self.roles)}"


@dataclasses.dataclass(frozen=True)
class User:
    """A user as it is there. ``password_valid`` says whether the wanted password opens the door."""

    roles: frozenset[Name]
    password_valid: bool = False
    tracked: bool = False


@dataclasses.dataclass(frozen=True)
class Index:
    """An index; ``options`` holds those of INDEX_OPTIONS that are set."""

    keys: tuple[tuple[str, t.Any], ...]
    options: tuple[tuple[str, str], ...] = ()

    def __str__(self) -> str:
        words = [f"{field}: {direction}" for field, direction in self.keys]
        return "{" + ", ".join(words) + "}" + "".join(f" {key}={value}" for key, value in self.options)


@dataclasses.dataclass(frozen=True)
class Content:
    """What belongs to the set as a whole, by (database, name) or (database.collection, index name); what is None must not exist.

    ``profilers`` are the levels by (host, database), ``oplogs`` the sizes in MB by host.
    """

    roles: t.Mapping[Name, Role | None] = dataclasses.field(default_factory=dict)
    users: t.Mapping[Name, User | None] = dataclasses.field(default_factory=dict)
    indexes: t.Mapping[Name, Index | None] = dataclasses.field(default_factory=dict)
    profilers: t.Mapping[Name, int] = dataclasses.field(default_factory=dict)
    oplogs: t.Mapping[str, int] = dataclasses.field(default_factory=dict)


def normal_privileges(privileges: t.Iterable[Document]) -> str:
    """Privileges in one spelling: order and repetition make no difference."""
    merged: dict[str, set[str]] = {}
    for privilege in privileges:
        merged.setdefault(json.dumps(dict(privilege["resource"]), sort_keys=True), set()).update(privilege["actions"])
    return json.dumps([{"resource": json.loads(resource), "actions": sorted(actions)} for resource, actions in sorted(merged.items())], sort_keys=True)


def index_of(document: Document) -> Index:
    """An index as listIndexes tells it, or as it is written."""
    keys = tuple((str(field), int(value) if isinstance(value, (int, float)) else str(value)) for field, value in document["key"].items())
    options = tuple((name, json.dumps(document[name], sort_keys=True, default=str)) for name in INDEX_OPTIONS if document.get(name) not in (None, False))
    return Index(keys, options)


def names(pairs: t.Iterable[Name]) -> str:
    return ", ".join(sorted(f"{name}@{database}" for database, name in pairs)) or "none"


def content_steps(wanted: Content, seen: Content) -> list[Step]:
    """The changes that make ``seen`` what is ``wanted``, in an order in which each finds what it needs. Things not named are left alone.

    Raises Refusal for an index that exists with another meaning: between its removal and its return it would not do its work.
    """
    found: list[Step] = []
    removed: list[Step] = []
    for key, role in wanted.roles.items():
        there = seen.roles.get(key)
        if role is None:
            removed += [Step(REMOVE_ROLE, names([key]), "present", "absent")] if there else []
        elif there != role:
            found.append(Step(SET_ROLE, names([key]), str(there or "absent"), str(role)))
    for key, user in wanted.users.items():
        account = seen.users.get(key)
        if user is None:
            removed[:0] = [Step(REMOVE_USER, names([key]), "present", "absent")] if account else []
        elif account is None:
            found.append(Step(CREATE_USER, names([key]), "absent", f"roles {names(user.roles)}"))
        else:
            if not account.password_valid:
                found.append(Step(SET_PASSWORD, names([key]), "another password", "the given password"))
            if account.roles != user.roles:
                found.append(Step(SET_USER_ROLES, names([key]), names(account.roles), names(user.roles)))
            if user.tracked and not account.tracked:
                found.append(Step(TRACK_USER, names([key]), "unmarked", "marked"))
    for (collection, name), index in wanted.indexes.items():
        present = seen.indexes.get((collection, name))
        if index is None:
            found += [Step(REMOVE_INDEX, f"{collection} {name}", str(present), "absent")] if present else []
        elif present is None:
            found.append(Step(CREATE_INDEX, f"{collection} {name}", "absent", str(index)))
        elif present != index:
            raise Refusal(
                f"The index {name} of {collection} is {present} and should be {index}; it is not replaced, as it would be missing for a while. "
                "Give the new one another name and remove the old one (state: absent) once it is built."
            )
    for (host, database), level in wanted.profilers.items():
        was = seen.profilers.get((host, database), 0)
        if was != level:
            found.append(Step(SET_PROFILER, f"{database} on {host}", f"level {was}", f"level {level}"))
    for host, size in wanted.oplogs.items():
        # Never smaller: what would be cut off may be needed by a member that is away, or by the next backup.
        if seen.oplogs.get(host, size) < size:
            found.append(Step(GROW_OPLOG, host, f"{seen.oplogs[host]} MB", f"{max(size, MIN_OPLOG)} MB"))
    return found + removed


def compatibility_steps(wanted: str, versions: t.Mapping[str, str], there: Document) -> list[Step]:
    """The step to the feature compatibility version ``wanted``, such as 8.0. ``versions`` are those of all members, ``there`` is the primary's parameter.

    https://www.mongodb.com/docs/manual/reference/command/setFeatureCompatibilityVersion/. Raises Refusal.
    """
    others = {host: version for host, version in versions.items() if series(version) != wanted}
    if others:
        said = ", ".join(f"{host} {version}" for host, version in sorted(others.items()))
        raise Refusal(f"The feature compatibility version becomes {wanted} only where every member runs {wanted}. Others are: {said}.")
    before = str(there["version"])
    if "targetVersion" in there:
        # A change that was interrupted goes on when it is asked for again.
        before += f" on the way to {there['targetVersion']}"
    return [] if before == wanted else [Step(SET_COMPATIBILITY, "all members", before, wanted)]


def series(version: str) -> str:
    """The series of a server's version: 8.0 of 8.0.4."""
    return ".".join(version.split(".")[:2])


def key_file_keys(text: str) -> list[str]:
    """The keys of a key file in order: one, or a YAML list of several (the form that the role writes: one ``- key`` a line).

    https://www.mongodb.com/docs/manual/core/security-internal-authentication/#keyfiles: white space in a key does not count.
    """
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    if lines and all(line.startswith("- ") for line in lines):
        return [line[2:].strip().strip("\"'") for line in lines]
    return ["".join(text.split())]
