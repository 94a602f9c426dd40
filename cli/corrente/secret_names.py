# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from its name whose secret a value is: the inventory's or an application's. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_owners import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest
from corrente.errors import Failure

# What rotate_secrets.yml keeps in the file of secrets beside them.
ROTATION_STATE = (
    rotation.SECOND,
    rotation.SECOND_SEED,
    "neo4j_previous_password",
    "platform_logins",
    "_secret_rotation",
)
# Of the variables for the user's own templates, and of Ansible's, such as ansible_become_password.
INVENTORY_PREFIXES = ("vault_", "ansible_")
OWN_TEMPLATES = "The name of a secret for your own templates begins with vault_."


@dataclasses.dataclass(frozen=True)
class Names:
    """The names that a project knows."""

    # The platform's variables, and those of its secrets that no application may get.
    variables: Options
    reserved: t.Container[str]
    # In the file of secrets, and in the inventory's templates.
    stored: t.Container[str] = ()
    referenced: t.Container[str] = ()
    # The variables that the project's only application has already.
    of_application: t.Container[str] = ()

    def is_platforms(self, name: str) -> bool:
        return name in self.variables or name in ROTATION_STATE

    def is_for_inventory(self, name: str) -> bool:
        """For a name without --app. Otherwise it is an application's. Raises Failure if the name does not tell."""
        if self.is_platforms(name) or name.startswith(INVENTORY_PREFIXES) or name in self.stored:
            return True
        if name in self.of_application:
            return False
        if name.lower() in self.reserved:
            advice = f"For the platform, write {name.lower()}. For an application, add --app."
            raise Failure(f"{name} differs from a secret of the platform only by its capitals.", advice)
        if not name.lstrip("_")[:1].islower():
            return False
        if name in self.referenced:
            return True
        advice = f"For an application, add --app. {OWN_TEMPLATES}"
        if similar := closest(name, self.variables):
            advice = f"Did you mean {similar}? {advice}"
        raise Failure(f"The platform has no variable {name}.", advice)

    def check_for_application(self, name: str) -> None:
        if name in self.reserved:
            advice = f"Leave out --app. For an application's own secret, choose another name, such as {name.upper()}."
            raise Failure(f"{name} is a secret of the platform, which no application gets.", advice)

    def check_single_value(self, name: str) -> None:
        kind = self.variables.get(name, {}).get("type")
        if kind in ("dict", "list"):
            advice = f'Store each as vault_NAME, and write "{{{{ vault_NAME }}}}" into {name} in main.yml.'
            raise Failure(f"{name} has several values.", advice)
