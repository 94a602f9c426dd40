# SPDX-License-Identifier: GPL-3.0-or-later
"""The error that ends a command."""

from __future__ import annotations

import click


class Failure(click.ClickException):
    """The cause, and what to do next."""

    def __init__(self, cause: str, advice: str = "", status: int = 1) -> None:
        super().__init__(f"{cause}\n{advice}".rstrip())
        self.status = status
