# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives each verb with --json a document when it fails before it has printed one. It does not need Ansible."""

from __future__ import annotations

import contextlib
import functools
import signal
import sys
import typing as t

import click

from corrente import text
from corrente.errors import SIGNALLED, Failure, cause_of


class Watched:
    """A stream of text that remembers whether anything was written to it."""

    def __init__(self, stream: t.TextIO) -> None:
        self.stream, self.is_used = stream, False

    def write(self, written: str) -> int:
        self.is_used = self.is_used or bool(written)
        return self.stream.write(written)

    def __getattr__(self, name: str) -> t.Any:
        # Click would write to the buffer if it finds the encoding unsuitable.
        if name == "buffer":
            raise AttributeError(name)
        return getattr(self.stream, name)


def ending_of(error: BaseException) -> tuple[int, str]:
    """The exit status that the error leads to, and its text."""
    error = cause_of(error)
    if isinstance(error, click.ClickException):
        return error.status if isinstance(error, Failure) else error.exit_code, error.message
    if isinstance(error, (click.Abort, KeyboardInterrupt)):
        return SIGNALLED + signal.SIGINT, "Interrupted."
    if isinstance(error, SystemExit) and isinstance(error.code, int):
        return error.code, "Interrupted."
    return 1, text.inert(str(error), secrets=())


def show(error: BaseException) -> None:
    """On one line, which also suits a reader of `logs --json`."""
    status, message = ending_of(error)
    if status:
        click.echo(text.as_json({"ok": False, "status": status, "error": message}))


def with_document(verb: t.Callable[..., t.Any]) -> t.Callable[..., t.Any]:
    @functools.wraps(verb)
    def call(**options: t.Any) -> t.Any:
        if not options["as_json"]:
            return verb(**options)
        output = Watched(sys.stdout)
        try:
            with contextlib.redirect_stdout(t.cast(t.TextIO, output)):
                return verb(**options)
        except BaseException as error:
            if not output.is_used:
                show(error)
            raise

    return call


def cover(command: click.Command) -> None:
    """Changes the command and those below it."""
    if command.callback and any(parameter.name == "as_json" for parameter in command.params):
        command.callback = with_document(command.callback)
    for below in getattr(command, "commands", {}).values():
        cover(below)
