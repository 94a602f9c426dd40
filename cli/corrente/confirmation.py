# SPDX-License-Identifier: GPL-3.0-or-later
"""The question before live data is replaced."""

from __future__ import annotations

import os

import click

from corrente.errors import Failure


def confirm(warning: str, name: str) -> None:
    if not os.isatty(0):
        raise Failure(f"{warning} There is no terminal to ask you, so nothing was changed.", "Add --yes to confirm.")
    answer = click.prompt(f"{warning}\nType {name} to confirm", default="", show_default=False, err=True)
    if answer.strip() != name:
        raise Failure(f"You typed {answer!r}, so nothing was changed.", f"Accepted is {name}.")
