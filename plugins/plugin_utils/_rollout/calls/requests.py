# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines what the engine can ask of its driver. The engine yields a request, and is sent the answer as JSON."""

# Subclasses become dataclasses in __init_subclass__.
# pylint: disable=invalid-field-call
from __future__ import annotations

import dataclasses
import typing as t

from ..frozen import Frozen
from ..model import HostStep, Json, Plan, Result, Values
from .answers import Answer

# The host of a module that runs on the controller.
CONTROLLER = "the controller"

Returned = t.TypeVar("Returned")
# pylint: disable-next=typevar-name-incorrect-variance
Answered = t.TypeVar("Answered", bound=Answer, covariant=True)


@dataclasses.dataclass(frozen=True)
class Call:
    """Runs a ``module`` of the collection or a shell ``command``. Without a ``host`` it is for the member's own.

    kinds.py has a class for each kind of call. Use this one only for options that come from a role.
    """

    answer: t.ClassVar[type[Answer]] = Answer

    module: str = ""
    arguments: Values = dataclasses.field(default_factory=dict)
    command: str = ""
    host: str = ""
    dry: bool = False
    # Its failure does not fail the step. Neither does a lost host, if that is another one than the member's.
    optional: bool = False
    # What people are told if an optional call fails.
    warning: str = ""
    # It is made only if the member's gate has just failed.
    after_failure: bool = False
    # The command changes nothing, so it runs in check mode too.
    reads: bool = False
    # The arguments must reach no log.
    secret: bool = False
    # The standard input of the command. It reaches no log, file or process list.
    given: str = dataclasses.field(default="", repr=False)


class TypedCall(Call, Frozen):
    """Makes the ``arguments`` from the keywords of the class statement, and from the fields that a subclass adds.

    A field that has its default is not sent. The items of a field named `options` are sent beside the other fields.
    """

    fixed: t.ClassVar[Json] = {}
    module: str = dataclasses.field(init=False)
    arguments: Values = dataclasses.field(init=False, repr=False)

    def __init_subclass__(cls, module: str = "", **fixed: object) -> None:
        super().__init_subclass__()
        cls.module, cls.fixed = module or cls.module, fixed

    def __post_init__(self) -> None:
        arguments = vars(self)["arguments"] = dict(self.fixed)
        for field in dataclasses.fields(self)[len(dataclasses.fields(Call)) :]:
            if (value := getattr(self, field.name)) != field.default:
                arguments.update(value if field.name == "options" else {field.name: value})


class AnsweredBy(t.Protocol[Answered]):
    @property
    def answer(self) -> type[Answered]: ...


class Together(t.NamedTuple):
    """Runs generators at the same time. The driver answers when all have ended."""

    generators: t.Sequence[Calls[object]]


class Progress(t.NamedTuple):
    """Tells that a step begins, or has ended with a ``result``. The driver answers with the `time`."""

    at: HostStep
    result: Result | None = None


class Planned(t.NamedTuple):
    plan: Plan


# A generator of any requests, and one that only makes calls.
Calls = t.Generator[Call | Together | Progress | Planned, Values, Returned]
Asks = t.Generator[Call, Values, Returned]


def ask(call: AnsweredBy[Answered]) -> Asks[Answered]:
    """Makes a call, and decodes its answer: `answer = yield from ask(call)`."""
    return call.answer((yield t.cast(Call, call)))


def on(host: str, call: Call) -> Call:
    """Returns the call for ``host``, unless it names another."""
    return dataclasses.replace(call, host=call.host or host)


def on_host(host: str, made: Asks[Returned]) -> Asks[Returned]:
    try:
        call = next(made)
        while True:
            call = made.send((yield on(host, call)))
    except StopIteration as ended:
        return t.cast(Returned, ended.value)
