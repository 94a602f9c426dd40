# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Returns the names of the secrets that the inventory's tiers require, or with `optional` all that they know.

For an inventory without tiers it returns those of all tiers of the collection.
"""

from __future__ import annotations

DOCUMENTATION = "{name: _secret_names, short_description: Private, description: It may change.}"

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles, all_secrets, required_variables


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[str]:
        catalog = catalog_of(variables or {}, self._templar) or unplaced(own_sources())
        roles = all_roles(catalog)
        secrets = all_secrets(roles)
        return sorted(secrets if "optional" in terms else secrets & required_variables(catalog, roles))
