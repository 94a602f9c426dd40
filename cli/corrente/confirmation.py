# SPDX-License-Identifier: GPL-3.0-or-later
"""The questions before live data is replaced, or an application is removed."""

from __future__ import annotations

import os
import typing as t

import click

from corrente.errors import Failure


def confirm(warning: str, name: str) -> None:
    if not os.isatty(0):
        raise Failure(f"{warning} There is no terminal to ask you, so nothing was changed.", "Add --yes to confirm.")
    answer = click.prompt(f"{warning}\nType {name} to confirm", default="", show_default=False, err=True)
    if answer.strip() != name:
        raise Failure(f"You typed {answer!r}, so nothing was changed.", f"Accepted is {name}.")


def confirm_removal(names: t.Sequence[str]) -> None:
    """Asks on the terminal whether applications are to go. Raises Failure unless they are."""
    listed = ", ".join(names)
    question = f"The inventory no longer has {listed}. Stop and remove {listed} with all routes? The data stay."
    if not click.confirm(question, default=False, err=True):
        raise Failure("No application was changed or removed.", f"Put {listed} back into the inventory.", 2)
