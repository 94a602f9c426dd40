# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bad input: the variable, its value, and what is accepted."""

from __future__ import annotations

import dataclasses
import typing as t


@dataclasses.dataclass
class Problem(Exception):
    """It is raised by a reader, or listed by a check.

    ``variable`` may be a path below the value that was read, such as ``.port`` or ``[0]``; the caller completes it.
    ``value`` is None if there is none to show. ``problem`` continues a sentence that begins with the variable, and
    may be empty. ``others`` are further problems of the same value.
    """

    variable: str
    value: t.Any
    problem: str
    accepted: str
    others: list[Problem] = dataclasses.field(default_factory=list, kw_only=True)

    __hash__ = Exception.__hash__

    def each(self) -> list[Problem]:
        return [self, *self.others]

    def __str__(self) -> str:
        if not self.problem:
            return f"{self.variable} is {self.value!r}. Accepted is {self.accepted}."
        shown = "" if self.value is None else f" ({self.value!r})"
        return f"{self.variable}{shown} {self.problem}. Accepted is {self.accepted}."
