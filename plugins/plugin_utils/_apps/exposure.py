# SPDX-License-Identifier: GPL-3.0-or-later
"""What the edge does for an application, as the sections of descriptors say it. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import routes, services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import OWN_PATH
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import PORT, ROUTE, complete

READY = f"{OWN_PATH}/ready"


def public_health(app: App) -> str:
    """A path by which the edge is checked: `health`, or the first of `probe` if a route hides that."""
    if not app["health"] or app["health_port"] or app["protocol"] != "http":
        return ""
    paths = [app["health"]]
    if any(route["hidden"] and routes.takes(route, app["health"]) for route in app["routes"]):
        paths += [entry["path"] for entry in app["probe"] or ()]
    for path in paths:
        route = routes.route_of(app["routes"], path)
        if route and routes.is_open(route) and not (route["host"] or route["strip"]):
            return str(path)
    return ""


def backend_of(app: App, name: str) -> dict[str, t.Any]:
    return {
        "name": name,
        "health": READY,
        "through": public_health(app),
        "headers": app["security_headers"],
        "retry": app["retry"],
        "retry_errors": True,
        "timeout_seconds": app["timeout_seconds"],
        "max_body_mib": app["max_body_mib"],
        "grpc": app["protocol"] == "grpc",
        "sticky": app["sticky"],
        "assets": app["assets"],
        "maintenance": app["maintenance"],
        "streams": [{"port": public, "alpn": f"tcp-{own}"} for public, own in sorted(app["tcp_ports"].items())],
    }


def routes_of(app: App) -> list[dict[str, t.Any]]:
    found = []
    for route in app["routes"]:
        plain = {key: route[key] for key in ("host", "path", "redirect", "strip", "exact", "hidden", "allow")}
        found.append({**plain, "guarded": route["login"], "login": route["passwords"], "websocket": True})
    return found + hidden_metrics(app)


def hidden_metrics(app: App) -> list[dict[str, t.Any]]:
    """Metrics are not public, unless their path itself is a route."""
    path, found = app["metrics"].partition("?")[0], []
    for route in routes.served(app["routes"]) if path else ():
        public = route["path"].rstrip("/") + path if route["strip"] else path
        if routes.takes(route, public):
            found.append({"host": route["host"], "path": public, "exact": True, "hidden": True})
    return found


def open_edge(catalog: Catalog, apps: t.Iterable[App]) -> None:
    """Gives the edge the TCP ports of the applications, and services the routes that applications ask for."""
    providers = services.providers_of(catalog)
    edges = [entry for entry in catalog.values() if entry["kind"] == "edge"]
    # By name, since another order would be another release of the edge.
    for app in sorted(apps, key=lambda app: str(app["name"])):
        for edge in edges:
            edge["ports"] += [complete({"port": port, "purpose": f"TCP for {app['name']}", "from": ["any"]}, PORT) for port in sorted(app["tcp_ports"])]
        for provider, options in services.valid_options(app, providers):
            public, own = provider["offers"]["public"], catalog[provider["name"]]["routes"]
            if public and options[public["option"]]:
                wanted = [complete({"host": options[public["option"]], "path": path}, ROUTE) for path in services.fill(public["paths"], options)]
                own += [route for route in wanted if route not in own]
