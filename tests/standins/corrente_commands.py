# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a command of the manual with the parser of `corrente`. Nothing is run."""

import click

from corrente.main import corrente


def check(words: list[str]) -> None:
    """``words`` follow the program's name. Raises click.UsageError if `corrente` would refuse them."""
    command: click.Command | None = corrente
    while isinstance(command, click.Group):
        _name, command, words = command.resolve_command(click.Context(command), words)
    assert command is not None
    assert command.make_context(command.name, words).args == []
