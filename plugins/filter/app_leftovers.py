# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: app_leftovers
short_description: Applications that hosts still have and the inventory no longer asks for
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Compares the catalog with the fact C(ansible_local.platform) of each host. A host whose facts were not gathered has nothing to remove.
positional: hostvars
options:
  _input:
    description: The result of the lookup P(novacorrente.platform.catalog#lookup).
    type: dict
    required: true
  hostvars:
    description: The magic variable C(hostvars).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show what site.yml would remove
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.app_leftovers(hostvars) }}"
"""

RETURN = r"""
_value:
  description: For each host that has any, the names of its C(members) and of the timers of its C(jobs).
  type: dict
  sample: {app1: {members: [nightly], jobs: [nightly]}}
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import fact_of, leftovers


def app_leftovers(catalog: t.Any, hostvars: t.Any) -> dict[str, dict[str, list[str]]]:
    return leftovers(catalog, {host: fact_of(hostvars[host]) for host in hostvars})


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"app_leftovers": app_leftovers}
