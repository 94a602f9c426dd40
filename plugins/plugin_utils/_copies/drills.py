# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes by which the monthly drill starts the applications."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError

from .._catalog.catalog import Catalog
from . import companions
from .inventory import Original

# The backup host keeps the recipe that it has for such an entry.
AS_BEFORE = None


def entry_of(original: Original) -> dict[str, t.Any]:
    """Empty for an application that the drill does not start. Raises AnsibleError."""
    app = original.read()
    if app["copies"]["drill"] is False or not (app["kind"] == "web" or app["stateful"]):
        return {}
    recipe = original.recipe()
    if not (recipe["stores"] or recipe["volumes"] or recipe["companions"]):
        return {}
    # For the others, the backup host decides whether a problem is one of the data (programs/copies/drill_verdict.py).
    required = app["copies"]["drill"] or (app["stateful"] and not app["routes"])
    return {"recipe": recipe, "required": bool(required)}


def entries_of(
    names: t.Iterable[str],
    original_of: t.Callable[[str], Original],
    catalog: Catalog,
    unchanged: t.Collection[str] = (),
) -> tuple[dict[str, t.Any], list[str]]:
    """What platform-copy is to remember, and warnings. A recipe also has the applications that run beside its own."""
    entries: dict[str, t.Any] = {}
    warnings = []
    for name in names:
        if {name, *companions.names_of(name, catalog)} <= set(unchanged):
            entries[name] = AS_BEFORE
            continue
        try:
            if entry := entry_of(original_of(name)):
                entries[name] = entry
        except AnsibleError as error:
            warnings.append(f"The drill may not be able to start {name}: {error}")
            entries[name] = AS_BEFORE
    return entries, warnings


def not_renewed(cause: str) -> str:
    return f"The drill does not know the new release yet: {cause} The playbook backup_host tells it."
