# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs all checks, for the action validate and for `corrente`. The results are those of the module validate.

Private to this collection.
"""

from __future__ import annotations

import datetime
import functools
import os
import time
import typing as t

from ansible.errors import AnsibleActionFail

from ...module_utils._base import tunnel
from ...module_utils._base.inert import hide_secrets
from .._apps.build import image_name
from .._apps.image import pinned
from .._apps.load import Inventory, survey
from .._base import lock_hosts, ssh
from .._base.advice import for_this_user
from .._base.inventory import inventory_files, run_directory, unparsed_sources
from .._base.local_files import is_time_zone
from .._base.playbook_options import names_in
from .._base.problem import Problem
from .._base.values import plain, texts
from .._catalog.catalog import edge_hosts, managed_hosts, rolled, unplaced
from .._catalog.ports import with_agents
from .._catalog.sources import extra_sources, own_sources
from .._host import fingerprints
from .addresses import check_addresses, check_ssh_addresses
from .api import USER_ROLES
from .app_files import check_app_files
from .apps import check_app_clusters, check_apps, check_data, check_same_apps
from .architecture import Offered, built_for
from .backup import check_backup_place
from .ca import check_ca_files
from .causes import Sources, only_causes
from .clusters import check_clusters, check_groups, check_unused_groups
from .codes import code_of
from .controller_setup import check_agent_keys, check_host_keys, check_packages
from .edge import check_edge_certificate
from .extra_tiers import check_extra_tiers, check_same_tiers, invalid_tier
from .findings import Finding, Findings
from .first_run import before_first_run
from .former_switches import check_former_switches
from .host_variables import VariableChecks
from .host_views import CONNECTION, HostView, Resolver, host_summary, registered_names
from .images import waits_for_images
from .images_fetch import check_image_sources
from .local_vip import check_local_vip
from .mail import check_mail
from .minio import check_access_keys
from .names import check_names, check_public_names
from .needs import all_roles, all_secrets, required_variables
from .notices import check_missing_images, check_protections
from .pasted import check_typed_names, check_typed_values
from .people import check_people
from .placeholders import check_placeholders
from .postgresql_extensions import check_extensions
from .preflight import with_preflight
from .prometheus import check_monitored_names
from .report import count_levels, report, summary
from .resources import check_ports
from .risks import accept_risks, accept_single_members, check_risks
from .root_login import check_logins
from .secret_owners import check_secret_owners
from .secrets import SECRET_NAME
from .site_address import check_site_address, wanted_of
from .sources import check_host_names, check_sources, locate
from .superseded import check_superseded
from .tiers import tiers_of
from .timeouts import check_timeouts
from .vip_advice import name_the_ways
from .zones import check_zones


def sources_of(host: str, raw: dict[str, t.Any], resolver: Resolver, inventory: Inventory) -> Sources:
    defaults: dict[str, t.Any] = {}
    for role in resolver.roles:
        defaults.update({**resolver.role_files(role), **resolver.role_files(role, "vars")})
    presets = {name: defaults[f"__{name}_entry"] for name in inventory.presets}
    names = resolver.inventory_variables(HostView(host, raw, {})) | raw.keys() & set(CONNECTION)
    return Sources({name: raw[name] for name in names if not name.startswith("__")}, defaults, presets)


class Validation:
    """``variables`` are those of a task on any host. A run that ``only_checks`` needs no secrets and no images."""

    def __init__(self, variables: dict[str, t.Any], templar: t.Any, loader: t.Any, only_checks: bool = False) -> None:
        self._only_checks = only_checks
        self._variables, self._templar, self._loader = variables, templar, loader
        self._inputs: dict[str, str] = {}
        self._applications: t.Mapping[str, t.Any] = {}
        # Those of the last result.
        self.findings: list[Finding] = []

    def of_inventory(self, tiers: list[str] | None = None, online: bool = True) -> dict[str, t.Any]:
        findings, hosts, secrets = self._check(tiers, online)
        name_the_ways(findings)
        locate(findings, self._variables)
        stoppable = [name for name, entry in rolled(self._known).items() if entry["validation"]["stoppable"]]
        return self._result(findings, hosts, secrets, stoppable)

    def with_hosts(self, checked: dict[str, t.Any], preflight: dict[str, t.Any]) -> dict[str, t.Any]:
        """Adds what the hosts have answered to the result ``checked``."""
        findings, hosts = with_preflight(checked, preflight)
        check_site_address(findings, hosts, preflight)
        # The records of an inventory with errors are not complete.
        if not checked.get("error_count"):
            allowed = names_in(self._templar.template(self._variables.get("leave_data")))
            check_data(findings, checked.get("applications", {}), preflight, allowed)
        return self._result(findings, hosts, set(), checked.get("stoppable", []))

    def _result(
        self,
        findings: Findings,
        hosts: dict[str, t.Any],
        secrets: set[str],
        stoppable: list[str],
    ) -> dict[str, t.Any]:
        risks = {name: {"platform_accept_risks": host["risks"]} for name, host in hosts.items()}
        undecided: set[str] = set()
        # A recovery or a reboot brings back what has run before, and must not wait for a decision.
        if self._variables.get("__validate_as_deployed"):
            undecided = {name for name in findings.codes() if (code := code_of(name)) and code.is_decision}
        self.findings = accept_risks(findings.sorted(), risks, undecided)
        if self._variables.get("__validate_before_images"):
            self.findings = [finding for finding in self.findings if not waits_for_images(finding)]
        for finding in self.findings:
            for field in ("message", "value", "accepted", "fix"):
                if text := getattr(finding, field):
                    setattr(finding, field, hide_secrets(text, secrets))
            finding.fix = finding.fix and for_this_user(finding.fix)
        errors, warnings = count_levels(self.findings)
        return {
            "changed": False,
            "findings": [finding.as_dict() for finding in self.findings],
            "hosts": hosts,
            "stoppable": stoppable,
            "inputs": self._inputs,
            "applications": self._applications,
            "report": report(self.findings, hosts),
            "error_count": errors,
            "warning_count": warnings,
            "msg": f"{summary(self.findings)}.",
        }

    def _check(self, asked: list[str] | None, online: bool) -> tuple[Findings, dict[str, t.Any], set[str]]:
        findings, task_vars = Findings(), self._variables
        groups = {name: list(members) for name, members in task_vars["groups"].items()}
        raw = {name: dict(task_vars["hostvars"].raw_get(name)) for name in groups["all"]}
        check_sources(findings, unparsed_sources(task_vars), self._loader)
        check_same_tiers(findings, {name: values.get("platform_extra_tiers") for name, values in raw.items()})
        given = self._templar.template(task_vars.get("platform_extra_tiers"))
        extra = check_extra_tiers(findings, {} if given is None else plain(given))
        self._known = unplaced([*own_sources(), *extra_sources(extra)])
        options = {name for role in all_roles(self._known).values() for name in role.options}
        if check_typed_names(findings, raw, options) or check_placeholders(findings, raw):
            return findings, {}, set()
        if check_ssh_addresses(findings, raw):
            return findings, {}, set()
        if not check_same_apps(findings, {name: values.get("platform_apps") for name, values in raw.items()}):
            return findings, {}, set()
        inventory = Inventory({**task_vars, "platform_extra_tiers": extra}, self._templar)
        try:
            catalog, misfits = survey(inventory)
        except Problem as error:
            invalid_tier(findings, error)
            return findings, {}, set()
        for values in raw.values():
            # Defaults that read the catalog get the one without what is reported as wrong.
            values.update({"platform_extra_tiers": extra, "__platform_catalog": catalog})
        if unknown := [name for name in asked or () if name not in self._known and name not in catalog]:
            raise AnsibleActionFail(f"tiers names {', '.join(unknown)}. Accepted are: {', '.join({**self._known, **catalog})}.")
        check_groups(findings, groups, catalog, self._known, asked or extra)
        check_former_switches(findings, inventory, groups["all"])
        check_unused_groups(findings, groups, self._known, inventory.flag)
        roles = all_roles({**self._known, **catalog})
        resolver = Resolver(self._templar, self._loader, roles, registered_names(task_vars))
        checks = VariableChecks(resolver, self._known, required_variables(catalog, roles))
        managed = managed_hosts(catalog, groups)
        check_host_names(findings, groups["all"], set(managed))
        vaulted, plain_files = checks.inventory_names(raw.values())
        secrets = vaulted | all_secrets(roles)
        shared = {name: task_vars["hostvars"][name] for name in groups["all"]}
        for name in managed:
            raw[name]["hostvars"] = shared
            checks.check_secret_templates(findings, name, raw[name], secrets)
        if online and managed:
            tunnel.use(resolver.app_view({**raw[managed[0]], "hostvars": task_vars["hostvars"]}).value("__platform_tunnel", ""))
        architectures: Offered = {}
        directories = sorted({str(values["inventory_dir"]) for values in raw.values() if values.get("inventory_dir")})
        check_app_files(findings, self._loader, inventory_files(directories), inventory.applications())
        view = functools.cache(lambda host: resolver.app_view({**raw[host], "hostvars": task_vars["hostvars"]}))
        whole = catalog
        catalog = {name: entry for name, entry in catalog.items() if not asked or name in asked}
        tiers = tiers_of(with_agents(catalog, managed))
        views = resolver.views(catalog, raw, [] if asked or not catalog else managed)
        hosts = {view.name: view.values for view in views}

        checks.check_variables(findings, views, secrets)
        checks.check_secrets(findings, views, hosts, plain_files)
        accept_single_members(hosts, catalog)
        check_secret_owners(findings, inventory)
        check_access_keys(findings, hosts)
        check_addresses(findings, hosts, [host for tier in tiers.values() if tier.kind == "edge" for host in tier.hosts])
        check_local_vip(findings, hosts, catalog)
        check_names(findings, hosts, is_time_zone, edge_hosts(catalog))
        routed = {route["host"] for entry in whole.values() for route in entry["routes"] if route["host"]}
        check_public_names(findings, hosts, sorted(routed))
        # A run of some tiers does not set up the hosts.
        if not asked and "rollout_only" not in task_vars:
            check_logins(findings, hosts)
        check_timeouts(findings, hosts)
        check_people(findings, hosts)
        check_mail(findings, hosts)
        check_zones(findings, hosts)
        check_monitored_names(findings, {} if asked else hosts, catalog)
        check_clusters(findings, hosts, tiers)
        check_backup_place(findings, catalog, hosts, view)
        check_ports(findings, hosts, tiers)
        locked = plain(inventory.value("registry_locked", {}))
        check_image_sources(findings, hosts, tiers, online, bool(locked))
        check_extensions(findings, hosts, locked)
        check_ca_files(findings, hosts)
        check_edge_certificate(findings, hosts, datetime.datetime.now(datetime.UTC))
        check_risks(findings, hosts, tiers_of({**self._known, **catalog}))
        if catalog and not asked:
            stated = {name for values in raw.values() for name in values}
            waiting = [entry for name, entry in survey(inventory, all_images=True)[0].items() if name not in catalog]
            check_missing_images(findings, waiting, task_vars.get("inventory_dir") or "")
            check_protections(findings, stated, task_vars.get("inventory_dir") or "")
            zones = {host: str(values.get("platform_zone", "")) for host, values in hosts.items()}
            three = lock_hosts.chosen(managed, groups.get("ops", ()), "", lambda host: zones.get(host, ""))
            check_superseded(findings, raw[managed[0]], catalog, three)

        # Late, since `corrente` asks the registries meanwhile.
        if inventory.applications() or misfits:
            names = inventory.applications()
            architectures, self._applications = check_apps(findings, names, whole, misfits, view, managed[0], online)
        if online and not asked and inventory.value("platform_kubernetes", {}):
            check_app_clusters(findings, inventory, inventory.value("rollout_only", ""))
        if online and not asked:
            check_packages(findings, [roles[role].path for view in views for role in view.roles])
            check_host_keys(findings, {view.name: view.raw for view in views}, os.environ)
            tries = {host: values.get("host_ssh_max_auth_tries") for host, values in hosts.items()}
            check_agent_keys(findings, tries, ssh.agent_keys(), lambda host: ssh.offers_all_keys(shared[host]))
        # A run of one tier has no fast path.
        if online and not asked and "rollout_only" not in task_vars and not misfits:
            unknown_values = dict.fromkeys(resolver.overridden(task_vars), fingerprints.UNKNOWN)
            resolved = {view.name: resolver.all_values(view) | unknown_values for view in views}

            def pin(reference: str) -> str:
                return pinned(inventory.updated(reference), run_directory())

            self._inputs = fingerprints.inputs(catalog, groups, resolved, pin, time.time())
        shown = {view.name: host_summary(view, tiers) for view in views}
        for host in edge_hosts(catalog):
            shown[host]["edge"] = wanted_of(host, hosts[host], whole, groups)
        for each in views:
            own = [name for name, entry in each.tiers.items() if not entry["remote"]]
            built = built_for(locked, [*own, *map(image_name, own), *(choice for entry in each.tiers.values() for choice in entry["images"])])
            shown[each.name]["architectures"] = built | {f"platform_apps.{name}.image": architectures[name] for name in own if name in architectures}
        hidden = {str(text) for view in views for name in view.values if name in secrets or SECRET_NAME.search(name) for text in texts(view.values[name])}
        findings = only_causes(findings, lambda host: sources_of(host, raw[host], resolver, inventory))
        check_typed_values(findings, raw, {*options, *CONNECTION} - secrets - {"platform_apps"})
        makes_missing = managed and inventory.flag(managed[0], "platform_make_missing")
        if makes_missing and not inventory.names_in("platform_images"):
            stated = {name for values in raw.values() for name in values}
            findings = before_first_run(findings, stated, self._only_checks)
        # These are part of a secret variable, and findings list them as what is accepted.
        return findings, shown, hidden - set(USER_ROLES)
