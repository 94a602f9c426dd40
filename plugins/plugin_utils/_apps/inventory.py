# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads applications, and what their services offer, from the variables of a run."""

from __future__ import annotations

import base64
import functools
import hashlib
import hmac
import os
import typing as t

import yaml
from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import (
    compose,
    image,
    known_clusters,
    left_data,
    links,
    maintenance,
    probe_session,
    records,
    references,
    relatives,
    services,
    spec,
    tier,
    traces,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.leftovers import fact_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import ApplicationError, Inventory, catalog_of, clusters_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import cron
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses, ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import registry_logins, source_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.playbook_options import names_in
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import LOADER
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import shared_defaults

REGISTRY_VARIABLES = (
    "platform_registry",
    "platform_registry_username",
    "platform_registry_password",
    "docker_registry_logins",
    "docker_credential_helpers",
    "platform_pki_dir",
    "__platform_tunnel",
)


def access_of(values: t.Mapping[str, t.Any]) -> image.Access:
    """How registries are asked, from the REGISTRY_VARIABLES of a host."""
    helpers = values.get("docker_credential_helpers")
    return image.Access(
        str(values.get("platform_registry") or ""),
        f"{values.get('platform_pki_dir')}/ca.crt",
        registry_logins({"": values}),
        helpers if isinstance(helpers, dict) else {},
        str(values.get("__platform_tunnel") or ""),
    )


def resolve(reference: str, access: image.Access) -> image.ImageConfig:
    return image.resolve(reference, access, run_directory())


def reported_by(variables: t.Mapping[str, t.Any]) -> dict[str, t.Mapping[str, t.Any]]:
    """What each host has said of its applications, to validation or in its facts, and what each cluster has."""
    found, hostvars = {}, variables.get("hostvars")
    for host in variables["groups"]["all"] if hostvars is not None else ():
        own = getattr(hostvars, "raw_get", t.cast(t.Any, hostvars).get)(host) or {}
        report = (own.get("validate_asked") or {}).get("applications") or fact_of(own)
        if "apps" in report:
            found[host] = plain(report)
        for cluster, apps in own.get("app_kubernetes_running", {}).items():
            found[f"cluster {cluster}"] = {"apps": plain(apps)}
    return found


def former_clusters(inventory: Inventory) -> dict[str, t.Mapping[str, t.Any]]:
    """Those that have applications, and that platform_kubernetes no longer names."""
    listed = known_clusters.merged(known_clusters.by_host(reported_by(inventory.variables)).values())
    platform = str(inventory.value("platform_name", shared_defaults()["platform_name"]))
    return known_clusters.former(listed, inventory.value("platform_kubernetes", {}), platform)


class Applications:
    """The applications as a task of a role sees them."""

    def __init__(self, variables: t.Mapping[str, t.Any], templar: t.Any) -> None:
        self.inventory = Inventory(variables, templar)
        self.catalog = catalog_of(variables, templar)
        self.providers = services.providers_of(self.catalog)
        self.settings: dict[str, services.Fields] = {}
        self.data_names = records.data_names_of(self.catalog)
        self.outline = functools.cache(functools.partial(outline_of, self.inventory))

    @property
    def outlines(self) -> dict[str, spec.Application]:
        return {name: self.outline(name) for name in self.data_names}

    @functools.cached_property
    def reports(self) -> dict[str, t.Mapping[str, t.Any]]:
        return reported_by(self.inventory.variables)

    def is_separate(self, service: str) -> bool:
        return bool(self.settings_of(service).get("separate"))

    def wanted(self, name: str, declared: t.Iterable[str] | None) -> dict[str, t.Any]:
        """``declared`` has the volumes of its image, if they are known."""
        domain = str(self.inventory.value("platform_domain", ""))
        app = self.outline(name)
        return records.wanted_of(app, self.catalog, self.is_separate, declared, domain)

    def record(self, name: str) -> dict[str, t.Any]:
        """For live/app.json."""
        wanted = self.wanted(name, self.image_of(name).volumes)
        return {key: wanted[key] for key in records.Record.__annotations__}

    def marks(self, name: str) -> set[str]:
        uses = self.inventory.written(name).get("uses")
        return relatives.marks_of(self.outline(name), self.wanted(name, None)["data"], uses)

    # pylint: disable-next=dangerous-default-value
    def read(self, name: str, only: t.Container[str] = spec.KEYS) -> spec.Application:
        app, problems = spec.parse(name, self.inventory.application(name, only), only)
        problems = problems or [*services.problems(app, self.providers), *references.problems(app, self.providers)]
        if problems:
            raise ApplicationError("\n".join(map(str, problems)))
        return t.cast(spec.Application, tier.at_size(app, self.catalog[name]["size"]))

    def settings_of(self, service: str) -> services.Fields:
        """The provider's addresses, and the variables that its descriptor names, as its first member has them."""
        if service not in self.settings:
            entry, hostvars = self.providers[service], self.inventory.variables["hostvars"]
            first, named = hostvars[entry["hosts"][0]], entry["offers"]["variables"]
            found = {field: first[name] if name in first else default_of(entry["path"], name) for field, name in named.items()}
            if "separate" in found:
                found["separate"] = boolean(found["separate"], strict=False)
            # By name, since AWX does not keep the order of a group and another order would be another release.
            hosts = sorted(entry["hosts"])
            self.settings[service] = {**found, "addresses": dict(zip(hosts, addresses(hosts, hostvars), strict=True))}
        return self.settings[service]

    def fields(self, name: str, service: str, given: t.Mapping[str, t.Any] | None, login: str = "__platform_login") -> services.Fields:
        value = self.inventory.value
        offer, settings = self.providers[service]["offers"], self.settings_of(service)
        stored_as = self.data_names.get(name, name)
        return services.fields_of(stored_as, given, offer, settings, value("platform_app_secret", ""), value(login, ""))

    def settings_for_role(self, name: str) -> dict[str, t.Any]:
        """What the role's tasks and templates need. It has no secret."""
        app = self.read(name, set(spec.KEYS) - spec.HIDDEN)
        proxied = services.proxied(app, self.providers)
        ways = []
        for each in proxied:
            ways += services.ways_to(self.providers[each], self.fields(name, each, app["uses"][each]))
        settings = {**app, "services": compose.names_of(app), "proxied": ways, "owner": str(compose.UID)}
        settings["links"] = links.links_of(app, self.providers)
        settings.update(called=bool(self.catalog[name]["clients"]), private=self.is_private(name))
        if app["kubernetes"]:
            settings.update(cluster=clusters_of(self.inventory)[0][app["kubernetes"]["cluster"]], services=["app"])
        elif app["schedule"]:
            due = cron.parse(app["schedule"])
            zone = app["time_zone"] or self.inventory.value("platform_time_zone", "Etc/UTC")
            settings.update(due=due._asdict(), time_zone=zone, on_calendar=cron.on_calendar(due, zone))
        return settings

    def is_private(self, name: str) -> bool:
        """Whether only the applications that use it may send it requests."""
        return bool(self.catalog[name]["clients"]) and not self.catalog[name]["routes"]

    def checks_callers(self, name: str) -> bool:
        """No firewall protects pods, so they need their callers' token also beside the edge's certificate."""
        return self.is_private(name) or bool(self.catalog[name]["clients"] and self.catalog[name]["remote"])

    def seeds(self) -> tuple[str, str]:
        """platform_app_secret, and its other value while it changes."""
        seed = self.inventory.value("platform_app_secret", "")
        return seed, self.inventory.value("platform_second_app_secret", "") or seed

    def tokens(self, name: str) -> list[str]:
        """The token of its callers, and the one that they may have while platform_app_secret changes."""
        return [services.fields_of(name, {}, self.catalog[name]["offers"], {"addresses": {}}, each, "")["password"] for each in self.seeds()]

    def maintenance_token(self, name: str) -> str:
        return maintenance.token(str(self.inventory.value("platform_app_secret", "") or ""), name)

    def probe_session(self, name: str) -> dict[str, t.Any]:
        """As its first host has it, because the probe runs for any host. It has a password."""
        inventory, keys = self.inventory, {*spec.SHAPING, "probe_session"}
        if hasattr(hostvars := inventory.variables.get("hostvars"), "raw_get"):
            own = {**inventory.variables, **t.cast(t.Any, hostvars).raw_get(self.catalog[name]["hosts"][0])}
            inventory = Inventory(own, inventory.templar.copy_with_new_env(available_variables=own))
        app, problems = spec.parse(name, inventory.application(name, keys), keys)
        if problems:
            raise ApplicationError("\n".join(map(str, problems)))
        return probe_session.for_client(app)

    def logins(self, name: str) -> str:
        return self.hashed(name, self.read(name, {*spec.SHAPING, "logins"})["logins"])

    def hashed(self, name: str, logins: t.Mapping[str, str]) -> str:
        """The password file of nginx. It is checked for each request, so the hash is a fast one."""
        lines = []
        for user, password in sorted(logins.items()):
            salt = hmac.digest(self.inventory.value("platform_app_secret", "").encode(), f"{name}/{user}".encode(), "sha256")[:16]
            digest = hashlib.sha1(password.encode() + salt, usedforsecurity=False).digest()
            lines.append(f"{user}:{{SSHA}}{base64.b64encode(digest + salt).decode()}\n")
        return "".join(lines)

    def preview_tokens(self) -> dict[str, str]:
        """Returns the login cookie of each user of previews. A new password ends the old cookie."""
        seed, found = self.inventory.value("platform_app_secret", "").encode(), {}
        for user, password in sorted(self.inventory.value("platform_preview_logins", {}).items()):
            found[user] = hmac.digest(seed, f"preview cookie/{user}/{password}".encode(), "sha256").hex()[:40]
        return found

    def dry_run_source(self, reference: str, access: image.Access) -> str:
        """A dry run neither creates nor fills the platform's registry, so an image may only be at its source."""
        parsed, hosts = image.image_of(reference), self.inventory.groups.get("registry")
        if not (hosts and parsed.registry == access.registry and self.inventory.value("ansible_check_mode", False)):
            return ""
        listed = self.inventory.variables["hostvars"][hosts[0]].get("registry_images")
        return str((source_for(parsed, listed) or {}).get("source", ""))

    def image_of(self, name: str, other_image: str = "") -> image.ImageConfig:
        reference = other_image or self.read(name, {*spec.SHAPING, "image", "build"})["image"]
        try:
            access = access_of({each: self.inventory.value(each, "") for each in REGISTRY_VARIABLES})
            return image.resolve(reference, access, run_directory(), self.dry_run_source(reference, access))
        except image.ImageError as error:
            subject = "The image" if other_image else f"platform_apps.{name}.image"
            cause = f"{subject} ({reference!r}) cannot be had: {error}."
            raise AnsibleError(f"{cause} Accepted is an image in a registry.") from None

    def member(self, name: str, other_image: str = "") -> compose.Member:
        """The application on this host, or in its cluster."""
        app: dict[str, t.Any] = dict(self.read(name))
        value = self.inventory.value
        app["image"] = other_image or app["image"]
        config = self.image_of(name, other_image)
        store = {} if app["kubernetes"] else value("__platform_otel_store", {})
        app = {**app, "env": traces.environment(value("__platform_otel", {}), store, app["env"], app["secrets"])}
        needs_proxy = app["kind"] == "web" or services.proxied(app, self.providers)
        member = compose.Member(
            app,
            config,
            app["kubernetes"]["cluster"] if app["kubernetes"] else value("inventory_hostname", ""),
            ipv4(str(value("platform_address", ""))),
            value("platform_domain", ""),
            self.providers,
            {service: self.fields(name, service, given) for service, given in app["uses"].items()},
            value("__app_kubernetes_proxy_image" if app["kubernetes"] else "app_proxy_image", "") if needs_proxy else "",
            int(value("platform_health_check_factor", 1)),
            self.tokens(name) if self.checks_callers(name) or app["ports"] else (),
            self.data_names,
            boolean(value("platform_light_idle", False)),
        )
        if not compose.command_of(member, app["command"]):
            raise AnsibleError(f"platform_apps.{name}.command is missing, and the image has none. Accepted is a text or a list of words.")
        return member

    def release(self, name: str) -> dict[str, t.Any]:
        """The images and generated files of the member on this host."""
        member = self.member(name)
        images = list(filter(None, [member.image.reference, member.proxy_image]))
        return {"images": images, "files": compose.files_of(member), "from_image": compose.from_image(member)}

    def stored_as(self, names: t.Sequence[str]) -> list[str]:
        """The data names of applications that only the hosts still know."""
        found = {name: name for name in names}
        for report in self.reports.values() if names else ():
            found.update({name: each.get("data_name", name) for name, each in report["apps"].items() if name in found})
        return list(dict.fromkeys(found.values()))

    def kept_accounts(self, service: str) -> dict[str, t.Any]:
        """By data name, the options of the accounts that applications on the hosts have, or have had."""
        known = dict(plain(fact_of(self.inventory.variables).get("former", {})))
        forgotten = names_in(self.inventory.value("forget_data", ""))
        for report in self.reports.values():
            known.update({each["data_name"]: each for each in report["apps"].values() if "accounts" in each})
        found = {name: each["accounts"][service] for name, each in known.items() if service in each["accounts"]}
        return {name: found[name] for name in sorted(found) if name not in forgotten}

    def earlier_records(self, stored_as: str) -> list[t.Mapping[str, t.Any]]:
        """What an application has left without an owner, and what its releases have that still run."""
        value, former = self.inventory.value, plain(fact_of(self.inventory.variables).get("former", {}))
        found = [former[stored_as]] if stored_as in former.keys() - names_in(value("forget_data", "")) else []
        for report in () if value("__platform_releases_ended", False) else self.reports.values():
            found += [each for each in report["apps"].values() if each.get("data_name") == stored_as]
        return found

    def account(self, name: str, service: str, given: t.Mapping[str, t.Any]) -> t.Any:
        """With its rights in the data that it has left. ``name`` is the data name if the application is gone."""
        provider, fields = self.providers[service], self.fields(name, service, given)
        offer, earlier = provider["offers"], self.earlier_records(self.data_names.get(name, name))
        found = services.account_of(offer, fields)
        if not earlier or not offer["data"]:
            return found
        present = services.fill(offer["data"]["rights"], fields)
        data = self.wanted(name, None)["data"] if name in self.data_names else []
        for options in left_data.left_options(provider["name"], service, earlier, data):
            if (rights := services.fill(offer["data"]["rights"], self.fields(name, service, options))) != present:
                found = services.extended(found, rights)
        return found

    def accounts(self, service: str) -> list[t.Any]:
        """The accounts that a service must have, and those that it must no longer have."""
        if service not in self.providers:
            return []
        offer, value = self.providers[service]["offers"], self.inventory.value
        uses = {name: self.read(name, spec.SHAPING)["uses"] for name in self.inventory.applications()}
        users = {name: given[service] for name, given in uses.items() if service in given}
        found = [self.account(name, service, given) for name, given in users.items()]
        logins = ["__platform_login", "__platform_other_login"][: 2 if offer["two_logins"] else 1]
        in_use = {self.data_names[name] for name in users}
        if offer["keeps_accounts"]:
            for stored_as, options in self.kept_accounts(service).items():
                if stored_as not in in_use:
                    found.append(self.account(stored_as, service, options))
            # Such a service restarts when its list of accounts changes, so their order must not follow the inventory.
            found.sort(key=lambda account: account["name"])
        removed = self.stored_as(value("__platform_removed_apps", []))
        ended = [(name, login) for name in removed if name not in in_use for login in logins]
        if users and value("__platform_ended_logins", []):
            ended += [(name, login) for name in users for login in logins[1:]]
        return found + [services.account_of(offer, self.fields(name, service, None, login), "absent") for name, login in ended]


def outline_of(inventory: Inventory, name: str) -> spec.Application:
    """An application with the keys that tell its code and its data. Validation reports its problems."""
    keys = {*spec.SHAPING, "image", "build", "volumes", "writable", "files"}
    return t.cast(spec.Application, spec.parse(name, inventory.application(name, keys), keys)[0])


def default_of(role: str, name: str) -> t.Any:
    with open(os.path.join(role, "defaults", "main.yml"), encoding="utf-8") as stream:
        return yaml.load(stream, Loader=LOADER)[name]
