# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: the backends and routes of the edge."""

from __future__ import annotations

DOCUMENTATION = r"""
name: edge_routing
short_description: The backends and routes of the edge, from the tier descriptors
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - For the templates of the role C(edge). Reads C(backend) and C(routes) of each tier in the inventory.
  - The variables C(edge_<backend>_members), C(_slots), C(_health_path) and C(_timeout_seconds) replace what follows from there, where they are defined.
"""

EXAMPLES = r"""
- name: Show the host names that have routes of their own
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.edge_routing').sites | select }}"
"""

RETURN = r"""
_list:
  description: One dictionary with C(backends), each with its C(servers), and C(sites), the routes by host name and by location of nginx.
  type: list
  elements: dict
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.filter.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.load import Inventory, catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.routing import routing


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        inventory = Inventory(variables or {}, self._templar)
        catalog = catalog_of(variables or {}, self._templar)
        return [routing(catalog, inventory.value("platform_domain", ""), lambda host: addresses([host], inventory.variables["hostvars"])[0], inventory.value)]
