# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a project may work on hosts of the formats that they report, and marks it."""

from __future__ import annotations

import typing as t

from ...module_utils._base import stored_format
from .._apps.load import Inventory, survey
from .._base.places import home_of
from .._base.values import Values
from . import defaults
from .model import Project


def begins_migration(formats: t.Collection[int]) -> bool:
    """Tells whether no host has been migrated yet, so that the checks are due. They have passed if one has."""
    return stored_format.NEW < max(formats, default=stored_format.NEW) < stored_format.FORMAT


def refusal(formats: t.Mapping[str, int], variables: Values, templar: t.Any) -> str:
    """Returns why the run must stop, or nothing. ``formats`` has the hosts that have answered."""
    for host, found in formats.items():
        if newer := stored_format.refusal(host, found):
            return newer
    return defaults.refusal(project_of(variables, templar)) if begins_migration(formats.values()) else ""


def check_recovery(variables: Values, templar: t.Any) -> dict[str, t.Any]:
    """Returns a task's result, which fails if the project must not be recovered on empty hosts."""
    text = defaults.refusal_of_recovery(project_of(variables, templar))
    return {"failed": True, "msg": text} if text else {}


def project_of(variables: Values, templar: t.Any) -> Project:
    groups, hostvars = variables["groups"], variables["hostvars"]
    catalog, _wrong = survey(Inventory(variables, templar))
    return Project(groups, catalog, {host: hostvars.raw_get(host) for host in groups["all"]})


def migrate(formats: t.Mapping[str, int], variables: Values, templar: t.Any, dry: bool) -> dict[str, t.Any]:
    """Marks the project, unless there is a `refusal`. Returns a task's result."""
    if text := refusal(formats, variables, templar):
        return {"failed": True, "msg": text}
    directory = str(variables.get("inventory_dir") or "")
    try:
        if directory and not dry and stored_format.read(home_of(directory)) != stored_format.FORMAT:
            stored_format.write(home_of(directory))
    except OSError as error:
        return {"warnings": [f"The project's format was not written. {error}"]}
    return {}
