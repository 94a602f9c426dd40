# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the recipe of an application from the variables of a run."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import re
import typing as t

from ansible.errors import AnsibleError

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import APP_ROLE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES, role_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._copies import (
    companions,
    frontends,
    logins,
    recipe,
    router,
)

LAUNCHER = pathlib.Path(APP_ROLE, "templates/release/config/launch.sh")
# Nothing could take the spans of a copy.
NO_TRACES = {"__platform_otel": {"OTEL_SDK_DISABLED": "true"}, "__platform_otel_store": {}}


def texts_in(name: str, value: t.Any) -> t.Iterator[tuple[str, str]]:
    if isinstance(value, (str, int)):
        yield name, str(value)
    elif isinstance(value, (list, dict)):
        for number, item in enumerate(value.values() if isinstance(value, dict) else value):
            yield from texts_in(f"{name}.{number}", item)


class Original:
    """An application as its first host sees it, since its entry may use the variables of its group."""

    def __init__(self, name: str, host: str, hostvars: t.Any, loader: t.Any, templar: t.Any) -> None:
        defaults = role_variables(loader, os.path.join(ROLES, "platform"))
        variables = {**defaults, **hostvars.raw_get(host), "hostvars": hostvars, **NO_TRACES}
        self.name, self.hostvars, self.loader, self.templar = name, hostvars, loader, templar
        self.applications = Applications(variables, templar.copy_with_new_env(available_variables=variables))

    def read(self) -> spec.App:
        return self.applications.read(self.name, {*spec.SHAPING, "copies", "secrets"})

    def read_for_preview(self) -> spec.App:
        """Returns it with the keys that show its frontends. Validation has reported their problems."""
        keys = {*spec.SHAPING, *frontends.KEYS}
        return spec.parse(self.name, self.applications.inventory.application(self.name, keys), keys)[0]

    def vault(self) -> dict[str, str]:
        inventory, found = self.applications.inventory, {}
        for name in inventory.variables:
            if name.startswith("vault_"):
                # One that cannot be resolved is in no text of the application.
                with contextlib.suppress(AnsibleError):
                    found.update(dict(texts_in(name, plain(inventory.value(name, "")))))
        return found

    def literal_commands(self) -> set[str]:
        """The keys of the commands that the inventory has without a template."""
        apps = self.applications.inventory.variables.get("platform_apps")
        entry = apps.get(self.name) if isinstance(apps, dict) else None
        if not isinstance(entry, dict):
            return set()
        copies = entry.get("copies")
        entry = self.applications.inventory.written(self.name)
        written = {key: entry.get(key) for key in logins.COMMANDS}
        written["mask"] = copies.get("mask") if isinstance(copies, dict) else copies
        return {key for key, value in written.items() if not re.search(r"\{[{%]", str(value))}

    def ports(self) -> dict[str, list[int]]:
        """The ports of all tiers, on every address of the platform."""
        ports, hosts = set(), set()
        for entry in self.applications.catalog.values():
            ports.update({port["port"] for port in entry["ports"]})
            hosts.update(entry["hosts"])
        found = addresses(sorted(hosts), self.hostvars)
        found += [str(self.applications.inventory.value("platform_vip", ""))]
        return {address: sorted(ports) for address in found if address}

    def site(self) -> recipe.Site:
        value = self.applications.inventory.value
        proxy_image = value("app_proxy_image", "") or value("platform_images", {}).get("haproxy")
        if not proxy_image:
            raise AnsibleError("platform_images.haproxy is missing. A copy reaches its stores through that image.")
        launcher = LAUNCHER.read_text(encoding="utf-8")
        site = recipe.Site(value("platform_root", ""), proxy_image, launcher, self.vault(), self.ports())
        return dataclasses.replace(site, start_seconds=int(float(value("rollout_start_deadline", site.start_seconds))))

    def recipe(self, image: str = "", host_name: str = "", joining: t.Collection[str] = ()) -> dict[str, t.Any]:
        """``joining`` are the frontends that start after it."""
        catalog, others, literal = self.applications.catalog, [], {self.name: self.literal_commands()}
        for name in (each for each in companions.names_of(self.name, catalog) if each not in joining):
            other = Original(name, min(catalog[name]["hosts"]), self.hostvars, self.loader, self.templar)
            others.append(other.applications.member(name))
            literal[name] = other.literal_commands()
        site = dataclasses.replace(self.site(), literal=literal)
        member = self.applications.member(self.name, image)
        return dict(plain(recipe.recipe_of(member, site, host_name, others, joining)))

    def preview(self, host_name: str, joining: t.Sequence[Original], images: t.Mapping[str, str]) -> dict[str, t.Any]:
        """Returns the recipe of a preview with the frontends ``joining``. ``images`` replace the inventory's."""
        found = self.recipe(images.get(self.name, ""), host_name, [each.name for each in joining])
        if not joining:
            return found
        value, apps = self.applications.inventory.value, [each.read_for_preview() for each in (self, *joining)]
        domain, names = value("platform_domain", ""), [app["name"] for app in apps]
        sites, parts = frontends.sites_of(apps, domain, host_name), []
        for each in joining:
            member = each.applications.member(each.name, images.get(each.name, ""))
            site = dataclasses.replace(each.site(), literal={each.name: each.literal_commands()})
            parts.append(recipe.recipe_of(member, site, frontends.host_of(each.name, sites), frontends=names))
        text = router.configuration(names, sites, domain, int(value("platform_max_header_kib", 0)))
        joined = {"frontends": parts, "router": {"image": value("__platform_nginx_image", ""), "configuration": text}}
        return {**found, **plain(joined), "notes": [note for part in (found, *parts) for note in part["notes"]]}

    def recipe_with_own_secrets(self) -> dict[str, t.Any]:
        member = recipe.with_own_secrets(self.applications.member(self.name))
        return dict(plain(recipe.recipe_of(member, self.site())))
