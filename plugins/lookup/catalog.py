# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: the tiers of the inventory, with what their descriptors say."""

from __future__ import annotations

DOCUMENTATION = r"""
name: catalog
short_description: The tiers of the inventory, in the order of a rollout
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Reads C(meta/tier.yml) of the collection's roles and of the roles in C(platform_extra_tiers), and makes a tier of each entry of C(platform_apps).
  - A tier without hosts is left out.
"""

EXAMPLES = r"""
- name: Show the tiers of this host
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.catalog').values() | selectattr('hosts', 'contains', inventory_hostname) | map(attribute='name') }}"
"""

RETURN = r"""
_list:
  description:
    - One dictionary of the tiers by name. Each tier has the keys of its descriptor, with their defaults.
    - It also has C(name), C(hosts), C(role) and the role's C(path), C(hooks) (the role's task files), C(clients) (the tiers that use it), and C(prefix), with
      which the names of the variables that the role sets begin.
    - C(size) is the size that fits its hosts, and C(limits) has the values of the descriptor's C(sizes) at that size.
  type: list
  elements: dict
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        return [catalog_of(variables or {}, self._templar)]
