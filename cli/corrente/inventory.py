# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads an inventory as Ansible does, without its executor."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t

from ansible import constants
from ansible.errors import AnsibleError, AnsibleParserError
from ansible.inventory.manager import InventoryManager
from ansible.parsing import vault
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.vars import host_group_vars
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import load, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import inventory_checks
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import (
    source_error,
    source_files,
    syntax_error,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, role_variables
from corrente import vault_password
from corrente.errors import Failure, Unreadable
from corrente.project import Project
from corrente.user_text import within_limits

SETTINGS = vars(constants)
VARS_PLUGINS = list(SETTINGS["VARIABLE_PLUGINS_ENABLED"])


class Loader(DataLoader):
    def __init__(self, project: Project, needs_secrets: bool) -> None:
        super().__init__()
        self.project, self.needs_secrets = project, needs_secrets

    def load_from_file(self, file_name: str, *more: t.Any, **options: t.Any) -> t.Any:
        try:
            return super().load_from_file(file_name, *more, **options)
        except vault.AnsibleVaultError:
            if not self.needs_secrets:
                return {}
            configured = [SETTINGS["DEFAULT_VAULT_PASSWORD_FILE"], *SETTINGS["DEFAULT_VAULT_IDENTITY_LIST"]]
            source = vault_password.source_of(self.project.root, self.project.directory.name, configured)
            raise vault_password.failure(file_name, source) from None
        except AnsibleParserError as error:
            cause = syntax_error(DataLoader(), [file_name]) or f"{file_name}: {error}"
            raise Unreadable(cause, "Correct it.") from None


@functools.cache
def vault_secrets(needed: bool) -> list[tuple[str, t.Any]]:
    """The passwords that ansible.cfg and the environment name."""
    found: list[tuple[str, t.Any]] = []
    for identity in filter(None, [*SETTINGS["DEFAULT_VAULT_IDENTITY_LIST"], SETTINGS["DEFAULT_VAULT_PASSWORD_FILE"]]):
        label, source = identity.split("@", 1) if "@" in identity else ("default", identity)
        # A file that then cannot be opened has its own error.
        with contextlib.suppress(AnsibleError):
            if source == "prompt" and needed:
                secret = vault.PromptVaultSecret(vault_id=label)
            else:
                secret = vault.get_file_vault_secret(source, label, loader=DataLoader())
            secret.load()
            found.append((label, secret))
    if vault.VaultSecretsContext.current(optional=True) is None:
        vault.VaultSecretsContext.initialize(vault.VaultSecretsContext(found))
    return found


def check_only_source(loader: DataLoader, sources: list[str]) -> None:
    """Raises Failure for a syntax error in the only file of hosts, before each of Ansible's plugins warns of it."""
    files = source_files(sources)
    text = inventory_checks.start_of(files[0]).decode(errors="replace") if len(files) == 1 else ""
    if inventory_checks.is_mapping(text) and (error := source_error(loader, files)):
        raise Failure(error, "Correct it.")


class Inventory:
    """Without ``host`` the methods read the first one, for variables that all hosts share."""

    def __init__(self, project: Project, secrets: bool = True) -> None:
        """Reads the files as they are now. Without ``secrets`` it needs no key, and may lack what is encrypted."""
        self.project, self.loader = project, Loader(project, secrets)
        # Ansible resolves the paths in ansible.cfg and in lookups from here. Commands have made theirs absolute.
        os.chdir(project.root)
        self.loader.set_basedir(str(project.root))
        self.loader.set_vault_secrets(vault_secrets(secrets))
        SETTINGS["VARIABLE_PLUGINS_ENABLED"] = [name for name in VARS_PLUGINS if secrets or "sops" not in name]
        # Ansible remembers for the whole process which files there are.
        host_group_vars.FOUND.clear()
        host_group_vars.NAK.clear()
        sources = [str(project.directory)]
        with within_limits():
            inventory_checks.check_format(sources)
            inventory_checks.check_yaml_files(sources)
            check_only_source(self.loader, sources)
            manager = InventoryManager(self.loader, sources)
            inventory_checks.check_stray_hosts(inventory_checks.undeclared_files(sources), manager)
        self.groups: dict[str, list[str]] = plain(manager.get_groups_dict())
        if not self.groups.get("all"):
            if error := source_error(self.loader, sources):
                raise Failure(error, "Correct it.")
            raise Failure(f"{project.directory} has no hosts, or cannot be parsed.", "Correct its hosts.yml.")
        self.variable_manager = VariableManager(self.loader, manager)
        for host in self.groups["all"] if project.user else ():
            self.variable_manager.set_nonpersistent_facts(host, {"ansible_user": project.user})
        self.hostvars = HostVars(manager, self.variable_manager, self.loader)
        self.view = functools.cache(self._view)

    def _view(self, host: str = "", role: str = "platform") -> load.Inventory:
        """The variables that a task of ``role`` has on a host."""
        variables: dict[str, t.Any] = {}
        for name in dict.fromkeys(["platform", role]):
            for kind in ("defaults", "vars"):
                variables.update(role_variables(self.loader, os.path.join(ROLES, name), kind))
        variables.update(self.hostvars.raw_get(host or self.groups["all"][0]), hostvars=self.hostvars)
        return load.Inventory(variables, Templar(self.loader, variables))

    def value(self, name: str, default: t.Any = None, host: str = "", role: str = "platform") -> t.Any:
        return plain(self.view(host, role).value(name, default))

    @functools.cached_property
    def catalog(self) -> Catalog:
        """The tiers and applications. One whose entry is wrong may be missing; validation reports that."""
        return load.survey(self.view())[0]

    @functools.cached_property
    def locked_images(self) -> dict[str, str]:
        """Has the reference of each image in the lock file."""
        references = self.value("platform_images", {})
        return {name: references[name] for name in self.value("registry_locked", {}) if name in references}

    def has_authority(self) -> bool:
        return os.path.isfile(os.path.join(self.value("platform_pki_dir"), "ca.crt"))

    def applications(self) -> list[str]:
        return list(self.view().applications())

    def application(self, name: str, *keys: str) -> dict[str, t.Any]:
        """Those of ``keys`` that an entry of platform_apps has, with their templates resolved."""
        if name not in self.applications():
            there = ", ".join(self.applications()) or "none"
            raise Failure(f"There is no application {name!r}.", f"platform_apps has: {there}.")
        entry, found = self.view().application(name, keys), {}
        if isinstance(entry.get("extends"), Problem) and keys:
            raise Failure(str(spec.parse(name, entry)[1][0]), "Correct the entry.")
        for key in keys:
            if isinstance(entry.get(key), spec.Unresolved):
                advice = f"Run {self.project.command('playbook validate')}."
                raise Failure(f"platform_apps.{name}.{key} cannot be resolved: {entry[key].cause}.", advice)
            if entry.get(key) is not None:
                found[key] = plain(entry[key])
        return found
