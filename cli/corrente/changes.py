# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes an edit of the inventory, and rolls it out."""

from __future__ import annotations

import os
import typing as t

import click

from corrente import playbooks
from corrente.edits import Entries
from corrente.project import Project


def apply(
    project: Project,
    entries: Entries,
    app: str,
    prepare: t.Callable[[], None] | None = None,
    **variables: t.Any,
) -> None:
    """An edit that validation refuses is undone. After that it stays, since some hosts may have it."""
    file = os.path.relpath(entries.path, project.root)
    entries.save()
    try:
        if prepare:
            prepare()
        allowed = {name: value for name, value in variables.items() if name == "leave_data"}
        advice = f"Nothing was changed, and {file} is as it was."
        playbooks.play(project, "validate", quiet=True, advice=advice, **allowed)
    except BaseException:
        entries.restore()
        raise
    advice = f"{file} keeps the change. Undo it there, or fix the cause and run {project.command('deploy')}."
    playbooks.play(project, "site", advice=advice, deploy_app=app, **variables)
    click.echo(f"The change is in {file}. Commit it.")
