# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: the names of the secrets that the roles of this collection require."""

from __future__ import annotations

DOCUMENTATION = r"""
name: secret_names
short_description: Names of the secrets that the roles require
version_added: 0.1.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Returns the secrets (options with C(no_log)) that the tiers of the inventory require, by their roles' argument specs or their descriptors.
  - Where the inventory has no tier, it returns those of all tiers of this collection.
  - A generator of secrets therefore knows the secrets of a new role without being told.
options:
  _terms:
    description: C(optional) for those that the inventory may leave out, too.
    required: false
"""

EXAMPLES = r"""
- name: Show which secrets an inventory must have
  ansible.builtin.debug:
    msg: "{{ query('novacorrente.platform.secret_names') }}"
"""

RETURN = r"""
_list:
  description: The names, sorted.
  type: list
  elements: str
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles, all_secrets, required_variables


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        catalog = catalog_of(variables or {}, self._templar) or unplaced(own_sources())
        roles = all_roles(catalog)
        secrets = all_secrets(roles)
        return sorted(secrets if "optional" in terms else secrets & required_variables(catalog, roles))
