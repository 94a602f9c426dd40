# SPDX-License-Identifier: GPL-3.0-or-later
"""An application's login to one of its databases, for `corrente db` and playbooks/db_import.yml."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleError

from .._catalog.sources import own_sources
from . import external, services, spec, volumes
from .inventory import Applications

WITH_DUMPS, WITH_SHELL = ("dumps",), ("dumps", "files", "shell")
# The stateful services whose clients programs/ops/service_db.py knows, each with its usual port and directory.
SERVERS = {"mariadb": (3306, "/var/lib/mysql"), "rabbitmq": (5672, "/var/lib/rabbitmq")}


def able_to(clients: t.Container[str]) -> list[str]:
    """The services whose descriptors offer one of these clients."""
    offers = [source.descriptor.get("offers") or {} for source in own_sources()]
    return sorted(offer["name"] for offer in offers if offer.get("client", "") in clients)


def candidates(clients: t.Sequence[str], wanted: str, used: t.Collection[str]) -> list[str]:
    """Returns the services to choose from. One that dumps its files needs its name if there is another."""
    able = able_to(clients)
    return able if not wanted and set(able) & set(used) else able_to([*clients, "files"])


class NoDatabase(AnsibleError):
    """Its message says what is accepted."""


def chosen(app: str, wanted: str, own: t.Collection[str], managed: t.Collection[str], able: t.Sequence[str]) -> str:
    """The service. It needs no name if the application has only one that is ``able``."""
    if wanted and wanted not in able:
        raise NoDatabase(f"The service is {wanted!r}. Accepted is one of {', '.join(able)}.")
    used = [name for name in able if name in own or name in managed]
    if not used:
        raise NoDatabase(f"{app} uses none of {', '.join(able)}. See platform_apps.{app}.uses.")
    if wanted and wanted not in used:
        raise NoDatabase(f"{app} does not use {wanted}. Accepted is one of {', '.join(used)}.")
    if not wanted and len(used) > 1:
        raise NoDatabase(f"{app} uses {', '.join(used)}. Name one of them as the service.")
    service = wanted or used[0]
    if service in managed:
        raise NoDatabase(
            f"The {service} of {app} is a managed service outside the platform. "
            f"Use your provider's tools, or your own client with platform_apps.{app}.uses.{service}.url."
        )
    return service


def kind_of(app: spec.App) -> str:
    """Which server a stateful application is."""
    for kind, (port, path) in SERVERS.items():
        if port in app["ports"] or path in volumes.paths_of(app):
            return kind
    return "other"


def stateful_service(app: str, wanted: str, apps: t.Mapping[str, spec.App], has_store: bool) -> str:
    """The stateful application that is meant, if any. A store of the platform comes first. Raises NoDatabase."""
    used = [name for name in apps[app]["uses"] if name in apps and apps[name]["stateful"]]
    itself = [app] if apps[app]["stateful"] else []
    if wanted:
        return wanted if wanted in (*used, *itself) else ""
    if has_store:
        return ""
    if len(used) > 1:
        raise NoDatabase(f"{app} uses {', '.join(used)}. Name one of them as the service.")
    return next(iter([*used, *itself]), "")


def server_of(applications: Applications, app: str, wanted: str, clients: t.Sequence[str]) -> str:
    """As stateful_service, from the inventory. Raises NoDatabase."""
    apps = applications.outlines
    if app not in apps:
        return ""
    used = {*apps[app]["uses"], *managed_by(applications, app)} - apps.keys()
    found = stateful_service(app, wanted, apps, not used.isdisjoint(able_to(clients)))
    own = [name for name in apps[app]["uses"] if name in apps and apps[name]["stateful"]]
    if wanted and own and not found and wanted not in used:
        accepted = [*sorted(used.intersection(able_to(clients))), *own]
        raise NoDatabase(f"{app} does not use {wanted}. Accepted is one of {', '.join(accepted)}.")
    return found


def managed_by(applications: Applications, app: str) -> list[str]:
    """The services outside the platform that an application uses."""
    inventory = applications.inventory
    given = {} if app in inventory.presets else inventory.outer(inventory.written(app).get("uses"))
    return [name for name in given if external.is_external(name, given[name])] if isinstance(given, t.Mapping) else []


def target_of(applications: Applications, app: str, wanted: str, clients: t.Sequence[str]) -> dict[str, t.Any]:
    """Returns the service and its hosts. It has no secret. Raises NoDatabase."""
    inventory = applications.inventory
    entries = inventory.applications()
    if app not in entries:
        raise NoDatabase(f"There is no application {app!r}. platform_apps has: {', '.join(entries) or 'none'}.")
    own = applications.read(app, spec.SHAPING)["uses"]
    managed = managed_by(applications, app)
    service = chosen(app, wanted, own, managed, candidates(clients, wanted, [*own, *managed]))
    return {"service": service, "hosts": sorted(applications.providers[service]["hosts"])}


def login_of(applications: Applications, app: str, service: str) -> dict[str, t.Any]:
    """The fields of programs.ops_base.db_client.Login."""
    provider = applications.providers[service]
    fields = applications.fields(app, service, applications.read(app, spec.SHAPING)["uses"][service])
    return {
        "app": app,
        "service": service,
        "tier": provider["name"],
        "addresses": list(fields["addresses"].values()),
        "port": int(fields["port"]),
        "database": services.fill(provider["offers"]["values"]["database"], fields),
        "username": fields["username"],
        "password": fields["password"],
        "options": {key: fields[key] for key in (*provider["offers"]["variables"], *provider["offers"]["choices"])},
    }
