# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the backup host runs an application on a copy of its data, without the secrets of production. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from .._apps import calls, compose, references, services
from .._apps.spec import App
from .cleaning import Cleaner, lost_logins
from .logins import COMMANDS, logins_of, vault_of_copy
from .vault import Vault, placeholder


@dataclasses.dataclass(frozen=True)
class Site:
    """What a recipe needs of the platform. ``vault`` has values by variable, and ``ports`` those of tiers by address."""

    root: str
    proxy_image: str
    launcher: str
    vault: t.Mapping[str, str]
    ports: t.Mapping[str, list[int]]
    start_seconds: int = 900
    # By application, the keys of the commands that the inventory has without a template.
    literal: t.Mapping[str, t.Container[str]] = dataclasses.field(default_factory=dict)


def copy_of(member: compose.Member, app: App, host_name: str, usernames: dict[str, str]) -> compose.Member:
    """``app`` has the secrets of a copy. A copy's server has one login. ``usernames`` collects it by service."""
    providers, uses = {}, {}
    for name, fields in member.uses.items():
        offer = member.providers[name]["offers"]
        own = offer["copy"] or {"user": "", "values": {}}
        if called := calls.offered_by(member.providers[name]):
            host, port = offer["proxy"]["alias"], str(called["port"])
            own["values"] = {"url": f"http://{host}:{port}", "host": host, "port": port}
        providers[name] = {**member.providers[name], "offers": {**offer, "values": {**offer["values"], **own["values"]}}}
        username = own["user"] or services.username_of(member.app["data_name"], offer, "")
        uses[name] = {**fields, "username": usernames.setdefault(name, username), "password": placeholder("password")}
    domain = host_name or member.domain
    copy = dataclasses.replace(member, app=dict(app), providers=providers, uses=uses, domain=domain)
    return dataclasses.replace(copy, host="copy", proxy_image="")


def stores_of(copy: compose.Member) -> list[dict[str, t.Any]]:
    found = []
    for name, fields in copy.uses.items():
        offer, driver = copy.providers[name]["offers"], copy.providers[name]["backup"]["driver"]
        if offer["copy"] and driver:
            options = {key: fields[key] for key in offer["options"]}
            found.append({"service": name, "driver": driver, "username": fields["username"], "options": options})
    return found


def service_of(copy: compose.Member) -> compose.Service:
    service = compose.app_service(copy, compose.command_of(copy, copy.app["command"]))
    # The running release may have secrets even if this one has none.
    mounts = compose.mounts_of(copy, has_secrets=True)
    return {**service, "volumes": mounts, "healthcheck": {"disable": True}}


def command_of(copy: compose.Member, words: list[str] | None) -> list[str]:
    return list(compose.literal(compose.command_of(copy, words))) if words else []


def replaced_in(copy: App, original: App) -> list[str]:
    """The variables that the running release must not bring from production."""
    found = set(copy["copies"]["env"])
    for name, text in copy["env"].items():
        if text != original["env"].get(name) or references.names_in(text):
            found.add(name)
    return sorted(found)


def recipe_of(
    member: compose.Member,
    site: Site,
    host_name: str = "",
    companions: t.Sequence[compose.Member] = (),
    frontends: t.Collection[str] = (),
) -> dict[str, t.Any]:
    """The fields of programs.copies.recipe.Recipe. A preview has a ``host_name``, and may have ``frontends``."""
    members = [member, *companions]
    logins = logins_of([each.app for each in members], Vault(site.vault))
    vault = vault_of_copy(Vault(site.vault), logins)
    usernames: dict[str, str] = {}
    present, parts = {each.app["name"] for each in members}, []
    for each in members:
        app = Cleaner(each.app, vault, logins, each.values, site.literal.get(each.app["name"], ())).cleaned()
        parts.append(part_of(copy_of(each, app, host_name, usernames), each, site, host_name, present, frontends))
        parts[0]["notes"] += lost_logins(each.app, app, logins)
    own, *others = parts
    stores = {store["service"]: store for store in own["stores"]}
    for other in others:
        for store in other["stores"]:
            if stores.setdefault(store["service"], store) != store:
                own["notes"].append(f"The copy has one {store['service']}, which may lack the data of {other['app']}.")
    return {**own, "stores": list(stores.values()), "companions": others}


def with_own_secrets(member: compose.Member) -> compose.Member:
    """For a stateful service that an admin opens on restored data. Those accept only the passwords of production."""
    app = member.app
    keep = [*app["env"], *app["secrets"], *app["secret_files"], *app["files"], *COMMANDS]
    return dataclasses.replace(member, app={**app, "copies": {**app["copies"], "keep": keep, "secrets": {}}})


def kind_of(app: App) -> str:
    return "job" if app["once"] else "worker" if app["protocol"] != "http" else str(app["kind"])


def part_of(
    copy: compose.Member,
    member: compose.Member,
    site: Site,
    host_name: str,
    present: set[str],
    frontends: t.Collection[str],
) -> dict[str, t.Any]:
    """The recipe of one application. ``present`` names all that the copy has, apart from its ``frontends``."""
    app, stores, service = copy.app, stores_of(copy), service_of(copy)
    is_masked = bool(host_name and app["copies"]["mask"]) or not (stores or copy.volumes or len(present) > 1)
    allowed = {*app["copies"]["outgoing_unmasked"], *(app["copies"]["outgoing"] if is_masked else ())}
    outgoing: dict[str, list[int]] = {}
    for host, port in sorted(allowed):
        outgoing.setdefault(host, []).append(port)
    absent = sorted({*app["uses"], *app["external"]} - {store["service"] for store in stores} - {*present, *frontends})
    notes = [f"The copy has no {name}, and cannot reach that of production." for name in absent]
    for host, port in sorted(set(app["copies"]["outgoing"]) - allowed):
        notes.append(f"The copy cannot reach {host}:{port}, as its data are not masked. See copies.outgoing_unmasked.")
    return {
        "app": app["name"],
        "root": site.root,
        "kind": kind_of(app),
        "stops_first": not app["starts_first"],
        "port": app["port"],
        "host": host_name or app["host_name"] or copy.domain,
        "health": "" if app["health_port"] else app["health"],
        "names": [*app["names"], calls.offer_of(app)["proxy"]["alias"]],
        "requests": [{**request, "host": host_name or request["host"] or copy.domain} for request in app["smoke"]],
        "service": service,
        "files": {**compose.own_files(copy), "config/launch.sh": site.launcher},
        "replaced": replaced_in(app, member.app),
        "before_deploy": service["command"] if app["once"] else command_of(copy, app["before_deploy"]),
        "mask": command_of(copy, app["copies"]["mask"]),
        "command_seconds": app["before_deploy_seconds"],
        "start_seconds": site.start_seconds,
        "memory_mib": app["memory_mib"],
        "stores": stores,
        "volumes": {f"{each['from'] or app['name']}/{name}": each["path"] for name, each in copy.volumes.items()},
        "outgoing": outgoing,
        "closed": site.ports if outgoing else {},
        "proxy_image": site.proxy_image,
        "notes": notes,
    }
