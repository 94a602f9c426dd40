# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Returns patterns and lists of the hosts that the platform manages: those of tiers, `ops` and `platform`.

Every playbook begins with it. There it checks the inventory's files, and corrects the types of the options.
"""

from __future__ import annotations

DOCUMENTATION = "{name: _hosts, short_description: Private, description: It may change.}"

import multiprocessing
import typing as t

from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx.job_inventory import align_with_project
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off, lock_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import resolved_within
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.ansible_internals import manager_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.extra_variables import normalize_run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import check_size, with_hostvars
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory_checks import check_run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts, single_tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.preload import preload, preload_cluster_client
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge import site_address
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host.tunnel_routes import environment_of, routes_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.written_files import read_again

TERMS = (
    "names",
    "managed",
    "all",
    "none",
    "controller",
    "tunnel",
    "tunnel environment",
    "acting",
    "off",
    "lock hosts",
    "roll call",
    "faulty",
    "state hosts",
    "single tiers",
    "site address",
    "own address",
)
LISTS = ("names", "off", "lock hosts", "state hosts", "single tiers")


def is_roll_call_due(variables: t.Mapping[str, t.Any], templar: t.Any) -> bool:
    is_small = len(variables["groups"]["all"]) < lock_hosts.COUNT
    return not (is_small or templar.template(variables.get("__needs_all_hosts", False)) or hosts_off.are_known())


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        if len(terms) != 1 or terms[0] not in TERMS:
            raise AnsibleLookupError(f"hosts: the terms are {terms!r}; accepted is one of {', '.join(TERMS)}.")
        if terms[0] == "controller":
            normalize_run(self._loader)
            return ["localhost"]
        variables = variables or {}
        if "groups" not in variables:
            # A playbook is being read.
            return [[] if terms[0] in LISTS else "all"]
        if terms[0] == "off":
            return [hosts_off.names()]
        if terms[0] == "acting":
            return hosts_off.acting(variables["groups"].get(kwargs["group"], ())) or ["nobody"]
        if terms[0] == "state hosts":
            return [Inventory(with_hostvars(variables, self._loader), self._templar).value("platform_state_hosts", [])]
        if terms[0] == "single tiers":
            return [single_tiers(catalog_of(variables, self._templar))]
        if terms[0] == "site address":
            return [self.address_of_site(variables)]
        if terms[0] == "own address":
            return [next((edge.address for edge in self.edges(variables) if edge.is_open), "")]
        check_size(variables, self._loader)
        # Every playbook begins with this lookup in a pattern of hosts, which the main process evaluates.
        if multiprocessing.parent_process() is None:
            check_run(variables, self._loader)
            normalize_run(self._loader)
            read_again(variables, self._loader)
            align_with_project(manager_of(variables), self._loader)
            hosts_off.leave_out(manager_of(variables), variables.get("ansible_limit", ""))
        preload(self._loader)
        if terms[0] == "roll call" and not is_roll_call_due(variables, self._templar):
            return ["nobody"]
        if terms[0] in ("all", "none"):
            return ["all" if terms[0] == "all" else "nobody"]
        if terms[0].startswith("tunnel"):
            # Validation needs the tunnel too, and reports what is wrong with an application.
            inventory = Inventory(variables, self._templar)
            file = routes_file(inventory, survey(inventory)[0] if inventory.groups.get("all") else {})
            return [file if terms[0] == "tunnel" else environment_of(file)]
        everybody = list(variables["groups"]["all"])
        try:
            catalog = catalog_of(with_hostvars(variables, self._loader), self._templar) if everybody else {}
        except (AnsibleError, Problem):
            # These plays come before validation, which reports the error with its file and line.
            if terms[0] == "roll call":
                return ["nobody"]
            if terms[0] == "faulty":
                return ["all"]
            raise
        if any(entry["remote"] for entry in catalog.values()):
            preload_cluster_client()
        if terms[0] == "faulty":
            return ["nobody"]
        if terms[0] == "names" and (role := kwargs.get("role")):
            return [sorted({host for entry in catalog.values() if entry["role"] == role for host in entry["hosts"]})]
        managed = managed_hosts(catalog, variables["groups"])
        if terms[0] == "lock hosts":
            hostvars = with_hostvars(variables, self._loader)["hostvars"]
            return [lock_hosts.of_inventory(managed, variables["groups"], hostvars)]
        if terms[0] == "roll call":
            return [",".join(managed) if len(managed) >= lock_hosts.COUNT else "nobody"]
        others = sorted(set(everybody).difference(managed))
        return [managed if terms[0] == "names" else ",!".join(["all", *others])]

    def edges(self, variables: t.Mapping[str, t.Any]) -> list[site_address.EdgeHost]:
        vip = str(Inventory(variables, self._templar).value("platform_vip", ""))
        catalog = catalog_of(variables, self._templar)
        return site_address.edges_of(catalog, variables["groups"], variables["hostvars"], vip)

    def address_of_site(self, variables: t.Mapping[str, t.Any]) -> str:
        value, off = Inventory(variables, self._templar).value, hosts_off.names()
        vip, domain = str(value("platform_vip", "")), str(value("platform_domain", ""))
        present = [edge for edge in self.edges(variables) if edge.name not in off]
        return site_address.chosen(vip, present, lambda: resolved_within(domain, site_address.DNS_SECONDS))
