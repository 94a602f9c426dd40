# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the descriptors of roles, and gives plugins the catalog of the inventory that they run with.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import functools
import importlib
import os
import re
import typing as t

import yaml
from ansible import constants as C
from ansible.errors import AnsibleError, AnsibleParserError
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.calls import with_named
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import SHAPING, Problem, Unresolved
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.target import cluster_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.values import Refused
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sizes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import problems
from ansible_collections.novacorrente.platform.plugins.plugin_utils._inputs.written import LOADER, as_written, loader_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._inventory import MAX_APPLICATIONS, name_faulty_file

COLLECTION = "novacorrente.platform"
ROLES = os.path.normpath(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..", "roles"))
DESCRIPTOR_FILE = os.path.join("meta", "tier.yml")
TIER_NAME = re.compile(r"[a-z][a-z0-9_]{0,31}")


class CatalogError(AnsibleError):
    """The variable ``variable`` of the inventory, whose value is ``value``, does not give a tier."""

    def __init__(self, variable: str, value: object, problem: str, accepted: str) -> None:
        super().__init__(f"{variable} is {value!r}: {problem}. Accepted is {accepted}.")
        self.variable, self.value, self.problem, self.accepted = variable, value, problem, accepted


class ApplicationError(AnsibleError):
    """An entry of platform_apps is wrong. Validation has a finding for that, and needs none for each template that has met it."""


def read_source(name: str, role: str, path: str) -> Source:
    with open(os.path.join(path, DESCRIPTOR_FILE), encoding="utf-8") as stream:
        descriptor = yaml.load(stream, Loader=LOADER)
    tasks = os.path.join(path, "tasks")
    hooks = sorted(file.removesuffix(".yml") for file in os.listdir(tasks) if file.endswith(".yml")) if os.path.isdir(tasks) else []
    return Source(name, role, path, {} if descriptor is None else descriptor, tuple(hooks))


@functools.cache
def own_sources() -> tuple[Source, ...]:
    """The tiers of this collection. A unit test checks their descriptors."""
    names = sorted(name for name in os.listdir(ROLES) if os.path.isfile(os.path.join(ROLES, name, DESCRIPTOR_FILE)))
    return tuple(read_source(name, f"{COLLECTION}.{name}", os.path.join(ROLES, name)) for name in names)


@functools.cache
def shared_defaults() -> dict[str, t.Any]:
    """The defaults of the role platform, which hostvars lacks."""
    with open(os.path.join(ROLES, "platform", "defaults", "main.yml"), encoding="utf-8") as stream:
        return dict(yaml.load(stream, Loader=LOADER))


def find_role(role: str) -> tuple[str, str] | None:
    """What include_role takes for a role, and its directory. Roles outside collections go by path: the playbooks are not beside them."""
    parts = role.split(".")
    if len(parts) == 3 and all(part.isidentifier() for part in parts):
        try:
            (collection, *_others) = importlib.import_module(f"ansible_collections.{parts[0]}.{parts[1]}").__path__
        except ImportError:
            return None
        path = os.path.join(collection, "roles", parts[2])
        return (role, path) if os.path.isdir(path) else None
    for folder in ["roles", *C.config.get_config_value("DEFAULT_ROLES_PATH"), "."]:
        path = os.path.abspath(os.path.join(folder, os.path.expanduser(role)))
        if os.path.isdir(path):
            return path, path
    return None


@functools.cache
def extra_source(name: str, role: str) -> Source:
    """A tier from a role outside the collection."""
    variable = f"platform_extra_tiers.{name}"
    if not TIER_NAME.fullmatch(name) or any(name == source.name for source in own_sources()):
        raise CatalogError(variable, role, f"{name!r} cannot name a tier", "a new name of at most 32 small letters, digits and underscores")
    found = find_role(role)
    if found is None:
        raise CatalogError(variable, role, "there is no such role", "a role in ./roles or roles_path, a role of a collection, or a path")
    try:
        source = read_source(name, *found)
        wrong = problems(source.descriptor)
    except (OSError, yaml.YAMLError) as error:
        raise CatalogError(variable, role, f"its {DESCRIPTOR_FILE} cannot be read ({error})", "a role with a tier descriptor") from error
    if not wrong and source.descriptor.get("kind") != "service":
        wrong = [f"the role has no tasks/{hook}.yml" for hook in ("main", "gate") if hook not in source.hooks]
    if not wrong and (source.descriptor.get("backup") or {}).get("driver"):
        wrong = ["backup.driver names the driver of one of the collection's own tiers"]
    if wrong:
        raise CatalogError(variable, role, f"its {DESCRIPTOR_FILE} is not valid ({'; '.join(wrong)})", "a descriptor as in docs/reference/tier-descriptor.md")
    return source


def extra_sources(extra: t.Any) -> list[Source]:
    if not isinstance(extra, t.Mapping):
        raise CatalogError("platform_extra_tiers", extra, "that is no dictionary", "a dictionary of tier names and roles")
    return [extra_source(str(name), str(role)) for name, role in extra.items()]


class Inventory:
    """Variables that are the same on all hosts, from wherever a plugin runs: a task, or a play's pattern of hosts."""

    def __init__(self, variables: t.Mapping[str, t.Any], templar: t.Any) -> None:
        self.groups: t.Mapping[str, t.Sequence[str]] = variables.get("groups") or {}
        self.variables, self.templar = variables, templar
        hosts, hostvars = self.groups.get("all"), variables.get("hostvars")
        if "inventory_hostname" not in variables and hosts and hasattr(hostvars, "raw_get"):
            try:
                self.variables = {**t.cast(t.Any, hostvars).raw_get(hosts[0]), "hostvars": hostvars}
            except AnsibleParserError:
                name_faulty_file(variables, loader_of(templar))
                raise
            self.templar = templar.copy_with_new_env(available_variables=self.variables)

    def value(self, name: str, default: t.Any) -> t.Any:
        found = self.templar.template(self.variables[name]) if name in self.variables else None
        return default if found is None else found

    def applications(self) -> dict[str, t.Any]:
        """platform_apps by name. Their keys may still be templates."""
        given = self.outer(self.variables.get("platform_apps")) or {}
        if not isinstance(given, t.Mapping):
            raise CatalogError("platform_apps", f"a {type(given).__name__}", "that is no dictionary", "a dictionary of applications by name")
        if len(given) > MAX_APPLICATIONS:
            raise CatalogError("platform_apps", f"{len(given)} applications", "that is too many", f"a dictionary of at most {MAX_APPLICATIONS}")
        return {str(name): entry for name, entry in given.items()}

    def application(self, name: str, keys: t.Container[str]) -> t.Any:
        """An entry of platform_apps with these keys resolved. The others may need the variables of a role, or of another host."""
        applications = self.applications()
        entry = self.outer(applications[name])
        if not isinstance(entry, t.Mapping):
            return entry
        if "uses" in entry and "secrets" not in keys:
            entry = {**entry, "uses": external.left_out(entry["uses"])}
        found = dict(entry)
        for key, value in entry.items():
            if key in keys and value is not None:
                found[key] = as_written(loader_of(self.templar), self.resolved(value), key, nulls=key == "env")
        if "uses" in keys:
            found["uses"] = with_named(found.get("uses"), entry.get("env"), applications)
        return found

    def resolved(self, value: t.Any) -> t.Any:
        """The error of a template may quote a secret, so only the name of an undefined variable is kept."""
        try:
            return self.templar.template(value)
        except Exception as error:  # filters and lookups raise anything
            undefined = re.search(r"'\w+' is undefined", str(error))
            return Unresolved(undefined[0] if undefined else type(error).__name__)

    def outer(self, value: t.Any) -> t.Any:
        return self.templar.template(value) if isinstance(value, str) else value

    def flag(self, host: str, name: str) -> bool | None:
        """A boolean variable as the inventory has it for one host. Validation reports a value that is no boolean."""
        found = (self.variables.get("hostvars") or {}).get(host, {}).get(name)
        if found is None:
            found = shared_defaults().get(name)
            if other := re.fullmatch(r"\{\{ (\w+) \}\}", str(found)):
                return self.flag(host, other[1])
        return None if found is None else boolean(found, strict=False)

    def stated(self, host: str, names: t.Sequence[str]) -> dict[str, t.Any]:
        """Those of these variables that the inventory sets for a host. Ansible collects a host's variables at each access, so they are kept with hostvars."""
        hostvars = self.variables.get("hostvars") or {}
        kept: dict[tuple[str, ...], dict[str, t.Any]] = getattr(hostvars, "__dict__", {}).setdefault("_platform_stated", {})
        if (host, *names) not in kept:
            variables, found = hostvars.get(host, {}), {}
            for name in names:
                # A template may raise anything. Validation reports it.
                with contextlib.suppress(Exception):
                    if name in variables:
                        found[name] = str(variables[name])
            kept[host, *names] = found
        return kept[host, *names]


def sources_of(inventory: Inventory) -> list[Source]:
    """The tiers that come from roles."""
    return [*own_sources(), *extra_sources(inventory.value("platform_extra_tiers", {}))]


def clusters_of(inventory: Inventory) -> tuple[dict[str, dict[str, t.Any]], list[Problem]]:
    """The entries of platform_kubernetes that can be read, and what is wrong with the others. Raises CatalogError."""
    given, found, wrong = inventory.value("platform_kubernetes", {}), {}, []
    if not isinstance(given, t.Mapping):
        raise CatalogError("platform_kubernetes", f"a {type(given).__name__}", "that is no dictionary", "a dictionary of clusters by name")
    for name, entry in given.items():
        try:
            found[str(name)] = cluster_of(str(name), entry, str(inventory.value("platform_name", shared_defaults()["platform_name"])))
        except Refused as refused:
            wrong.append(Problem(str(name), refused.below.lstrip("."), refused.value, refused.problem, refused.accepted, "APP_CLUSTER", "platform_kubernetes"))
    return found, wrong


def with_sizes(catalog: Catalog, inventory: Inventory) -> Catalog:
    names = sizes.variables_of(catalog)
    return sizes.fitted(catalog, lambda host: inventory.stated(host, names), shared_defaults()[sizes.RESERVE])


def survey(inventory: Inventory) -> tuple[Catalog, list[Problem]]:
    """The catalog, and what is wrong with the applications as tiers. Raises CatalogError."""
    sources = sources_of(inventory)
    given = {name: inventory.application(name, SHAPING) for name in inventory.applications()}
    clusters, wrong = clusters_of(inventory)
    if not given:
        return with_sizes(build(sources, inventory.groups, inventory.flag), inventory), wrong
    images, domain = inventory.value("platform_images", {}), inventory.value("platform_domain", "")
    catalog, misfits = with_applications(sources, given, os.path.join(ROLES, "app"), inventory.groups, images, domain, inventory.flag, clusters)
    return with_sizes(catalog, inventory), [*wrong, *misfits]


def catalog_of(variables: t.Mapping[str, t.Any], templar: t.Any) -> Catalog:
    """The catalog for a plugin's variables. Raises AnsibleError. Empty while a playbook is read, when there are no hosts yet."""
    inventory = Inventory(variables, templar)
    if not inventory.groups.get("all"):
        return {}
    catalog, wrong = survey(inventory)
    if wrong:
        raise ApplicationError("\n".join(map(str, wrong)))
    return catalog
