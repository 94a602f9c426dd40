# SPDX-License-Identifier: GPL-3.0-or-later
"""The error that ends a command."""

from __future__ import annotations

import typing as t

import click

from corrente.text import inert

# What shells report for a program that a signal has ended, with the signal's number added.
SIGNALLED = 128


class Failure(click.ClickException):
    """The cause, and what to do next."""

    def __init__(self, cause: str, advice: str = "", status: int = 1) -> None:
        super().__init__(inert(f"{cause}\n{advice}").rstrip())
        self.cause, self.advice, self.status = cause, advice, status


class LeftToDo(Failure):
    """The command has done its work, and the user has to finish it. That is no error, but scripts get status 3."""

    def __init__(self, done: str, advice: str) -> None:
        super().__init__(done, advice, 3)

    def show(self, file: t.IO[t.Any] | None = None) -> None:
        click.echo(self.message, file)


class Invalid(Failure):
    """Validation has found errors."""

    def __init__(self, result: t.Mapping[str, t.Any]) -> None:
        self.report = f"{result['report']}\n"
        super().__init__(self.report, "Nothing was changed.", 2)


class Stale(Failure):
    """The checkout lacks what was deployed last."""

    def __init__(self, refusal: str) -> None:
        super().__init__(refusal, "", 2)


class Unreadable(Failure):
    """A file of variables has a syntax error, or cannot be decrypted."""


def cause_of(error: BaseException) -> BaseException:
    """The Unreadable behind an error, or else the error. Ansible wraps whatever its loader raises."""
    earlier: BaseException | None = error
    while isinstance(earlier, Exception) and not isinstance(earlier, Unreadable):
        earlier = earlier.__context__
    return earlier if isinstance(earlier, Unreadable) else error
