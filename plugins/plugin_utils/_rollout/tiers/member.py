# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides what a hook works with, and the hooks that are alike in all tiers."""

from __future__ import annotations

import dataclasses
import typing as t

from ....module_utils._gate.contract import BEFORE
from ..calls import kinds
from ..calls.requests import CONTROLLER, Asks, Call
from ..model import HostStep, Json, Result
from ..steps import calls, results, steps
from ..steps.context import settings_of

# Makes calls, and returns the result of its step.
Calls = Asks[Result]


@dataclasses.dataclass(frozen=True)
class Member:
    """Describes the member that a step is about."""

    at: HostStep
    context: calls.Context

    @property
    def host(self) -> str:
        return self.at.host

    @property
    def tier(self) -> str:
        return self.at.step.tier

    @property
    def root(self) -> str:
        return str(settings_of(self.context)["platform_root"])

    def value(self, name: str) -> t.Any:
        """Returns a variable as the tier's role has it."""
        return self.context.role_value(self.tier, name)

    def options(self, name: str, **variables: object) -> dict[str, t.Any]:
        """Returns the options of a module, which the tier's role states in `__<tier>_<name>_options`."""
        return dict(self.context.role_value(self.tier, f"__{self.tier}_{name}_options", **variables))

    def call(self, module: str, arguments: Json, host: str = "") -> Call:
        """Returns a call whose arguments may have secrets."""
        return Call(module, arguments, host=host, dry=self.at.step.dry, secret=True)

    def gate(self, module: str, arguments: Json, host: str = "") -> Call:
        """Returns the call of a gate, whose arguments may have secrets."""
        return kinds.Gate(module, arguments, host=host, dry=self.at.step.dry, secret=True)

    def make(self, *made: Call) -> Calls:
        return results.perform(self.at, made)


Hook = t.Callable[[Member], Calls]


def gate_options(member: Member) -> dict[str, t.Any]:
    """Returns the gate's options. Before a leader stops, its gate asks whether another member could take over."""
    step = member.at.step
    hands_over = isinstance(step, steps.Asking) and step.phase == BEFORE
    own = member.options("gate", platform_gate_hand_over=hands_over)
    return {**calls.question(member.at, member.context), **own}


def gate(module: str, on_controller: bool = False) -> Hook:
    """Returns a hook that asks a gate. Some clients of databases are installed only on the controller."""

    def ask(member: Member) -> Calls:
        return member.make(member.gate(module, gate_options(member), CONTROLLER if on_controller else ""))

    return ask


def configure(module: str, on_controller: bool = False) -> Hook:
    def apply(member: Member) -> Calls:
        return member.make(member.call(module, member.options("settle"), CONTROLLER if on_controller else ""))

    return apply
