# SPDX-License-Identifier: GPL-3.0-or-later
"""What a member notes about its release in live/app.json: its data, its routes, and where its code comes from. Pure."""

from __future__ import annotations

import posixpath
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import numbered, routes, services, volumes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App

VOLUMES = "volumes"


class Data(t.TypedDict):
    """A database, bucket or volume. ``tier`` is the name for a restore, and ``keep`` the setting that leads to it.

    ``options`` are those of the service that give the rights in it.
    """

    tier: str
    name: str
    what: str
    keep: str
    options: dict[str, t.Any]


class Page(t.TypedDict):
    """A request of `corrente status`, as the application gets it. It is ``tested`` if the smoke test has it too."""

    host: str
    path: str
    tested: bool


class Record(t.TypedDict):
    """``accounts`` has the options of each service that keeps accounts in its release."""

    data_name: str
    origin: str
    data: list[Data]
    accounts: dict[str, t.Any]
    routes: list[dict[str, t.Any]]
    pages: list[Page]
    domain: str


def data_names_of(catalog: services.Providers) -> dict[str, str]:
    """By the name of each application."""
    return {name: entry["backup"]["data_name"] for name, entry in catalog.items() if entry["backup"]["data_name"]}


def origin_of(app: App) -> str:
    """The same text for all versions of the same code."""
    if app["build"]:
        return f"build {posixpath.normpath(app['build']['context'])}"
    return re.sub(r"(:[^:/@]*)?(@.*)?$", "", str(app["image"] or ""), count=1)


def pinned(
    app: App,
    providers: services.Providers,
    separate: t.Callable[[str], bool],
) -> t.Iterator[tuple[t.Mapping[str, t.Any], services.Fields]]:
    """Each provider with options that lead to the same data whatever the service's default is.

    ``separate`` tells of a service whether each application has a numbered database of its own by default.
    """
    for provider, options in services.valid_options(app, providers):
        if rule := provider["offers"]["numbered"]:
            is_separate = separate(provider["offers"]["name"])
            options[rule["option"]] = numbered.name_of(app["data_name"], options[rule["option"]], is_separate)
        yield provider, options


def in_service(provider: t.Mapping[str, t.Any], options: services.Fields) -> list[Data]:
    offer, fields = provider["offers"], dict(options)
    rule = offer["data"]
    if not rule or any(options[key] == value for key, value in rule["unless"].items()):
        return []
    if offer["numbered"]:
        fields["number"] = numbered.number_of(options[offer["numbered"]["option"]])
    keep, found = f"uses.{offer['name']}: {services.fill(rule['keep'], fields)}", []
    for name in services.fill([rule["name"]], fields):
        own = {key: [name] for key in options if isinstance(options[key], list) and rule["name"] == f"{{{key}}}"}
        what = f"the {rule['noun']} {name} of {provider['title']}"
        found.append(Data(tier=provider["name"], name=name, what=what, keep=keep, options={**options, **own}))
    for key, value in rule["everything"].items():
        if options[key] == value:
            what, keep = f"every other {rule['noun']} of {provider['title']}", f"uses.{offer['name']}.{key}: {value}"
            found.append(Data(tier=provider["name"], name="*", what=what, keep=keep, options=dict(options)))
    return found


def in_volumes(app: App, declared: t.Iterable[str], data_names: t.Mapping[str, str]) -> list[Data]:
    found = []
    for name, volume in ({} if app["kubernetes"] else {**volumes.of_image(app, declared), **app["volumes"]}).items():
        owner = data_names.get(volume["from"], volume["from"]) or app["data_name"]
        keep = f"volumes.{name}: {volume['path']}"
        whole = f"{owner}/{name}"
        found.append(Data(tier=VOLUMES, name=whole, what=f"the volume {whole}", keep=keep, options={}))
    return found


def public_requests(app: App, domain: str) -> list[dict[str, t.Any]]:
    """The probe's requests, and one for each route that they leave out. Each has the path of its `route`."""
    covered = [routes.route_of(app["routes"], request["path"]) for request in app["requests"]]
    found = []
    for request, serving in zip(app["requests"], covered, strict=True):
        found.append({**request, "route": serving["path"] if serving else ""})
    for route in routes.askable(app["routes"]) if found else ():
        if route not in covered and routes.is_open(route):
            found.append({"host": routes.asked_host(route), "path": route["path"], "route": route["path"], "below": 500})
    return [{**request, "host": request["host"] or domain, "tier": app["name"]} for request in found]


def pages_of(app: App, domain: str) -> list[Page]:
    """The requests of the smoke test. Without the key `probe`, also the own path of each further route."""
    found = {(request["host"] or domain, request["path"]): True for request in app["smoke"]}
    for route in routes.askable(app["routes"]) if found and app["probe"] is None else ():
        found.setdefault((routes.asked_host(route) or domain, routes.inner_path(route, route["path"])), False)
    return [Page(host=host, path=path, tested=tested) for (host, path), tested in found.items()]


def wanted_of(
    app: App,
    catalog: services.Providers,
    separate: t.Callable[[str], bool],
    declared: t.Iterable[str] | None,
    domain: str,
) -> dict[str, t.Any]:
    """A Record, and what ownership.py needs beside it. ``declared`` has the volumes of the image, if they are known."""
    accounts, numbers, data = {}, {}, []
    for provider, options in pinned(app, services.providers_of(catalog), separate):
        data += (own := in_service(provider, options))
        if own and (rule := provider["offers"]["numbered"]):
            numbers[provider["name"]] = [int(own[0]["name"]), f"uses.{provider['offers']['name']}.{rule['option']}"]
        if provider["offers"]["keeps_accounts"]:
            accounts[provider["offers"]["name"]] = options
    data += in_volumes(app, declared or (), data_names_of(catalog))
    public = public_requests(app, domain)
    record = Record(
        data_name=app["data_name"],
        origin=origin_of(app),
        data=data,
        accounts=accounts,
        routes=public,
        pages=pages_of(app, domain),
        domain=domain,
    )
    hosts = [] if app["kubernetes"] else list(catalog[app["name"]]["hosts"])
    stops_first = app["strategy"] == "stop_first"
    more = {"hosts": hosts, "stops_first": stops_first, "has_image": declared is not None, "numbers": numbers}
    more["per_host"] = [f"{app['data_name']}/{name}" for name, volume in app["volumes"].items() if volume["per_host"]]
    remote = catalog[app["name"]]["remote"]
    more["at_gateway"] = bool(app["routes"] and remote and not remote["port"])
    return {**record, **more, "is_preset": catalog[app["name"]]["example"]}
