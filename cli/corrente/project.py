# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the project and the inventory that a command is about."""

from __future__ import annotations

import dataclasses
import functools
import os
import pathlib
import typing as t

import click

from corrente.errors import Failure
from corrente.text import printable

Function = t.TypeVar("Function", bound=t.Callable[..., t.Any])


@dataclasses.dataclass(frozen=True)
class Project:
    """An empty ``user`` leaves the SSH login to the project's settings."""

    root: pathlib.Path
    environment: str
    user: str = ""

    @property
    def directory(self) -> pathlib.Path:
        return self.root / "inventories" / self.environment

    def command(self, words: str) -> str:
        """A command for this inventory, to be named in a message."""
        choice = f" -e {self.environment}" if len(environments(self.root)) > 1 else ""
        return f"`corrente{choice} {words}`"

    def announce(self, work: str, name: str | None) -> None:
        """Prints the first line of a command that takes a while, before the inventory is read."""
        click.echo(printable(f"{work} {f'{name} in ' if name else ''}{self.environment}."), err=True)


def find_root() -> pathlib.Path | None:
    here = pathlib.Path.cwd()
    for folder in (here, *here.parents):
        if (folder / "inventories").is_dir() and (folder / "ansible.cfg").is_file():
            # As with Ansible: in a directory such as /tmp, anybody could have put it there.
            if folder.stat().st_mode & 0o002:
                raise Failure(f"Every user may write to the project {folder}.", f"Run `chmod o-w {folder}`.")
            return folder
    return None


def environments(root: pathlib.Path) -> list[str]:
    folders = [path.name for path in (root / "inventories").iterdir() if path.is_dir()]
    return sorted(name for name in folders if not name.startswith(".") and name not in ("group_vars", "host_vars"))


def option(name: str) -> str:
    """A common option, from before or after the verb, or from the environment."""
    return str(click.get_current_context().meta.get(name) or os.environ.get(f"CORRENTE_{name.upper()}", ""))


def chosen() -> Project:
    root, wanted = find_root(), option("environment")
    there = environments(root) if root else []
    if root is None or not there:
        cause = f"{pathlib.Path.cwd()} is in no project: no directory above it has ansible.cfg and inventories/."
        raise Failure(cause, "Change to your project, or run `corrente init`.")
    if wanted and wanted not in there:
        raise Failure(f"There is no inventory {wanted!r}.", f"Accepted for -e is one of {', '.join(there)}.")
    if not wanted and len(there) > 1:
        raise Failure(f"The project has the inventories {', '.join(there)}.", f"Choose one, as in `-e {there[-1]}`.")
    return Project(root, wanted or there[0], option("user"))


def remember(context: click.Context, parameter: click.Parameter, value: str | None) -> None:
    if value == "":
        raise click.BadParameter("It is empty.")
    if value:
        context.meta[str(parameter.name)] = value


def common_options(function: Function) -> Function:
    common = functools.partial(click.option, metavar="NAME", expose_value=False, callback=remember)
    function = common("-u", "--user", help="Your SSH login. Default: CORRENTE_USER, or the project's.")(function)
    return common("-e", "--environment", help="The inventory. Default: CORRENTE_ENVIRONMENT, or the only one.")(
        function
    )


def pass_project(function: t.Callable[..., None]) -> t.Callable[..., None]:
    """Adds the common options to a command, and passes the Project as its first argument."""

    @functools.wraps(function)
    def call(**options: t.Any) -> None:
        function(chosen(), **options)

    return common_options(call)
