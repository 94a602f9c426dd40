# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks each host's variables and secrets against what its roles need."""

from __future__ import annotations

import itertools
import typing as t

from ansible.parsing.vault import EncryptedString

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import inventory_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.local_files import is_sops, is_vaulted
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.options import role_options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import texts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.former_switches import ALWAYS_ON
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.host_views import CONNECTION, HostView, Resolver
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_secrets, required_variables, role_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import check_secret_templates, origin, reached, templates_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secrets import SECRET_NAME, check_secrets, missing_secret
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.variables import (
    check_format,
    check_problems,
    check_role_variables,
    check_unknown,
    fault_from_error,
    has_nested_secret,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

# The role of all applications. Inventories use its name as a prefix for variables of their own.
APPLICATION_ROLE = "app"


class VariableChecks:
    """``known`` are all tiers, also those that the inventory lacks. ``required`` are the variables that it has to set."""

    def __init__(self, resolver: Resolver, known: Catalog, required: t.AbstractSet[str]) -> None:
        self.resolver, self.known, self.required = resolver, known, required

    def check_variables(self, findings: Findings, views: list[HostView], secrets: set[str]) -> None:
        known = {name for role in self.resolver.roles.values() for name in role.options}
        known |= {row["name"] for entry in self.known.values() for row in entry["validation"]["variables"]}
        known |= {name for role in self.resolver.roles for name in self.resolver.role_files(role)}
        known |= ALWAYS_ON.keys()
        hidden_options = secrets | {name for role in self.resolver.roles.values() for name, spec in role.options.items() if has_nested_secret(spec)}
        # The prefix of a tier that the inventory does not have may be that of the user's own role.
        unused = {role_name(entry) for entry in self.known.values()} - {role for view in views for role in view.roles}
        prefixes = [role.name for key, role in self.resolver.roles.items() if role.options and role.name != APPLICATION_ROLE and key not in unused]
        for view in views:
            missing: set[str] = set()
            for role in view.roles:
                for name, option in role_options(self.resolver.roles[role].path).items():
                    if name in view.values:
                        view.values[name] = check_format(findings, view.name, option, view.values[name], name in secrets)
                options = {name: {**spec, "required": name in self.required} for name, spec in self.options(view, role).items()}
                missing |= check_role_variables(findings, view.name, self.resolver.roles[role].name, options, view.values, view.problems, secrets)
            for name in self.wanted_secrets(view, secrets):
                if name in missing or (not view.values.get(name) and name not in view.problems and not view.raw.get(name)):
                    missing.add(name)
                    missing_secret(findings, name, [view.name])
            # Images that are missing are reported as such, not as what is missing in the variables that use them.
            images = view.values.get("platform_images")
            run = {name for entry in (*self.known.values(), *view.tiers.values()) for choice in entry["images"] for name in choice.split("|")}
            missing |= {name for name in run if isinstance(images, dict) and not images.get(name)}
            check_problems(findings, view.name, view.problems, missing, hidden_options)

            def shown(name: str, view: HostView = view) -> str:
                value = view.raw[name]
                hidden = name in secrets or bool(SECRET_NAME.search(name)) or isinstance(value, EncryptedString)
                return show(value, hidden)

            check_unknown(findings, view.name, self.resolver.inventory_variables(view), known, prefixes, shown)

    def options(self, view: HostView, role: str) -> dict[str, dict[str, t.Any]]:
        """The options of a role, and the variables that only the descriptors of its tiers name."""
        specified = {name for other in view.roles for name in self.resolver.roles[other].options}
        named = [row["name"] for entry in view.tiers.values() if role_name(entry) == role for row in entry["validation"]["variables"]]
        return {**{name: {"type": "raw"} for name in named if name not in specified}, **self.resolver.roles[role].options}

    def wanted_secrets(self, view: HostView, secrets: set[str]) -> list[str]:
        """Required secrets that a host's roles use: their own, and those of other roles that stand in their templates."""
        # Hosts also log in to a registry that the platform does not run.
        required = (self.required & secrets) | ({"platform_registry_password"} if view.values.get("platform_registry") else set())
        return sorted({name for role in view.roles for name in required & (self.resolver.roles[role].words | set(self.options(view, role)))})

    def check_secrets(self, findings: Findings, views: list[HostView], hosts: dict[str, t.Any], plain_files: dict[str, str]) -> None:
        raw = {view.name: view.raw for view in views}
        # Also those of tiers that the inventory does not have yet.
        strict = required_variables(self.known, self.resolver.roles) & all_secrets(self.resolver.roles)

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

    def check_secret_templates(self, findings: Findings, host: str, raw: dict[str, t.Any], secrets: set[str]) -> None:
        """Only what the platform uses counts: a vault may hold other things."""
        options = {name: spec for role in self.resolver.roles.values() for name, spec in role.options.items()}
        used = reached([*options, *CONNECTION], raw)
        own = [name for name in used if name in secrets or SECRET_NAME.search(name) or has_nested_secret(options.get(name, {}))]
        # What a secret refers to is one too, unless it is an ordinary option. check_apps checks the keys of applications.
        hidden = {name for name in reached(own, raw) if name in own or name not in options} - {"platform_apps"}

        def resolves(text: str) -> bool:
            variables = {name: value for role in self.resolver.roles for name, value in self.resolver.role_files(role).items()}
            try:
                self.resolver.templar.copy_with_new_env(available_variables={**variables, **raw}).template(text)
            except Exception as error:  # filters and lookups raise anything
                # Another variable may be the cause, which has a finding of its own.
                return any(not name.isalnum() and (name.startswith("vault_") or name not in text) for name in fault_from_error(str(error)).undefined)
            return True

        check_secret_templates(findings, host, raw, hidden, options, resolves)

    def inventory_names(self, hosts: t.Iterable[dict[str, t.Any]]) -> tuple[set[str], dict[str, str]]:
        """Names in vaulted files of the inventory, and names with the plain file each stands in."""
        directories = {str(raw["inventory_dir"]) for raw in hosts if raw.get("inventory_dir")}
        vaulted: set[str] = set()
        plain_files: dict[str, str] = {}
        for path in inventory_files(sorted(directories)):
            secret = is_vaulted(path)
            try:
                content = self.resolver.loader.load_from_file(path, cache="all", trusted_as_template=True)
            except Exception:  # Ansible itself has said so when it loaded the inventory
                continue
            for name, value in content.items() if isinstance(content, dict) else ():
                if secret or isinstance(value, EncryptedString) or is_sops(content):
                    vaulted.add(str(name))
                elif any(not self.resolver.templar.is_template(text) for text in texts(value)):
                    plain_files[str(name)] = path
        return vaulted, plain_files
