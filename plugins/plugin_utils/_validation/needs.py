# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which roles an inventory runs, and which variables and secrets they therefore need.

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import Role, load_role, load_roles
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import (
    Entry,
    described,
    is_from_preset,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.variables import spec_secrets

# Roles that run on every host, in this order, before those of the host's tiers.
COMMON_ROLES = ("platform", "host", "docker", "tls", "rollout")
# These roles work outside the platform. Variables with their prefixes belong to the inventory, or are passed to a job by AWX.
OUTSIDE_ROLES = ("awx", "init")


def role_name(entry: Entry) -> str:
    """The key of a tier's role in `all_roles`: its name in this collection, or else its path."""
    folder, name = os.path.split(entry["path"])
    return str(name if os.path.realpath(folder) == os.path.realpath(ROLES) else entry["path"])


def role_names(entry: Entry) -> list[str]:
    """An application that a preset has made also has the variables of that role."""
    return [role_name(entry), *([entry["name"]] if is_from_preset(entry) else [])]


def all_roles(catalog: t.Mapping[str, Entry]) -> dict[str, Role]:
    """The roles of this collection, and those of the tiers from outside."""
    roles = {name: role for name, role in load_roles(ROLES).items() if name not in OUTSIDE_ROLES}
    return {**roles, **{role_name(entry): load_role(entry["path"]) for entry in catalog.values() if role_name(entry) not in roles}}


def needed_variables(entry: Entry, present: t.Container[str]) -> list[str]:
    """What a tier's descriptor asks for beside the tiers that are ``present``."""
    return [row["name"] for row in entry["validation"]["variables"] if not row["with"] or any(tier in present for tier in row["with"])]


def required_variables(catalog: t.Mapping[str, Entry], roles: t.Mapping[str, Role]) -> set[str]:
    of_tiers = [role for entry in catalog.values() for role in role_names(entry)]
    used = [roles[name] for name in (*COMMON_ROLES, *of_tiers)]
    present = described(catalog)
    by_specs = {name for role in used for name, spec in role.options.items() if spec.get("required")}
    return by_specs | {name for entry in catalog.values() for name in needed_variables(entry, present)}


def all_secrets(roles: t.Mapping[str, Role]) -> set[str]:
    return {name for role in roles.values() for name in spec_secrets(role.options)}
