# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: what a run of site.yml can leave out."""

from __future__ import annotations

DOCUMENTATION = r"""
name: fast_path
short_description: What a run of site.yml can leave out
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Compares the fingerprints of this run's inputs with what the inspection of the hosts has found. It needs the results of C(playbooks/validate.yml).
  - Nothing is left out, and nothing is recorded, with C(--limit) or where C(platform_fast_path) is false.
"""

EXAMPLES = r"""
- name: Show the tiers that need no staging
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.fast_path').tiers }}"
"""

RETURN = r"""
_list:
  description:
    - One dictionary. C(systems) has the hosts whose system is unchanged, and C(tiers) the unchanged tiers.
    - C(staged) has by host the variables that staging those tiers would set, and C(record) the fingerprints that a host has to record after the run.
  type: list
  elements: dict
"""

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import SYSTEM
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import left_out
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.fingerprints import host_inputs, skipped


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        variables = variables or {}
        value, catalog = Inventory(variables, self._templar).value, catalog_of(variables, self._templar)
        checked = value("validate_checked", {})
        hosts = checked.get("hosts", {}) if boolean(value("platform_fast_path", True), strict=False) and not left_out(variables) else {}
        wanted = {host: host_inputs(checked["inputs"], catalog, host, str(told["pki"])) for host, told in hosts.items()}
        seen = {host: plain(variables["hostvars"][host].get("validate_asked", {}).get("unchanged", {})) for host in hosts}
        found = skipped(catalog, wanted, seen, value("platform_restart", ""))
        left = {host: {SYSTEM if host in found["systems"] else "", *found["tiers"]} for host in hosts}
        staged = {host: {f"{tier}_release": seen[host][tier]["staged"] for tier in found["tiers"] if tier in wanted[host]} for host in hosts}
        return [{**found, "staged": staged, "record": {host: parts for host, parts in wanted.items() if parts.keys() - left[host]}}]
