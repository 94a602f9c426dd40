# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime
import functools
import itertools
import os
import typing as t

from ansible import constants as C
from ansible.errors import AnsibleActionFail
from ansible.parsing.vault import EncryptedString
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tunnel import divert
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import ApplicationError, Inventory, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import registry_logins, source_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import inventory_files, unparsed_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_sops, is_time_zone, is_vaulted, read_optional
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import role_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import number, plain, texts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import origin_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry, managed_hosts, on_host, rolled, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.ports import with_agents
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import extra_sources, own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._host import fingerprints
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.addresses import check_addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.app_files import check_app_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.apps import check_app_clusters, check_apps, check_same_apps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.architecture import Offered, built_for, check_architecture
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.backup import check_backup_place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.ca import check_ca
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.clusters import check_clusters, check_groups, check_unused_groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import ERROR
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.controller_setup import check_agent_keys, check_host_keys, check_packages
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.edge import check_edge_certificate
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.extra_tiers import check_extra_tiers, check_same_tiers, invalid_tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.images import Presence, check_images, check_presence
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.images_fetch import RegistryAccess, registry_presences, source_presence
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.minio import check_access_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.names import check_names
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import COMMON_ROLES, all_roles, all_secrets, required_variables, role_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.people import check_people
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import check_preflight_result
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.prometheus import check_monitored_names
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import count_levels, report, summary
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.resources import check_ports, memory_of, ports_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import accept_risks, check_risks, risks_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import check_secret_templates, origin, reached, templates_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import SECRET_NAME, check_secrets, missing_secret
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.shared_values import SharedValues
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.sources import check_host_names, check_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tiers import tiers_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.timeouts import check_timeouts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.variables import (
    TemplateFault,
    check_format,
    check_problems,
    check_role_variables,
    check_unknown,
    fault_from_error,
    follows_from,
    has_nested_secret,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import scrub, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import check_zones

# The role of all applications. Inventories use its name as a prefix for variables of their own.
APPLICATION_ROLE = "app"
# Provided by a run itself, so that nothing can be said about them before it.
LATER = ("ansible_facts", "rollout")
ISSUED = ("platform_leaf_certificate", "platform_leaf_key")
# How a host is reached, for the message when it cannot be.
CONNECTION = ("ansible_host", "ansible_user", "ansible_port", "ansible_python_interpreter")


class HostView:
    """One host's variables as the roles on it will see them."""

    def __init__(self, name: str, raw: dict[str, t.Any], tiers: Catalog) -> None:
        self.name = name
        self.raw = raw
        self.tiers = tiers
        self.roles = list(dict.fromkeys([*COMMON_ROLES, *map(role_name, tiers.values())]))
        self.values: dict[str, t.Any] = {}
        self.problems: dict[str, TemplateFault] = {}


class ActionModule(ActionBase):
    """Checks the inventory on the controller, and gathers what the hosts said about themselves."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(
            argument_spec={
                "online": {"type": "bool", "default": True},
                "fail": {"type": "bool", "default": True},
                "tiers": {"type": "list", "elements": "str"},
                "checked": {"type": "dict"},
                "preflight": {"type": "dict"},
            },
            required_together=[("checked", "preflight")],
        )
        self._inputs: dict[str, str] = {}
        if args["checked"] is not None:
            findings, hosts, secrets = self._gather(args["checked"], args["preflight"], task_vars)
            stoppable = args["checked"].get("stoppable", [])
        else:
            findings, hosts, secrets = self._check(args["tiers"], args["online"], task_vars)
            self._locate(findings, task_vars)
            stoppable = [name for name, entry in rolled(self._known).items() if entry["validation"]["stoppable"]]
        views = {name: host["risks"] for name, host in hosts.items()}
        risks = {name: {"platform_accept_risks": names} for name, names in views.items()}
        final = accept_risks(findings.sorted(), risks)
        for finding in final:
            for field in ("message", "value", "accepted", "fix"):
                setattr(finding, field, scrub(getattr(finding, field), secrets))
        errors, warnings = count_levels(final)
        text = report(final, hosts)
        result.update(
            changed=False,
            findings=[finding.as_dict() for finding in final],
            hosts=hosts,
            stoppable=stoppable,
            inputs=self._inputs,
            report=text,
            error_count=errors,
            warning_count=warnings,
            msg=f"{summary(final)}.",
        )
        if args["fail"]:
            self._display.display(f"\n{text}\n", color=C.config.get_config_value("COLOR_ERROR" if errors else "COLOR_WARN" if warnings else "COLOR_OK"))
            if errors:
                codes = ", ".join(dict.fromkeys(finding.code for finding in final if finding.level == ERROR))
                result.update(failed=True, msg=f"{summary(final)}, listed above; nothing has been changed: {codes}")
                if not self._task.register:
                    # What nobody asked for as data would push the report off the screen.
                    for name in ("findings", "hosts", "stoppable", "inputs", "report"):
                        result.pop(name)
        return result

    # -- the controller's part --

    def _check(self, asked: list[str] | None, online: bool, task_vars: dict[str, t.Any]) -> tuple[Findings, dict[str, t.Any], set[str]]:
        findings = Findings()
        groups = {name: list(members) for name, members in task_vars["groups"].items()}
        raw = {name: dict(task_vars["hostvars"].raw_get(name)) for name in groups["all"]}
        check_sources(findings, unparsed_sources(task_vars))
        check_same_tiers(findings, {name: values.get("platform_extra_tiers") for name, values in raw.items()})
        given = self._templar.template(task_vars.get("platform_extra_tiers"))
        extra = check_extra_tiers(findings, {} if given is None else plain(given))
        self._known = unplaced([*own_sources(), *extra_sources(extra)])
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
        check_unused_groups(findings, groups, self._known, inventory.flag)
        self._roles = all_roles({**self._known, **catalog})
        self._required = required_variables(catalog, self._roles)
        managed = managed_hosts(catalog, groups)
        check_host_names(findings, groups["all"], set(managed))
        vaulted, plain_files = self._inventory_names(raw.values())
        secrets = vaulted | all_secrets(self._roles)
        shared = {name: task_vars["hostvars"][name] for name in groups["all"]}
        for name in managed:
            raw[name]["hostvars"] = shared
            self._check_secret_templates(findings, name, raw[name], secrets)
        if online and managed:
            divert(self._app_view({**raw[managed[0]], "hostvars": task_vars["hostvars"]}).value("__platform_tunnel", ""))
        architectures: Offered = {}
        directories = sorted({str(values["inventory_dir"]) for values in raw.values() if values.get("inventory_dir")})
        check_app_files(findings, self._loader, inventory_files(directories), inventory.applications())
        view = functools.cache(lambda host: self._app_view({**raw[host], "hostvars": task_vars["hostvars"]}))
        if inventory.applications() or misfits:
            architectures = check_apps(findings, inventory.applications(), catalog, misfits, view, managed[0], online)
        if online and not asked and inventory.value("platform_kubernetes", {}):
            check_app_clusters(findings, inventory, inventory.value("rollout_only", ""))
        catalog = {name: entry for name, entry in catalog.items() if not asked or name in asked}
        tiers = tiers_of(with_agents(catalog, managed))
        # What earlier tasks of the run registered or set is not the inventory's; nothing public tells the two apart.
        manager = getattr(task_vars["hostvars"], "_variable_manager", None)
        volatile = getattr(manager, "_nonpersistent_fact_cache", None) or {}
        self._registered = {str(host): set(names) for host, names in volatile.items()}
        views = self._views(catalog, raw, [] if asked or not catalog else managed)
        hosts = {view.name: view.values for view in views}

        self._check_variables(findings, views, secrets)
        self._check_secrets(findings, views, hosts, plain_files)
        check_access_keys(findings, hosts)
        check_addresses(findings, hosts, [host for tier in tiers.values() if tier.kind == "edge" for host in tier.hosts])
        check_names(findings, hosts, is_time_zone)
        check_timeouts(findings, hosts)
        check_people(findings, hosts)
        check_zones(findings, hosts)
        check_monitored_names(findings, {} if asked else hosts, catalog)
        check_clusters(findings, hosts, tiers)
        check_backup_place(findings, catalog, hosts, view)
        check_ports(findings, hosts, tiers)
        locked = plain(inventory.value("registry_locked", {}))
        self._check_images(findings, hosts, tiers, online, bool(locked))
        self._check_ca(findings, hosts)
        check_edge_certificate(findings, hosts, datetime.datetime.now(datetime.UTC))
        check_risks(findings, hosts, tiers_of({**self._known, **catalog}))

        if online and not asked:
            check_packages(findings, [self._roles[role].path for view in views for role in view.roles])
            check_host_keys(findings, {view.name: view.raw for view in views}, os.environ)
            tries = {host: values.get("host_ssh_max_auth_tries") for host, values in hosts.items()}
            check_agent_keys(findings, tries, ssh.agent_keys(), lambda host: ssh.offers_all_keys(shared[host]))
        # A run of one tier has no fast path.
        if online and not asked and "rollout_only" not in task_vars:
            self._inputs = fingerprints.inputs(catalog, groups, {view.name: self._all_values(view) for view in views})
        shown = {view.name: self._summary(view, tiers) for view in views}
        for each in views:
            own = [name for name, entry in each.tiers.items() if not entry["remote"]]
            built = built_for(locked, [*own, *(choice for entry in each.tiers.values() for choice in entry["images"])])
            shown[each.name]["architectures"] = built | {f"platform_apps.{name}.image": architectures[name] for name in own if name in architectures}
        hidden = {str(text) for view in views for name in view.values if name in secrets or SECRET_NAME.search(name) for text in texts(view.values[name])}
        return findings, shown, hidden

    def _locate(self, findings: Findings, task_vars: dict[str, t.Any]) -> None:
        """Gives each finding the file and line of its variable."""
        variables_of = functools.cache(task_vars["hostvars"].raw_get)
        everybody = task_vars["groups"]["all"]
        for finding in findings.sorted():
            if finding.variable and not finding.origin:
                host = next((name for name in finding.hosts if name in everybody), everybody[0])
                finding.origin = origin_of(variables_of(host), finding.variable)

    def _all_values(self, view: HostView) -> dict[str, t.Any]:
        """Also what the inventory sets for roles that the host does not run, since a role may read that too."""
        given = {name: view.raw[name] for name in self._inventory_variables(view) - view.values.keys()}
        known = {name for role in self._roles.values() for name in role.options}
        templar, found = self._app_view(view.raw).templar, {}
        for name in sorted(name for name in given if name in known or name.startswith("__") and name != "__platform_catalog"):
            try:
                found[name] = plain(templar.template(given[name]))
            except Exception:  # filters and lookups raise anything
                found[name] = fingerprints.UNKNOWN
        return {**found, **view.values}

    def _app_view(self, variables: dict[str, t.Any]) -> Inventory:
        variables = {**self._role_files("platform")[0], **variables}
        return Inventory(variables, self._templar.copy_with_new_env(available_variables=variables))

    def _check_secret_templates(self, findings: Findings, host: str, raw: dict[str, t.Any], secrets: set[str]) -> None:
        """Only what the platform uses counts: a vault may hold other things."""
        options = {name: spec for role in self._roles.values() for name, spec in role.options.items()}
        used = reached([*options, *CONNECTION], raw)
        own = [name for name in used if name in secrets or SECRET_NAME.search(name) or has_nested_secret(options.get(name, {}))]
        # What a secret refers to is one too, unless it is an ordinary option. check_apps checks the keys of applications.
        hidden = {name for name in reached(own, raw) if name in own or name not in options} - {"platform_apps"}

        def resolves(text: str) -> bool:
            variables = {name: value for role in self._roles for name, value in self._role_files(role)[0].items()}
            try:
                self._templar.copy_with_new_env(available_variables={**variables, **raw}).template(text)
            except Exception as error:  # filters and lookups raise anything
                # Another variable may be the cause, which has a finding of its own.
                return any(not name.isalnum() and (name.startswith("vault_") or name not in text) for name in fault_from_error(str(error)).undefined)
            return True

        check_secret_templates(findings, host, raw, hidden, options, resolves)

    def _views(self, catalog: Catalog, variables: dict[str, dict[str, t.Any]], managed: list[str]) -> list[HostView]:
        trees = {role: self._role_files(role) for role in self._roles}
        self._shared = SharedValues()
        views = []
        for name in dict.fromkeys([*(host for entry in catalog.values() for host in entry["hosts"]), *managed]):
            raw = variables[name]
            if not raw.get("ansible_facts"):
                # Its absence gives an error that names it, instead of one about an attribute.
                raw.pop("ansible_facts", None)
            view = HostView(name, raw, on_host(catalog, name))
            for role in COMMON_ROLES:
                self._resolve(view, role, trees)
            for entry in view.tiers.values():
                self._resolve(view, role_name(entry), trees, entry)
            # check_apps names the application and the key, and shows no secret.
            view.problems.pop("platform_apps", None)
            views.append(view)
        return views

    def _role_files(self, role: str) -> tuple[dict[str, t.Any], dict[str, t.Any]]:
        loaded = []
        for kind in ("defaults", "vars"):
            path = os.path.join(self._roles[role].path, kind, "main.yml")
            content = self._loader.load_from_file(path, cache="all", trusted_as_template=True) if os.path.isfile(path) else None
            loaded.append(content or {})
        return loaded[0], loaded[1]

    def _chain(self, role: str) -> list[str]:
        """A role and those it depends on, these first."""
        chain: list[str] = []
        for dependency in self._roles[role].dependencies if role in self._roles else ():
            chain += [item for item in self._chain(dependency) if item not in chain]
        return [*chain, role]

    def _resolve(self, view: HostView, role: str, trees: dict[str, tuple[dict[str, t.Any], dict[str, t.Any]]], entry: Entry | None = None) -> None:
        variables: dict[str, t.Any] = {}
        chain = [item for item in dict.fromkeys(["platform", *self._chain(role)]) if item in trees]
        for item in chain:
            variables.update(trees[item][0])
        variables.update(view.raw)
        for item in chain:
            variables.update(trees[item][1])
        variables["tier"] = entry["name"] if entry else role
        # Issued by the run, and dear to open: nothing is judged by them here.
        variables.update((name, "") for name in ISSUED if name not in view.raw)
        templar = self._templar.copy_with_new_env(available_variables=variables)
        named = [*entry["memory"], *(port["variable"] for port in entry["ports"]), *(row["name"] for row in entry["validation"]["variables"])] if entry else []
        for name in [*self._roles[role].options, *named]:
            if name not in variables or name in view.values or name in view.problems:
                continue
            try:
                view.values[name] = self._shared.resolve(name, variables, lambda value: plain(templar.template(value)))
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

    def _inventory_names(self, hosts: t.Iterable[dict[str, t.Any]]) -> tuple[set[str], dict[str, str]]:
        """Names in vaulted files of the inventory, and names with the plain file each stands in."""
        directories = {str(raw["inventory_dir"]) for raw in hosts if raw.get("inventory_dir")}
        vaulted: set[str] = set()
        plain_files: dict[str, str] = {}
        for path in inventory_files(sorted(directories)):
            secret = is_vaulted(path)
            try:
                content = self._loader.load_from_file(path, cache="all", trusted_as_template=True)
            except Exception:  # Ansible itself has said so when it loaded the inventory
                continue
            for name, value in content.items() if isinstance(content, dict) else ():
                if secret or isinstance(value, EncryptedString) or is_sops(content):
                    vaulted.add(str(name))
                elif any(not self._templar.is_template(text) for text in texts(value)):
                    plain_files[str(name)] = path
        return vaulted, plain_files

    def _check_variables(self, findings: Findings, views: list[HostView], secrets: set[str]) -> None:
        known = {name for role in self._roles.values() for name in role.options}
        known |= {row["name"] for entry in self._known.values() for row in entry["validation"]["variables"]}
        known |= {name for role in self._roles for name in self._role_files(role)[0]}
        hidden_options = secrets | {name for role in self._roles.values() for name, spec in role.options.items() if has_nested_secret(spec)}
        # The prefix of a tier that the inventory does not have may be that of the user's own role.
        unused = {role_name(entry) for entry in self._known.values()} - {role for view in views for role in view.roles}
        prefixes = [role.name for key, role in self._roles.items() if role.options and role.name != APPLICATION_ROLE and key not in unused]
        for view in views:
            missing: set[str] = set()
            for role in view.roles:
                for name, option in role_options(self._roles[role].path).items():
                    if name in view.values:
                        view.values[name] = check_format(findings, view.name, option, view.values[name], name in secrets)
                options = {name: {**spec, "required": name in self._required} for name, spec in self._options(view, role).items()}
                missing |= check_role_variables(findings, view.name, self._roles[role].name, options, view.values, view.problems, secrets)
            for name in self._wanted_secrets(view, secrets):
                if name in missing or (not view.values.get(name) and name not in view.problems and not view.raw.get(name)):
                    missing.add(name)
                    missing_secret(findings, name, [view.name])
            # Images that are missing are reported as such, not as what is missing in the variables that use them.
            images = view.values.get("platform_images")
            run = {name for entry in (*self._known.values(), *view.tiers.values()) for choice in entry["images"] for name in choice.split("|")}
            missing |= {name for name in run if isinstance(images, dict) and not images.get(name)}
            check_problems(findings, view.name, view.problems, missing, hidden_options)

            def shown(name: str, view: HostView = view) -> str:
                value = view.raw[name]
                hidden = name in secrets or bool(SECRET_NAME.search(name)) or isinstance(value, EncryptedString)
                return show(value, hidden)

            check_unknown(findings, view.name, self._inventory_variables(view), known, prefixes, shown)

    def _inventory_variables(self, view: HostView) -> set[str]:
        """What the inventory and the command line define: no facts, results or magic variables of a run."""
        names = {name for name in view.raw if not name.startswith("ansible_")}
        names -= {"groups", "group_names", "hostvars", "inventory_dir", "inventory_file", "inventory_hostname", "inventory_hostname_short"}
        names -= {"omit", "playbook_dir", "play_hosts", "role_name", "role_names", "role_path", "environment"}
        # The artifact of status.yml, which a workflow of AWX passes to the jobs that follow.
        names -= {"platform_status"}
        return names - self._registered.get(view.name, set())

    def _options(self, view: HostView, role: str) -> dict[str, dict[str, t.Any]]:
        """The options of a role, and the variables that only the descriptors of its tiers name."""
        specified = {name for other in view.roles for name in self._roles[other].options}
        named = [row["name"] for entry in view.tiers.values() if role_name(entry) == role for row in entry["validation"]["variables"]]
        return {**{name: {"type": "raw"} for name in named if name not in specified}, **self._roles[role].options}

    def _wanted_secrets(self, view: HostView, secrets: set[str]) -> list[str]:
        """Required secrets that a host's roles use: their own, and those of other roles that stand in their templates."""
        # Hosts also log in to a registry that the platform does not run.
        required = (self._required & secrets) | ({"platform_registry_password"} if view.values.get("platform_registry") else set())
        return sorted({name for role in view.roles for name in required & (self._roles[role].words | set(self._options(view, role)))})

    def _check_secrets(self, findings: Findings, views: list[HostView], hosts: dict[str, t.Any], plain_files: dict[str, str]) -> None:
        raw = {view.name: view.raw for view in views}
        # Also those of tiers that the inventory does not have yet.
        strict = required_variables(self._known, self._roles) & all_secrets(self._roles)

        def own(host: str, name: str) -> bool:
            """Whether the inventory gives the secret, by any name, and does not derive it from another one of the platform."""
            return raw[host].get(name) is not None and not (reached([name], raw[host]) - {name}) & strict

        check_secrets(findings, hosts, strict, own)
        holders: dict[str, list[str]] = {}
        for name, host in itertools.product(sorted(strict), raw):
            holder = origin(name, raw[host])
            if own(host, name) and holder in plain_files and holder in raw[host] and not any(templates_in(raw[host][holder])):
                holders.setdefault(holder, []).append(host)
        for name, concerned in holders.items():
            findings.add(
                "SECRET_PLAIN",
                f"The secret {name} is stored as plain text in {plain_files[name]}.",
                concerned,
                variable=name,
                value=show(str(raw[concerned[0]][name]), True),
                accepted="a value in a file that Ansible Vault encrypts",
                fix="Encrypt the file (ansible-vault encrypt), or move the secret to group_vars/all/vault.yml, and change the secret.",
            )

    def _check_images(self, findings: Findings, hosts: dict[str, t.Any], tiers: Tiers, online: bool, locked: bool) -> None:
        images = check_images(findings, hosts, tiers, locked)
        sources: list[t.Any] = []
        for values in hosts.values():
            listed = values.get("registry_images")
            sources += listed if isinstance(listed, list) else []
        users: dict[str, tuple[str, list[str]]] = {}
        for host, values in hosts.items():
            named = values.get("platform_images")
            for name, reference in named.items() if isinstance(named, dict) else ():
                if reference in images:
                    users.setdefault(reference, (f"platform_images.{name}", []))[1].append(host)
        from_source = {}
        for reference, image in images.items():
            entry = source_for(image, sources)
            from_source[reference] = source_presence(image, str(entry.get("source", "")), online) if entry else Presence(None)
        asked = [image for reference, image in images.items() if not from_source[reference].found] if online else []
        answers = registry_presences(asked, self._registry_access(hosts)) if asked else {}
        for reference, image in images.items():
            source, answer = from_source[reference], answers.get(image, Presence(None))
            if source.found is None and answer.found is False:
                source = Presence(None, "it is not listed in registry_images")
            variable, names = users[reference]
            check_presence(findings, image, reference, variable, names, source, answer)

    def _registry_access(self, hosts: dict[str, t.Any]) -> RegistryAccess:
        values: dict[str, t.Any] = next(iter(hosts.values()), {})
        ca_path = os.path.join(str(values.get("platform_pki_dir") or ""), "ca.crt")
        return RegistryAccess(str(values.get("platform_registry") or ""), registry_logins(hosts), ca_path if os.path.isfile(ca_path) else None)

    def _check_ca(self, findings: Findings, hosts: dict[str, t.Any]) -> None:
        directories: dict[tuple[str, str | None], list[str]] = {}
        for host, values in hosts.items():
            if isinstance(values.get("platform_pki_dir"), str):
                directories.setdefault((values["platform_pki_dir"], values.get("platform_ca_passphrase")), []).append(host)
        now = datetime.datetime.now(datetime.UTC)
        for (directory, passphrase), names in directories.items():
            try:
                certificate = read_optional(os.path.join(directory, "ca.crt"))
                key = read_optional(os.path.join(directory, "ca.key"))
            except OSError as error:
                fields = {"variable": "platform_pki_dir", "value": show(directory), "accepted": "files that the controller's user may read"}
                findings.add("CA_UNREADABLE", f"The private CA cannot be read: {error}", names, fix="Correct owner and mode of the files.", **fields)
                continue
            if certificate is not None:
                check_ca(findings, certificate, key, passphrase if isinstance(passphrase, str) else None, now, directory, names)

    def _summary(self, view: HostView, tiers: Tiers) -> dict[str, t.Any]:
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

    # -- the hosts' part --

    def _gather(self, checked: dict[str, t.Any], preflight: dict[str, t.Any], task_vars: dict[str, t.Any]) -> tuple[Findings, dict[str, t.Any], set[str]]:
        findings = Findings()
        for finding in checked.get("findings", ()):
            findings.add_dict(finding)
        hosts = checked.get("hosts", {})
        for host, answer in preflight.items():
            if host in hosts:
                check_preflight_result(findings, host, hosts[host].get("connection", {}), answer)
                check_architecture(findings, host, answer.get("preflight", {}).get("architecture", ""), hosts[host].get("architectures", {}))
            else:
                # Without a tier it is of interest only if one still runs there.
                left = [finding for finding in answer.get("findings") or () if finding["code"] == "TIER_LEFT"]
                check_preflight_result(findings, host, {}, {"findings": left})
        return findings, hosts, set()
