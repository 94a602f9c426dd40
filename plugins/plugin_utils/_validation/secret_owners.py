# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which names belong to the platform, and applications that have got one of its secrets.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from .._apps.load import Inventory
from .._apps.presets import is_preset
from .._base.roles import load_roles
from .._catalog.catalog import Entry
from .._catalog.sources import ROLES, own_sources
from .findings import Findings
from .needs import all_roles, needed_variables

Options = t.Mapping[str, t.Mapping[str, t.Any]]


def platform_variables(catalog: t.Mapping[str, Entry]) -> Options:
    """The options in the argument specs of all roles, and the variables that only a tier's descriptor names."""
    found: dict[str, t.Mapping[str, t.Any]] = {}
    for entry in catalog.values():
        found.update({name: {"type": "raw"} for name in needed_variables(entry, catalog)})
    for role in {**load_roles(ROLES), **all_roles(catalog)}.values():
        found.update(role.options)
    return found


def reserved_secrets() -> set[str]:
    """The platform's secrets that no application may get. Those of a preset are an application's own."""
    presets = {source.name for source in own_sources() if is_preset(source)}
    found = set()
    for role in load_roles(ROLES).values():
        for name, option in role.options.items():
            # An access key has no no_log, because it is often a plain word, which reports would then hide everywhere.
            if role.name not in presets and (option.get("no_log") or name.endswith("_access_key")):
                found.add(name)
    return found


def check_secret_owners(findings: Findings, inventory: Inventory) -> None:
    """`corrente secrets set` of earlier releases gave some of the platform's secrets to an application."""
    reserved = reserved_secrets()
    for app, entry in inventory.own_applications().items():
        secrets = entry.get("secrets") if isinstance(entry, t.Mapping) else None
        for name in sorted(reserved.intersection(secrets)) if isinstance(secrets, t.Mapping) else ():
            findings.add(
                "SECRET_MISPLACED",
                f"The application {app} gets {name}, which is the name of a secret of the platform.",
                variable=f"platform_apps.{app}.secrets.{name}",
                value="<secret>",
                accepted="a name that the platform does not use",
                fix=(
                    f"Run `corrente secrets unset {name} --app {app}`. If the application was deployed with the "
                    f"platform's key, revoke that key. Store the right one with `corrente secrets set {name}`."
                ),
            )
