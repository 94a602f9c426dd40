# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of what should run, and what is observed on a host. docs/reference/state.md#the-record-of-what-should-run explains them.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t

from .._base.files import Json
from .._base.stored_format import FORMAT

RESTORE, ROLLBACK, IMPORT = "restore", "rollback", "import"
# The phases of an operation on data. Only in the second one may the data be half replaced.
CLOSING, REPLACING, STARTING, OPENING = "closing", "replacing", "starting", "opening"
# An import has this one before `replacing`: its applications are fenced, and the data are still untouched.
SAVING = "saving"
# The roles of a singleton's member. While it changes, its command may run.
ACTIVE, CHANGING, STANDBY = "active", "changing", ""

Kind = t.TypeVar("Kind")


def as_json(value: object) -> Json:
    """Returns a dataclass as a dictionary. It is several times faster than dataclasses.asdict."""
    return dict(json.loads(json.dumps(value, default=vars)))


def known_fields(kind: t.Callable[..., Kind], given: t.Mapping[str, t.Any], **parsed: t.Any) -> Kind:
    """Makes a dataclass, and leaves out the keys that a later version has added."""
    names = t.cast(t.Any, kind).__dataclass_fields__
    return kind(**{**{name: given[name] for name in names if name in given}, **parsed})


@dataclasses.dataclass
class ReleaseSet:
    """One version of an application. ``releases`` is by host, because each host's files have a hash of their own."""

    name: str
    releases: dict[str, str]
    images: list[str] = dataclasses.field(default_factory=list)
    # A rollback has left it. ``withdrawn_by`` is the checkout that made the rollback.
    withdrawn: bool = False
    withdrawn_by: str = ""
    # The hosts that a limited run has left on the release before.
    pending: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class App:
    hosts: list[str] = dataclasses.field(default_factory=list)
    # The hosts that must no longer run it.
    left: list[str] = dataclasses.field(default_factory=list)
    # The name of the set that should run, and the sets that have passed their final gate, the newest first.
    set: str = ""
    sets: list[ReleaseSet] = dataclasses.field(default_factory=list)
    # The sets of rollouts that have not ended. They may run too.
    coming: list[ReleaseSet] = dataclasses.field(default_factory=list)
    # The target of a rollback that has not ended.
    returning_to: str = ""
    # The first run since the last new set that may have migrated the data.
    attempt: str = ""
    # The generations at which its data were last replaced, and at which this entry last changed.
    epoch: float = 0
    changed: float = 0
    # The command of a singleton runs only on the active host. There is none during a move.
    singleton: bool = False
    active: str = ""

    @property
    def current(self) -> ReleaseSet | None:
        return self.named(self.set)

    @property
    def allowed(self) -> list[ReleaseSet]:
        return [*filter(None, [self.current]), *self.coming]

    def named(self, name: str) -> ReleaseSet | None:
        return next((each for each in self.sets if each.name == name), None)

    def as_of(self, name: str) -> ReleaseSet | None:
        """Returns the set of that name, or else the newest older one that was not withdrawn."""
        return self.named(name) or next((each for each in self.sets if each.name < name and not each.withdrawn), None)

    @classmethod
    def of(cls, given: t.Mapping[str, t.Any]) -> App:
        lists = {key: [known_fields(ReleaseSet, each) for each in given.get(key, ())] for key in ("sets", "coming")}
        return known_fields(cls, given, **lists)


@dataclasses.dataclass
class Operation:
    """A restore, a rollback with data or an import that has not ended."""

    kind: str
    # The words after `corrente` that finish it.
    command: list[str]
    # The runs of its first attempt and of its last one, and when the last one began.
    first: str
    run: str
    began: float
    # The stores whose data it replaces, and the tiers whose data follow from those.
    stores: list[str]
    derived: list[str]
    # The applications that it stops, and the names whose routes show the maintenance page at the ``edges``.
    apps: list[str]
    pages: list[str]
    edges: list[str]
    phase: str = CLOSING
    # The applications that keep running, and restart afterwards.
    restarts: list[str] = dataclasses.field(default_factory=list)
    # For a rollback: the recovery point, and its release set by application.
    point: str = ""
    sets: dict[str, str] = dataclasses.field(default_factory=dict)
    # For an import: the database, and the host and path of the copy of its data from before.
    database: str = ""
    saved: list[str] = dataclasses.field(default_factory=list)
    replaced: bool = False
    # What was set aside, and the command that brings it back. The run that ends the operation prints it.
    report: list[str] = dataclasses.field(default_factory=list)
    # It is added to the report if people end the operation in another way while the data are half replaced.
    if_abandoned: list[str] = dataclasses.field(default_factory=list)


@dataclasses.dataclass
class Desired:
    """The copy with the highest ``generation`` counts. That is a time, so a rebuilt platform outranks an old host."""

    generation: float = 0
    apps: dict[str, App] = dataclasses.field(default_factory=dict)
    operations: list[Operation] = dataclasses.field(default_factory=list)
    # By tier, the hosts whose derived data are from before a restore.
    stale: dict[str, list[str]] = dataclasses.field(default_factory=dict)
    # By store, the hosts that were off while it was recovered on others. A member there has old data.
    replaced: dict[str, list[str]] = dataclasses.field(default_factory=dict)

    @property
    def held(self) -> list[str]:
        """The applications whose data may be half replaced."""
        return [app for each in self.operations if each.phase == REPLACING for app in each.apps]

    def as_dict(self) -> Json:
        return as_json(self)

    def copy(self) -> Desired:
        return Desired.of(self.as_dict())

    @classmethod
    def of(cls, given: t.Mapping[str, t.Any]) -> Desired:
        apps = {name: App.of(app) for name, app in given.get("apps", {}).items()}
        operations = [known_fields(Operation, each) for each in given.get("operations", ())]
        return known_fields(cls, given, apps=apps, operations=operations)


@dataclasses.dataclass
class Member:
    """An application on one host."""

    current: str = ""
    # The releases of its containers that run.
    running: list[str] = dataclasses.field(default_factory=list)
    # All containers of the current release run, and none is unhealthy.
    is_up: bool = False
    switching: bool = False
    # By release, the generation at which a run last started it.
    started: dict[str, float] = dataclasses.field(default_factory=dict)
    # The releases that are on the host.
    stored: list[str] = dataclasses.field(default_factory=list)
    # It counts only for a singleton.
    role: str = STANDBY


@dataclasses.dataclass
class Host:
    """``marks`` keep jobs from running, and ``pages`` are maintenance pages. ``has_edge`` is true if it can show one.

    Each is true if an operation of the record has made it. A recovery makes its own, on hosts that may have no Python.
    """

    members: dict[str, Member] = dataclasses.field(default_factory=dict)
    marks: dict[str, bool] = dataclasses.field(default_factory=dict)
    pages: dict[str, bool] = dataclasses.field(default_factory=dict)
    has_edge: bool = False
    format: int = FORMAT

    @property
    def unrecorded(self) -> list[str]:
        """The applications that a recovery holds."""
        return [name for name, is_recorded in self.marks.items() if not is_recorded]

    @classmethod
    def of(cls, given: t.Mapping[str, t.Any]) -> Host:
        members = {name: known_fields(Member, each) for name, each in given.get("members", {}).items()}
        return known_fields(cls, given, members=members)
