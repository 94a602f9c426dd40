# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the variables to change in place of an entry, for an application that comes from a preset."""

from __future__ import annotations

import re
import typing as t

from corrente.errors import Failure
from corrente.inventory import Inventory

GUIDE = "docs/reference/presets.md"
# A variable has its role's name and an underscore. Filters, attributes and ${...} are left out.
VARIABLE = re.compile(r"(?<![\w.])(?<!\| )(?<!\$\{)_*[a-z][a-z0-9]*_\w+")


def is_preset(inventory: Inventory, app: str) -> bool:
    return app in inventory.view().presets


def template_of(inventory: Inventory, app: str, keys: t.Sequence[str]) -> t.Any:
    """A value of the preset's entry before templating. `env` may be combined from private variables."""
    view = inventory.view()
    value = view.applications()[app].get(keys[0])
    if len(keys) == 1:
        return value
    parts = [value]
    if isinstance(value, str):
        variables = view.of_preset(app, min(view.presets[app].hosts or ())).variables
        parts = [variables.get(name) for name in VARIABLE.findall(value)]
    return next((part[keys[1]] for part in parts if isinstance(part, t.Mapping) and keys[1] in part), None)


def variables_of(inventory: Inventory, app: str, keys: t.Sequence[str]) -> list[str]:
    """The public variables that a value of the preset's entry follows from."""
    template = template_of(inventory, app, keys)
    names = VARIABLE.findall(template) if isinstance(template, str) and "{{" in template else []
    return [name for name in dict.fromkeys(names) if not name.startswith("_")]


def advice(inventory: Inventory, app: str, keys: t.Sequence[str]) -> str:
    """How to change a value of the preset's entry."""
    what = ".".join(keys)
    if variables := variables_of(inventory, app, keys):
        return f"Change {' or '.join(variables)} in the inventory for {what} of {app}."
    copy = f"copy its entry from roles/{app}/vars/main.yml into platform_apps: {GUIDE}"
    if what == "replicas":
        group = inventory.view().applications()[app]["hosts"]
        return f"For more containers, add hosts to the group {group}, or {copy}."
    return f"The preset {app} has no variable for {what}. To set it, {copy}."


def refuse_edit(inventory: Inventory, app: str, keys: t.Sequence[str]) -> None:
    """Raises Failure for a preset. An entry with only these keys would replace all of it."""
    if is_preset(inventory, app):
        cause = f"{app} comes from a preset, and has no entry in platform_apps to edit. Nothing was changed."
        raise Failure(cause, advice(inventory, app, keys))
