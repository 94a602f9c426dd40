# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: hosts
short_description: The address of the platform's registry
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Returns C(platform_registry), also outside a role. Each inventory's C(images.lock.yml) uses it.
options:
  _terms:
    description: It has to be V(registry).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show the registry's address
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.hosts', 'registry') }}"
"""

RETURN = r"""
_raw:
  description: The host and the port.
  type: list
  elements: str
"""

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import registry_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import shared_defaults


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[str]:
        if terms != ["registry"]:
            raise AnsibleLookupError(f"hosts: the terms are {terms!r}; accepted is registry.")
        return [registry_of(variables or {}, self._templar, self._loader, shared_defaults()["platform_registry"])]
