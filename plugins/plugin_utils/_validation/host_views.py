# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves each host's variables as its roles will see them."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import ApplicationError, Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import KEYS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import Role
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import number, plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry, on_host
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import role_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import fingerprints
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import COMMON_ROLES, role_names
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.resources import memory_of, ports_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import risks_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.shared_values import SharedValues
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.variables import (
    TemplateFault,
    fault_from_error,
    follows_from,
)

from .._base import ansible_internals

# Provided by a run itself, so that nothing can be said about them before it.
LATER = ("ansible_facts", "rollout")
ISSUED = ("platform_leaf_certificate", "platform_leaf_key")
# How a host is reached, for the message when it cannot be.
CONNECTION = (
    "ansible_host",
    "ansible_user",
    "ansible_ssh_user",
    "ansible_port",
    "ansible_ssh_port",
    "ansible_python_interpreter",
)


class HostView:
    """One host's variables as the roles on it will see them."""

    def __init__(self, name: str, raw: dict[str, t.Any], tiers: Catalog) -> None:
        self.name = name
        self.raw = raw
        self.tiers = tiers
        of_tiers = [role for entry in tiers.values() for role in role_names(entry)]
        self.roles = list(dict.fromkeys([*COMMON_ROLES, *of_tiers]))
        self.values: dict[str, t.Any] = {}
        self.problems: dict[str, TemplateFault] = {}


def registered_names(task_vars: t.Mapping[str, t.Any]) -> dict[str, set[str]]:
    """What earlier tasks of the run registered or set is not the inventory's. Nothing public tells the two apart."""
    volatile, included = ansible_internals.set_by_tasks(task_vars["hostvars"])
    found = {str(host): set(names) for host, names in volatile.items()}
    # A role that has run loads private variables by include_vars, as on the host that builds a first run's images.
    for host, names in included.items():
        found.setdefault(str(host), set()).update(name for name in names if name.startswith("__"))
    return found


class Resolver:
    """``registered`` has, by host, the names that earlier tasks of the run have set."""

    def __init__(self, templar: t.Any, loader: t.Any, roles: t.Mapping[str, Role], registered: t.Mapping[str, set[str]]) -> None:
        self.templar, self.loader, self.roles, self.registered = templar, loader, roles, registered
        self.shared = SharedValues()

    def views(self, catalog: Catalog, variables: dict[str, dict[str, t.Any]], managed: list[str]) -> list[HostView]:
        views = []
        for name in dict.fromkeys([*(host for entry in catalog.values() for host in entry["hosts"]), *managed]):
            raw = variables[name]
            if not raw.get("ansible_facts"):
                # Its absence gives an error that names it, instead of one about an attribute.
                raw.pop("ansible_facts", None)
            # An earlier sequence may have left it without the name of a run.
            raw.pop("rollout", None)
            view = HostView(name, raw, on_host(catalog, name))
            for role in COMMON_ROLES:
                self.resolve(view, role)
            for entry in view.tiers.values():
                for role in role_names(entry):
                    self.resolve(view, role, entry)
            # check_apps names the application and the key, and shows no secret.
            view.problems.pop("platform_apps", None)
            views.append(view)
        return views

    def role_files(self, role: str, kind: str = "defaults") -> t.Mapping[str, t.Any]:
        return role_variables(self.loader, self.roles[role].path, kind)

    def chain(self, role: str) -> list[str]:
        """A role and those it depends on, these first."""
        chain: list[str] = []
        for dependency in self.roles[role].dependencies if role in self.roles else ():
            chain += [item for item in self.chain(dependency) if item not in chain]
        return [*chain, role]

    def resolve(self, view: HostView, role: str, entry: Entry | None = None) -> None:
        variables: dict[str, t.Any] = {}
        chain = [item for item in dict.fromkeys(["platform", *self.chain(role)]) if item in self.roles]
        for item in chain:
            variables.update(self.role_files(item))
        variables.update(view.raw)
        for item in chain:
            variables.update(self.role_files(item, "vars"))
        variables["tier"] = entry["name"] if entry else role
        # Issued by the run, and dear to open: nothing is checked by them here.
        variables.update((name, "") for name in ISSUED if name not in view.raw)
        templar = self.templar.copy_with_new_env(available_variables=variables)
        named = [*entry["memory"], *(port["variable"] for port in entry["ports"]), *(row["name"] for row in entry["validation"]["variables"])] if entry else []
        for name in [*self.roles[role].options, *named]:
            if name not in variables or name in view.values or name in view.problems:
                continue
            try:
                view.values[name] = self.shared.resolve(name, variables, lambda value: plain(templar.template(value)))
            except Exception as error:  # filters and lookups raise anything; each becomes a finding
                later = [*LATER, *([str(view.values["platform_pki_dir"])] if view.values.get("platform_pki_dir") else [])]
                view.problems[name] = fault_from_error(str(error), later, str(variables[name]))
                if follows_from(error, ApplicationError):
                    view.problems[name] = TemplateFault("", later=True)
        if role == "platform":
            for name in CONNECTION:
                if name in variables:
                    try:
                        view.values[name] = plain(templar.template(variables[name]))
                    except Exception as error:
                        view.problems[name] = fault_from_error(str(error), LATER)

    def app_view(self, variables: dict[str, t.Any]) -> Inventory:
        variables = {**self.role_files("platform"), **variables}
        return Inventory(variables, self.templar.copy_with_new_env(available_variables=variables))

    def inventory_variables(self, view: HostView) -> set[str]:
        """What the inventory and the command line define: no facts, results or magic variables of a run."""
        names = {name for name in view.raw if not name.startswith("ansible_")}
        names -= {"groups", "group_names", "hostvars", "inventory_dir", "inventory_file", "inventory_hostname", "inventory_hostname_short"}
        names -= {"omit", "playbook_dir", "play_hosts", "role_name", "role_names", "role_path", "environment"}
        # Artifacts, which a workflow of AWX passes to the jobs that follow.
        names -= {"platform_status", "platform_report"}
        # `corrente` gives these to the playbook that goes on with its run.
        names -= {"rollout_sequence", "rollout_command", "rollout_only"}
        return names - self.registered.get(view.name, set())

    def all_values(self, view: HostView) -> dict[str, t.Any]:
        """Also what the inventory sets for roles that the host does not run, since a role may read that too."""
        given = {name: view.raw[name] for name in self.inventory_variables(view) - view.values.keys()}
        known = {name for role in self.roles.values() for name in role.options}
        app, found = self.app_view(view.raw), {}
        for name in sorted(name for name in given if name in known or name.startswith("__") and name != "__platform_catalog"):
            try:
                found[name] = self.shared.resolve(name, app.variables, lambda value: plain(app.templar.template(value)))
            except Exception:  # filters and lookups raise anything
                found[name] = fingerprints.UNKNOWN
        return self.with_presets({**found, **view.values}, view)

    def with_presets(self, values: dict[str, t.Any], view: HostView) -> dict[str, t.Any]:
        """The entries of presets in place of their variables, so that those count for one application only.

        An entry with `extends` is written out, so that it changes with the other one.
        """
        inventory = self.app_view(view.raw)
        # The user's own entries may name an image that is not locked yet.
        if values.get("platform_apps") is fingerprints.UNKNOWN:
            return values
        entries = dict(values.get("platform_apps") or {})
        extending = [name for name, entry in entries.items() if isinstance(entry, dict) and "extends" in entry]
        derived = {*inventory.presets, *extending}
        if not derived:
            return values
        for name in derived & view.tiers.keys():
            try:
                entries[name] = plain(inventory.application(name, KEYS))
            except Exception:  # a wrong variable has its own finding
                return {**values, "platform_apps": fingerprints.UNKNOWN}
        own = {option for name in inventory.presets for option in self.roles[name].options}
        found = {name: value for name, value in values.items() if name not in own}
        return {**found, "platform_apps": dict(sorted(entries.items()))}

    def overridden(self, task_vars: t.Mapping[str, t.Any]) -> list[str]:
        """The options that a playbook sets for this play, so that they are in no host's view."""
        given, found = task_vars["hostvars"].raw_get(task_vars["inventory_hostname"]), []
        for role in self.roles.values():
            found += [name for name in role.options if task_vars.get(name) != given.get(name)]
        return found


def host_summary(view: HostView, tiers: Tiers) -> dict[str, t.Any]:
    """What the check of the host itself needs, and what a later report says about it."""
    values = view.values
    mine = {name: tiers[name] for name in view.tiers}
    memory = memory_of(values, mine)
    return {
        "tiers": list(mine),
        "address": values.get("platform_address"),
        "pki": values.get("platform_pki_dir"),
        "zone": values.get("platform_zone"),
        "root": values.get("platform_root") or "/srv/platform",
        "ports": ports_of(view.name, values, tiers),
        "memory": memory,
        "memory_mib": int(sum(memory.values()) + number(values.get("platform_memory_reserve_mib"), 0)),
        "disk_gib": number(values.get("platform_minimum_disk_gib"), 0),
        "inodes": int(number(values.get("platform_minimum_inodes"), 0)),
        "clock_tolerance": number(values.get("platform_clock_tolerance"), 5),
        "risks": risks_of(values),
        "connection": {name: values[name] for name in CONNECTION if values.get(name) is not None},
    }
