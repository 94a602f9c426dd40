# SPDX-License-Identifier: GPL-3.0-or-later
"""What does not fit among the applications and the other tiers of a platform. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import links, routes, services, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App, AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import suggestion
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.routing import name_of

Clusters = t.Mapping[str, target.Values]
# Directories in platform_root and words of the firewall that are no tiers.
RESERVED = ("all", "any", "app", "clients", "containers", "exporter", "healer", "host", "journal", "operations", "ops", "platform", "probe", "self", "shipper")
# Ports on the hosts of the edge that no descriptor lists.
EDGE_PORTS = (22, 8081, 8405, 8443, 8480, 8843, 8880)


def misfits(
    apps: t.Sequence[App], groups: Groups, catalog: Catalog, taken: t.Container[str], domain: str, clusters: Clusters, unread: t.Iterable[str]
) -> t.Iterator[AppProblem]:
    """What is wrong with applications that are right by themselves.

    ``taken`` are the names of the tiers that no application may replace, and ``unread`` those of the applications that have other problems.
    """
    providers = services.providers_of(catalog)
    faulty = {*unread, *(app["name"] for app in apps if app["name"] not in catalog)}
    prefixes: dict[str, str] = {}
    for app in apps:
        name = app["name"]
        twin = prefixes.setdefault(name.replace("-", "_"), name)
        if name in taken or name in RESERVED or twin != name:
            yield AppProblem(name, "", None, f"has the name of {'the application ' + twin if twin != name else 'a part of the platform'}", "another name")
        own = app["data_name"].replace("-", "_")
        others = [each["name"] for each in apps if each is not app and each["data_name"].replace("-", "_") == own]
        if app["data_name"] != name and (others or app["data_name"] in taken or app["data_name"] in RESERVED):
            problem = f"is also that of {others[0] if others else 'a part of the platform'}"
            accepted = "a name that no other has. To share data, name the database in uses, or the volume with from"
            yield AppProblem(name, "data_name", app["data_name"], problem, accepted)
        gateway = app["kubernetes"] and clusters.get(app["kubernetes"]["cluster"], {}).get("gateway")
        if not app["kubernetes"] and not groups.get(app["hosts"]):
            known = [group for group, hosts in groups.items() if hosts]
            yield AppProblem(name, "hosts", app["hosts"], f"is no group with hosts{suggestion(app['hosts'], known)}", f"one of {', '.join(known)}", "APP_HOSTS")
        for key in ("routes", "tcp_ports"):
            if app[key] and not gateway and not any(entry["kind"] == "edge" for entry in catalog.values()):
                yield AppProblem(name, key, None, "needs an edge, and the inventory has none", f"{key} with hosts in the group edge", "APP_ROUTE")
        if gateway and any(route["redirect"] or route["strip"] or route["login"] for route in app["routes"]):
            accepted = "routes with host and path only, or a cluster without a gateway"
            yield AppProblem(name, "routes", None, "has redirect, strip or login, which need the platform's edge", accepted, "APP_ROUTE")
        if gateway:
            yield from gateway_misfits(app)
        if app["test_release"]["required"] and not groups.get("backup"):
            yield AppProblem(name, "test_release", None, "needs backups, and the inventory has none", "test_release with a host in the group backup")
        unrouted = not routes.served(app["routes"]) and "routes" not in app["unread"]
        if app["maintenance"] and (gateway or unrouted):
            accepted = "maintenance with routes that reach the application, and without a cluster's gateway"
            yield AppProblem(name, "maintenance", None, "needs a route at the platform's edge", accepted, "APP_ROUTE")
        # One that cannot be read, or has no hosts, has a problem of its own.
        uses = {service: given for service, given in app["uses"].items() if service in providers or service not in faulty}
        yield from services.problems({**app, "uses": uses}, providers)
        yield from listener_collisions(app, providers)
        yield from links.problems(app, providers)
    names = {app["name"] for app in apps}
    yield from route_collisions(catalog, names, domain)
    yield from port_collisions(catalog, names)
    yield from public_port_collisions(apps, catalog)


def gateway_misfits(app: App) -> t.Iterator[AppProblem]:
    """What only the platform's edge does."""
    needs = {
        "security_headers": app["security_headers"] != "own",
        "probe_session": app["has_session"],
    }
    for number, route in enumerate(app["routes"]):
        for option in ("passwords", "hidden", "exact", "allow"):
            needs[f"routes[{number}].{option}"] = route[option]
    for key in (key for key, is_used in needs.items() if is_used):
        accepted = "an entry without it, or a cluster without a gateway"
        yield AppProblem(app["name"], key, None, "needs the platform's edge", accepted, "APP_ROUTE")


def cluster_misfits(apps: t.Sequence[App], catalog: Catalog, clusters: Clusters) -> t.Iterator[AppProblem]:
    """What is wrong between applications on Kubernetes and their clusters."""
    owners: dict[tuple[str, int], str] = {}
    providers = services.providers_of(catalog)
    for app in apps:
        name, own = app["name"], app["kubernetes"]
        if (cluster := clusters.get(own["cluster"])) is None:
            accepted = f"a name in platform_kubernetes: {', '.join(clusters) or 'there is none'}"
            yield AppProblem(name, "kubernetes", own["cluster"], f"is no cluster{suggestion(own['cluster'], clusters)}", accepted, "APP_CLUSTER")
            continue
        if name not in catalog:
            yield AppProblem(name, "kubernetes", None, "needs a host that keeps the platform's lock", "an inventory with a host in the group ops", "APP_HOSTS")
        if app["routes"] and not cluster["gateway"] and not target.entrance(app, cluster)[0]:
            accepted = "addresses or host names of nodes, a gateway, or the address of the application's load balancer"
            yield AppProblem(cluster["name"], "addresses", None, f"is missing, and {name} has routes", accepted, "APP_CLUSTER", "platform_kubernetes")
        elif name in catalog and catalog[name]["clients"] and not target.entrance(app, cluster)[0]:
            problem = f"is missing, and {catalog[name]['clients'][0]} uses {name}"
            accepted = "addresses or host names of nodes, or the address of the application's load balancer"
            root = "platform_kubernetes"
            yield AppProblem(cluster["name"], "addresses", None, problem, accepted, "APP_CLUSTER", root)
        if app["uses"] and not cluster["networks"]:
            accepted = "the networks from which its pods connect to the hosts"
            yield AppProblem(cluster["name"], "networks", None, f"is missing, and {name} uses services", accepted, "APP_CLUSTER", "platform_kubernetes")
        if app["kind"] == "web" and not cluster["gateway"] and (twin := owners.setdefault((cluster["name"], own["node_port"]), name)) != name:
            yield AppProblem(name, "kubernetes.node_port", own["node_port"], f"is also that of {twin}", "a node_port that is free", "APP_PORT")
        if target.queue_of(app) and not services.with_queues(app, providers):
            key, accepted = "kubernetes.autoscale.queue.name", "a service of the platform with queues in uses, or a ScaledObject of your own"
            yield AppProblem(name, key, target.queue_of(app), "is in no service of uses", accepted, "APP_USES")
        for service in (each for each in services.proxied(app, providers) if providers[each]["offers"]["proxy"]["listen"] == app["port"]):
            yield AppProblem(name, "port", app["port"], f"is where its pod offers {service}", "another port", "APP_PORT")


def route_collisions(catalog: Catalog, apps: t.Container[str], domain: str) -> t.Iterator[AppProblem]:
    owners: dict[str, str] = {}
    # Applications last, so that the problem names one of them.
    for name, entry in sorted(catalog.items(), key=lambda item: item[0] in apps):
        for route in (each for each in entry["routes"] if not each["hidden"]):
            key = name_of(route, domain)
            if key in owners and name in apps:
                shown = route["host"] + route["path"]
                yield AppProblem(name, "routes", shown, f"is also a route of {owners[key]}", "a route that no other has; a longer one wins", "APP_ROUTE")
            owners.setdefault(key, name)


def port_collisions(catalog: Catalog, apps: t.Container[str]) -> t.Iterator[AppProblem]:
    owners: dict[int, list[str]] = {}
    for name, entry in sorted(catalog.items(), key=lambda item: item[0] in apps):
        ports = sorted({each["port"] for each in entry["ports"]})
        others = [(port, other) for port in ports for other in owners.get(port, ()) if set(catalog[other]["hosts"]) & set(entry["hosts"])]
        if others and name in apps:
            problem = f"takes this host port and the next, and {others[0][1]} has {others[0][0]} on the same host"
            yield AppProblem(name, "host_port", ports[0], problem, "a host_port that is free, as is the one after it", "APP_PORT")
        for port in ports:
            owners.setdefault(port, []).append(name)


def listener_collisions(app: App, providers: services.Providers) -> t.Iterator[AppProblem]:
    """The proxy offers each application that it calls on that one's host port."""
    owners = dict.fromkeys(links.PROXY_PORTS, "the proxy itself")
    for service in services.proxied(app, providers):
        port = providers[service]["offers"]["proxy"]["listen"]
        if owners.setdefault(port, service) != service:
            yield AppProblem(
                app["name"], f"uses.{service}", None, f"has the port {port}, as has {owners[port]}", "another host_port for one of them", "APP_PORT"
            )


def public_port_collisions(apps: t.Sequence[App], catalog: Catalog) -> t.Iterator[AppProblem]:
    edge_hosts = {host for entry in catalog.values() if entry["kind"] == "edge" for host in entry["hosts"]}
    owners = dict.fromkeys(EDGE_PORTS, "the edge's host")
    for name, entry in catalog.items():
        if edge_hosts & set(entry["hosts"]):
            owners.update({port["port"]: name for port in entry["ports"]})
    for app in apps:
        for port in app["tcp_ports"]:
            if port in owners:
                accepted = "a port that is free on the hosts of the edge, such as {2222: 22}"
                yield AppProblem(app["name"], "tcp_ports", port, f"is taken by {owners[port]}", accepted, "APP_PORT")
            owners.setdefault(port, app["name"])
