# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives plugins the catalog of the inventory that they run with: the tiers of roles, and the applications."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import re
import typing as t

from ansible.errors import AnsibleError, AnsibleParserError
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import build as builds
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import (
    extension,
    external,
    presets,
    preview_proxy,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.calls import with_named
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import SHAPING, AppProblem, Unresolved
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.target import cluster_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import LOCAL_VIP
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.ansible_internals import loader_of, manager_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import MAX_APPLICATIONS, name_faulty_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import dependencies_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import as_written
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog import sizes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Source, build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import (
    ROLES,
    extra_sources,
    own_sources,
    role_variables,
    shared_defaults,
)

APP_ROLE = os.path.join(ROLES, "app")
# Their defaults in the role platform follow from the hosts.
DERIVED = ("platform_vip", "platform_state_hosts", "platform_light_idle")
EDGE_OUTAGE = "each restart is an outage for the visitors of that host's address"


class ApplicationError(AnsibleError):
    """An entry of platform_apps is wrong. Validation has a finding for that, and needs none for each template that has met it."""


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
        found = self.templar.template(self.variables[name]) if name in self.variables else self.derived(name)
        return default if found is None else found

    def derived(self, name: str) -> t.Any:
        """The default of a variable of DERIVED, for plays and plugins that lack the defaults of roles."""
        if name not in DERIVED:
            return None
        variables = {**role_variables(loader_of(self.templar), os.path.join(ROLES, "platform")), **self.variables}
        try:
            return self.templar.copy_with_new_env(available_variables=variables).template(variables[name])
        except AnsibleError:
            # The catalog cannot be read. The run goes on to validation, which reports the cause.
            return None

    def applications(self) -> dict[str, t.Any]:
        """The entries of the presets that are on, and of platform_apps, by name. Their keys may still be templates."""
        loader, found = loader_of(self.templar), {}
        for name, source in self.presets.items():
            found[name] = role_variables(loader, source.path, "vars")[f"__{name}_entry"]
        return {**found, **self.own_applications()}

    def own_applications(self) -> dict[str, t.Any]:
        given = self.outer(self.variables.get("platform_apps")) or {}
        if not isinstance(given, t.Mapping):
            raise Problem("platform_apps", f"a {type(given).__name__}", "is not a dictionary", "a dictionary of applications by name")
        if len(given) > MAX_APPLICATIONS:
            raise Problem("platform_apps", f"{len(given)} applications", "has too many entries", f"a dictionary of at most {MAX_APPLICATIONS}")
        return {str(name): entry for name, entry in given.items()}

    @functools.cached_property
    def presets(self) -> presets.Presets:
        sources = own_sources()
        if not any(presets.is_preset(source) and self.groups.get(presets.group_of(source)) for source in sources):
            return {}
        if self.stated_flag(self.groups["all"][0], "platform_presets") is False:
            return {}
        entries, groups = self.own_applications(), []
        for entry in map(self.outer, entries.values()):
            groups += [self.resolved(entry.get("hosts"))] if isinstance(entry, t.Mapping) else []
        tiers, images = self.names_in("platform_extra_tiers"), self.names_in("platform_images")
        own = presets.Own([*entries, *tiers], groups, [*images, *self.names_in("registry_sources")])
        return presets.turned_on(sources, self.groups, own, self.stated_flag)

    def names_in(self, variable: str) -> list[str]:
        found = self.outer(self.variables.get(variable))
        return list(found) if isinstance(found, t.Mapping) else []

    def stated_flag(self, host: str, name: str) -> bool | None:
        found = self.stated(host, [name]).get(name)
        return None if found is None else bool(boolean(found, strict=False))

    def of_preset(self, name: str, host: str) -> Inventory:
        """The variables that the entry of a preset has on one of its hosts."""
        loader, path = loader_of(self.templar), self.presets[name].path
        variables: dict[str, t.Any] = {}
        for role in dict.fromkeys(["platform", *dependencies_of(path), name]):
            variables.update(role_variables(loader, os.path.join(ROLES, role)))
        hostvars: t.Any = self.variables.get("hostvars")
        if hostvars is None:
            # With --list-hosts, a play's pattern has no variables of hosts. The defaults give the entry its shape.
            hostvars = {each: {"groups": self.groups, "inventory_hostname": each} for each in self.groups["all"]}
        is_here = host == self.variables.get("inventory_hostname")
        variables.update(self.variables if is_here else getattr(hostvars, "raw_get", hostvars.get)(host))
        variables.update(role_variables(loader, path, "vars"), hostvars=hostvars)
        # The catalog is made from these entries, so their shape cannot follow from it.
        variables["__platform_applications"] = list(self.applications())
        variables["__update_images"] = self.variables.get("__update_images", {})
        return Inventory(variables, self.templar.copy_with_new_env(available_variables=variables))

    def application(self, name: str, keys: t.Container[str]) -> t.Any:
        """An entry with these keys resolved. The others may need the variables of a role, or of another host."""
        applications = self.applications()
        if name not in self.presets:
            return self.entry_with(name, applications, keys)
        hosts, here = self.presets[name].hosts or (), self.variables.get("inventory_hostname")
        # Each read of the catalog needs the shape, so it is kept with Ansible's inventory.
        kept = getattr(manager_of(self.variables), "__dict__", {}).setdefault("_platform_shapes", {})
        place, entry = (name, min(hosts), *applications), applications[name]
        if place not in kept:
            first = self.of_preset(name, min(hosts))
            applications[name] = presets.placed(entry, bool(first.resolved(entry.get("kubernetes"))))
            kept[place] = first.entry_with(name, applications, SHAPING)
        if keys is SHAPING:
            return kept[place]
        is_in_cluster = "kubernetes" in kept[place]
        applications[name] = presets.placed(entry, is_in_cluster)
        host = here if here in hosts and not is_in_cluster else min(hosts)
        return self.of_preset(name, host).entry_with(name, applications, keys)

    def entry_with(self, name: str, applications: t.Mapping[str, t.Any], keys: t.Container[str]) -> t.Any:
        entry = self.outer(applications[name])
        if not isinstance(entry, t.Mapping):
            return entry
        try:
            found = self.extended(name, applications, keys)
        except Problem as refused:
            return {**entry, "extends": refused}
        if "uses" in found and "secrets" not in keys:
            found["uses"] = external.left_out(found["uses"])
        if "image" in keys and found.get("build") is not None and found.get("image") is None:
            # Each reference has a template, so resolving all for each application would take quadratic time.
            locked = self.outer(self.variables.get("platform_images"))
            if isinstance(locked, t.Mapping) and builds.image_name(name) in locked:
                found["image"] = builds.Built(self.templar.template(locked[builds.image_name(name)]))
        elif "image" in keys and isinstance(found.get("image"), str):
            found["image"] = self.updated(found["image"], name)
        if "uses" in keys:
            # As it is written, so that the catalog, which resolves no variables, finds the same names.
            env = self.extended(name, applications, ()).get("env")
            found["uses"] = with_named(found.get("uses"), env, applications)
        return found

    def written(self, name: str) -> dict[str, t.Any]:
        """A valid entry with its templates, and with what it takes from others."""
        applications = self.applications()
        found = dict(self.outer(applications[name]))
        for base in self.bases_of(name) if found.get("extends") else ():
            theirs = self.outer(applications[base])
            found = extension.extended(name, found, {**theirs, "uses": extension.by_service(theirs.get("uses"))})
        return found

    def bases_of(self, name: str) -> list[str]:
        """The entries that an application extends, the nearest first. Raises Problem."""
        entries = {each: self.outer(entry) for each, entry in self.own_applications().items()}
        extends = {each: entry.get("extends") for each, entry in entries.items() if isinstance(entry, t.Mapping)}
        return extension.bases_of(name, {each: self.outer(base) for each, base in extends.items()})

    def extended(self, name: str, applications: t.Mapping[str, t.Any], keys: t.Container[str]) -> dict[str, t.Any]:
        """An entry with what it takes from those that it extends. Raises Problem."""
        entry = self.outer(applications[name])
        found = self.with_resolved(entry, keys)
        if entry.get("extends") is None:
            return found
        base = self.bases_of(name)[0]
        wanted = {"data_name", *(key for key in (*extension.TAKEN, builds.WITH_SECRETS) if key in keys)}
        theirs = self.extended(base, applications, wanted)
        tiers = {each.descriptor["offers"]["name"]: each for each in sources_of(self) if each.descriptor.get("offers")}
        offers = {service: tier.descriptor["offers"] for service, tier in tiers.items()}

        def is_separate(service: str) -> bool:
            tier = tiers[service]
            hosts = self.groups.get(presets.group_of(tier), ())[:1]
            return any(self.is_separate(host, tier.path, offers[service]) for host in hosts)

        uses = extension.with_data_named(theirs.get("uses"), str(theirs.get("data_name") or base), offers, is_separate)
        return extension.extended(name, found, {**theirs, "uses": uses})

    def with_resolved(self, entry: t.Mapping[str, t.Any], keys: t.Container[str]) -> dict[str, t.Any]:
        if "uses" in entry and "secrets" not in keys:
            entry = {**entry, "uses": external.without_secrets(entry["uses"])}
        if "build" in entry and "secrets" not in keys and builds.WITH_SECRETS not in keys:
            entry = {**entry, "build": builds.without_secrets(entry["build"])}
        found = dict(entry)
        for key, value in entry.items():
            if key in keys and value is not None:
                found[key] = as_written(loader_of(self.templar), self.resolved(value), key, nulls=key == "env")
        return found

    def updated(self, image: str, name: str = "") -> str:
        """update.yml deploys an application's newer image before the inventory names it.

        Without a ``name``, it is the image that all applications with this reference get, if they get the same.
        """
        by_name: t.Mapping[str, str] = self.variables.get("__update_images", {}).get(image, {})
        chosen = {each for app, each in by_name.items() if name in ("", app)}
        return chosen.pop() if len(chosen) == 1 else image

    def resolved(self, value: t.Any) -> t.Any:
        """The error of a template may quote a secret, so only the name of an undefined variable is kept."""
        try:
            return self.templar.template(value)
        except Exception as error:  # filters and lookups raise anything
            undefined = re.search(r"'\w+' is undefined", str(error))
            # The name under which `corrente` stores an application's secret.
            if secret := re.search(r"'vault_\w+?__([A-Z][A-Z0-9_]*)' is undefined", str(error)):
                return Unresolved(f"{secret[0]}. Set it with `corrente secrets set {secret[1]} --app APP`")
            return Unresolved(undefined[0] if undefined else type(error).__name__)

    def outer(self, value: t.Any) -> t.Any:
        return self.templar.template(value) if isinstance(value, str) else value

    def flag(self, host: str, name: str) -> bool | None:
        """A boolean variable as the inventory has it for one host. Validation reports a value that is no boolean."""
        found = (self.variables.get("hostvars") or {}).get(host, {}).get(name)
        if found is None:
            found = shared_defaults().get(name)
            # A default that names other switches is on if one of them is.
            if others := re.findall(r"\bplatform_\w+", str(found)):
                return any(self.flag(host, other) for other in others)
        return None if found is None else boolean(found, strict=False)

    def is_separate(self, host: str, role: str, offer: t.Mapping[str, t.Any]) -> bool:
        """Tells whether the service on a host gives each application its own database. ``role`` is its role's path."""
        variable = offer.get("variables", {}).get("separate", "")
        found = self.flag(host, variable)
        if found is None:
            return bool(boolean(role_variables(loader_of(self.templar), role).get(variable), strict=False))
        return found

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


def clusters_of(inventory: Inventory) -> tuple[dict[str, dict[str, t.Any]], list[AppProblem]]:
    """The entries of platform_kubernetes that can be read, and what is wrong with the others. Raises Problem."""
    given, found, wrong = inventory.value("platform_kubernetes", {}), {}, []
    if not isinstance(given, t.Mapping):
        raise Problem("platform_kubernetes", f"a {type(given).__name__}", "is not a dictionary", "a dictionary of clusters by name")
    for name, entry in given.items():
        try:
            found[str(name)] = cluster_of(str(name), entry, str(inventory.value("platform_name", shared_defaults()["platform_name"])))
        except Problem as refused:
            wrong.append(
                AppProblem(str(name), refused.variable.lstrip("."), refused.value, refused.problem, refused.accepted, "APP_CLUSTER", "platform_kubernetes")
            )
    return found, wrong


def with_sizes(catalog: Catalog, inventory: Inventory) -> Catalog:
    names = sizes.variables_of(catalog)
    return sizes.fitted(catalog, lambda host: inventory.stated(host, names), shared_defaults()[sizes.RESERVE])


def with_edge_outage(catalog: Catalog, inventory: Inventory) -> Catalog:
    """Edge hosts that each hold the local virtual address cannot take over each other's visitors."""
    for name, entry in catalog.items():
        if entry["kind"] == "edge" and len(entry["hosts"]) > 1:
            host = entry["hosts"][0]
            vip = inventory.stated(host, ["platform_vip"]).get("platform_vip", LOCAL_VIP)
            if vip == LOCAL_VIP:
                return {**catalog, name: {**entry, "update": {**entry["update"], "outage": EDGE_OUTAGE}}}
    return catalog


def placed(source: Source, inventory: Inventory, all_images: bool) -> Source:
    """Without the hosts that its keys enabled.with_images and enabled.unless rule out."""
    enabled, hosts = source.descriptor.get("enabled") or {}, []
    if not enabled.get("with_images") and not enabled.get("unless"):
        return source
    needed = source.descriptor.get("images", []) if enabled.get("with_images") and not all_images else []
    for host in inventory.groups.get(source.descriptor.get("group") or source.name, ()):
        variables = (inventory.variables.get("hostvars") or {}).get(host, {})
        # A template may raise anything. Validation reports it.
        with contextlib.suppress(Exception):
            named = list(variables.get("platform_images") or {})
            if all(name in named for name in needed) and not variables.get(enabled.get("unless", "")):
                hosts.append(host)
    return dataclasses.replace(source, hosts=tuple(hosts))


def survey(inventory: Inventory, all_images: bool = False) -> tuple[Catalog, list[AppProblem]]:
    """The catalog, and what is wrong with the applications as tiers. Raises Problem.

    It is kept with Ansible's inventory, which the workers inherit, so callers must not change it.
    With ``all_images`` it also has the tiers that only lack their images.
    """
    sources, groups, flag = sources_of(inventory), inventory.groups, inventory.flag
    given = {name: inventory.application(name, SHAPING) for name in inventory.applications()}
    clusters, wrong = clusters_of(inventory)
    images = inventory.names_in("platform_images")
    domain = inventory.value("platform_domain", "") if given else ""
    previews = str(inventory.value("platform_preview_domain", "")) if given else ""
    sources += preview_proxy.sources_of(previews, ROLES, groups)
    kept = getattr(manager_of(inventory.variables), "__dict__", {}).setdefault("_platform_catalogs", {})
    chosen = presets.measured(inventory.presets, inventory.names_in("platform_canary_metrics"))
    shapes = [(source.name, source.role, source.hosts, source.hooks) for source in (*sources, *chosen.values())]
    key = repr([shapes, groups, given, clusters, images, domain, previews, all_images])
    if key not in kept:
        sources = [placed(source, inventory, all_images) for source in sources if not presets.is_preset(source)]
        if given:
            catalog, misfits = with_applications(sources, given, APP_ROLE, groups, chosen, domain, flag, clusters)
        else:
            catalog, misfits = build(sources, groups, flag), []
        kept[key] = with_edge_outage(with_sizes(catalog, inventory), inventory), misfits
    catalog, misfits = kept[key]
    return catalog, [*wrong, *misfits]


def catalog_of(variables: t.Mapping[str, t.Any], templar: t.Any) -> Catalog:
    """The catalog for a plugin's variables. Raises AnsibleError. Empty while a playbook is read, when there are no hosts yet."""
    inventory = Inventory(variables, templar)
    if not inventory.groups.get("all"):
        return {}
    catalog, wrong = survey(inventory)
    if wrong:
        raise ApplicationError("\n".join(map(str, wrong)))
    return catalog
