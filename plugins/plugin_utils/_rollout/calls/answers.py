# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes the answers to calls. A driver sends each as the JSON that the module has returned."""

# Subclasses become dataclasses in __init_subclass__.
# pylint: disable=invalid-field-call
from __future__ import annotations

import dataclasses
import json
import typing as t

from ....module_utils._base.points import Point
from ....module_utils._release.kept_files import Kept
from ..._base import failed_commands
from ..model import Json, Result, Staged, Values

# The fields whose key in JSON has another name.
KEYS = {"message": "msg", "output": "stdout"}


@dataclasses.dataclass(frozen=True, init=False)
class Answer:
    """Holds what any call can answer. ``values`` has the whole JSON, for those who pass it on."""

    values: Values
    changed: bool = False
    failed: bool = False
    # The connection has failed. The call may have been made.
    lost: bool = False
    refused: bool = False
    message: str = ""
    output: str = ""

    def __init_subclass__(cls) -> None:
        dataclasses.dataclass(frozen=True, init=False)(cls)

    def __init__(self, values: Values) -> None:
        """Reads each field from its key. A missing key leaves the default, and a flag or a text is converted."""
        vars(self)["values"] = values
        for field in dataclasses.fields(self)[1:]:
            key, kind = KEYS.get(field.name, field.name), type(field.default)
            if key in values:
                vars(self)[field.name] = kind(values[key]) if kind in (bool, str) else values[key]
            elif field.default_factory is not dataclasses.MISSING:
                vars(self)[field.name] = field.default_factory()

    @property
    def is_error(self) -> bool:
        """Tells whether the host has answered, with an error."""
        return self.failed and not self.lost

    @property
    def result(self) -> Result:
        return t.cast(Result, self.values)


class LockAnswer(Answer):
    run: str = ""
    since: float | None = None
    keeper: str = ""
    # The last holder has died, and may have left temporary changes.
    taken_over: bool = False
    # The records of the checkout that was deployed last, and of what should run.
    deployed: Json = dataclasses.field(default_factory=dict)
    desired: Json = dataclasses.field(default_factory=dict)

    @property
    def held(self) -> bool:
        return "since" in self.values


class CheckoutAnswer(Answer):
    refusal: str = ""
    checkout: Json | None = None


class ClockAnswer(Answer):
    time: float = 0


class ReleaseAnswer(Answer):
    release_images: dict[str, list[str]] | None = None

    @property
    def staged(self) -> Staged:
        return t.cast(Staged, self.values)


class StateAnswer(Answer):
    """Tells what a host runs. ``desired`` is its copy of the record, if that is the newer one."""

    observed: Json | None = None
    desired: Json | None = None
    histories: t.Mapping[str, Staged] = dataclasses.field(default_factory=dict)
    kept_files: t.Mapping[str, list[Kept]] = dataclasses.field(default_factory=dict)


class GateAnswer(Answer):
    verdict: str = ""


class SilenceAnswer(Answer):
    id: str | None = None


class InspectionAnswer(Answer):
    # The hosts that Ansible has to ask, and those that have to try a virtual address.
    unasked: t.Sequence[str] = ()
    new_address: t.Sequence[str] = ()


class ProbeAnswer(ClockAnswer):
    exceeded: t.Sequence[str] = ()
    blind: t.Sequence[str] = ()
    noticed: t.Sequence[str] = ()
    outcome: Json = dataclasses.field(default_factory=dict)


class CopyAnswer(Answer):
    answer: Json = dataclasses.field(default_factory=dict)


class CleanupAnswer(Answer):
    removed: t.Sequence[str] = ()


class Printed(t.TypedDict, total=False):
    """Holds the output of `platform-backup point`. That of `make` is a Point, or says what it is `working` on."""

    working: str
    problem: str
    unchanged: str
    points: list[Point]
    undo: Point
    days: int


class ProgramAnswer(Answer):
    """Decodes the output of the backup program."""

    @property
    def cause(self) -> str:
        """Returns why it has failed."""
        return self.message.strip() or failed_commands.explained("platform-backup", self.values)

    @property
    def document(self) -> Values | None:
        """Returns what it has printed in JSON, or None. Over SSH, a warning of sudo may be part of the output."""
        _warning, brace, rest = self.output.partition("{")
        try:
            return None if self.failed else dict(json.JSONDecoder().raw_decode(brace + rest)[0])
        except ValueError:
            return None

    @property
    def printed(self) -> Printed:
        """Returns the last line of `platform-backup point`, or the `problem`. Over SSH, errors are in the output."""
        if self.lost:
            return {"problem": "the backup host cannot be reached"}
        last = (self.output.strip() or self.message.strip()).rpartition("\n")[2]
        try:
            return t.cast(Printed, dict(json.loads(last)))
        except ValueError:
            if self.lacks_program:
                return {"problem": "the backup host needs a run of site.yml first"}
            return {"problem": last or "it gave no answer"}

    @property
    def point(self) -> Point:
        return t.cast(Point, self.printed)

    @property
    def lacks_program(self) -> bool:
        """Tells whether the shell does not find the program."""
        return (self.output.strip() or self.message.strip()).endswith("not found")
