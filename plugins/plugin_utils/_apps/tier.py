# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tier that an application is, and what does not fit among the tiers of a platform. Pure.

Private to this collection.
"""

from __future__ import annotations

import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import KEYS, SHAPING, App, Problem, parse, route_of, suggestion
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.values import OWN_PATH
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Flags, Groups, Source, build, unset
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.routing import name_of

ROLE = "novacorrente.platform.app"
KUBERNETES_ROLE = "app_kubernetes"
Clusters = t.Mapping[str, target.Values]
READY = f"{OWN_PATH}/ready"
METRICS = f"{OWN_PATH}/metrics"
PROXY_MEMORY_MIB = 96
# By size: the limit of an application that states none, and that of its proxy.
MEMORY_MIB = {"full": (KEYS["memory_mib"].default, PROXY_MEMORY_MIB), "medium": (512, 64), "small": (384, 48), "tiny": (256, 48)}
# Directories in platform_root and words of the firewall that are no tiers.
RESERVED = ("all", "any", "app", "clients", "containers", "exporter", "healer", "host", "journal", "operations", "ops", "platform", "probe", "self", "shipper")

# Findings of kubernetes_gate that do not refuse a plan: a new release may be the cure, and no pod stops before a new one is available.
FIXED = ("MISSING", "IMAGE_PULL", "CONFIG", "CRASH_LOOP", "OUT_OF_MEMORY", "QUOTA", "POD_REFUSED", "STALLED", "NO_REPLICAS", "JOB_FAILED")


def prefix_of(name: str) -> str:
    return "app_" + name.replace("-", "_")


def with_applications(
    sources: t.Sequence[Source],
    given: t.Mapping[str, t.Any],
    path: str,
    groups: Groups,
    images: t.Container[str],
    domain: str,
    flags: Flags = unset,
    clusters: Clusters | None = None,
) -> tuple[Catalog, list[Problem]]:
    """The catalog of ``sources`` and the applications that can be read, and all problems. ``path`` is the role's. ``images`` is platform_images."""
    parsed = [parse(name, entry, SHAPING) for name, entry in given.items()]
    apps = [app for app, _problems in parsed if "kind" in app and (app["hosts"] or app["kubernetes"])]
    clusters = clusters or {}
    examples = {source.name: source for source in sources if source.descriptor.get("example")}
    # Who names a group of their own applications api or worker, and has no image of the example, does not ask for the example.
    unwanted = {name for name, source in examples.items() if any(app["hosts"] == name for app in apps) and source.descriptor["images"][0] not in images}
    kept = [source for source in sources if source.name not in unwanted]
    taken = {source.name for source in sources} - set(examples)
    others = build(kept, groups, flags)
    own = [
        remote_source(app, path, groups, others, clusters[app["kubernetes"]["cluster"]])
        if app["kubernetes"]
        else source_of(app, path, groups, services.providers_of(others))
        for app in apps
        if app["name"] not in taken and (not app["kubernetes"] or app["kubernetes"]["cluster"] in clusters)
    ]
    catalog = build([*kept, *own], groups, flags)
    wrong = [*misfits(apps, groups, catalog, taken, domain, clusters), *cluster_misfits([app for app in apps if app["kubernetes"]], catalog, clusters)]
    return catalog, [*(problem for _app, problems in parsed for problem in problems), *wrong]


def acting_host(groups: Groups, others: Catalog) -> tuple[str, ...]:
    """The host in whose name the controller works in clusters. Nothing runs there. By name, since AWX does not keep the order of a group."""
    return tuple(sorted(groups.get("ops") or [host for entry in others.values() for host in entry["hosts"]])[:1])


def remote_source(app: App, path: str, groups: Groups, others: Catalog, cluster: target.Values) -> Source:
    """An application on Kubernetes: one member, whose pods the cluster replaces."""
    hosted, (addresses, port) = descriptor_of(app, services.providers_of(others)), target.entrance(app, cluster)
    routed = {key: hosted[key] for key in ("routes", "backend", "probe", "alerts") if app["routes"] and not cluster["gateway"]}
    descriptor = {
        **{key: hosted[key] for key in ("kind", "order", "images", "backup")},
        **routed,
        "group": "ops",
        # The nodes pull from the platform's registry.
        "uses": hosted["uses"] + [name for name in others if name == "registry"],
        "remote": {"name": cluster["name"], "addresses": addresses, "port": port, "networks": cluster["networks"]},
        "certificate": {} if port else None,
        "update": {"check_reload": True},
        "gate": {"scope": "member", "findings": [{"code": f"KUBERNETES_{code}", "fixed": True} for code in FIXED]},
        "healing": {"enabled": False},
    }
    hooks = ("main", "gate", "switch", "retire", *["migrate"] * app["migrates"], *["restored"] * (app["kind"] != "job"))
    role, folder = f"{ROLE.rpartition('.')[0]}.{KUBERNETES_ROLE}", os.path.join(os.path.dirname(path), KUBERNETES_ROLE)
    return Source(app["name"], role, folder, descriptor, hooks, prefix_of(app["name"]), acting_host(groups, others))


def source_of(app: App, path: str, groups: Groups, providers: services.Providers) -> Source:
    """``providers`` has the tiers that offer services, by the name of the service."""
    hosts = groups.get(app["hosts"], ())
    hooks = {
        "main": True,
        "gate": True,
        "canary": app["kind"] != "job",
        "local_canary": bool(app["routes"]),
        "drain": bool(app["routes"]),
        "undrain": bool(app["routes"]),
        "migrate": app["migrates"],
        "settle": app["kind"] == "job",
        "restored": app["kind"] != "job",
    }
    return Source(
        app["name"],
        ROLE,
        path,
        descriptor_of(app, providers),
        tuple(hook for hook, applies in hooks.items() if applies),
        prefix_of(app["name"]),
        # By name, since AWX does not keep the order of a group.
        tuple(sorted(hosts)[:1] if app["kind"] == "job" else hosts),
    )


def at_size(app: App, size: str) -> App:
    """An application with the memory limits of a size."""
    own, proxy = MEMORY_MIB[size]
    return {**app, "memory_mib": own if app["follows_host"] else app["memory_mib"], "proxy_memory_mib": proxy}


def member_memory_mib(app: App, size: str, proxied: bool) -> int:
    sized = at_size(app, size)
    return int(app["replicas"] * sized["memory_mib"] + (sized["proxy_memory_mib"] if proxied else 0))


def descriptor_of(app: App, providers: services.Providers) -> dict[str, t.Any]:
    proxied = app["kind"] == "web" or bool(services.proxied(app, providers))
    descriptor: dict[str, t.Any] = {
        "kind": "application",
        "order": 50 + app["order"],
        "group": app["hosts"],
        "images": ["haproxy"] if proxied else [],
        "memory_mib": member_memory_mib(app, "full", proxied),
        "sizes": {"memory_mib": {size: member_memory_mib(app, size, proxied) for size in MEMORY_MIB}},
        "packages": ["busybox-static"],
        "uses": [providers[name]["name"] for name in app["uses"] if name in providers],
        "update": {"slots": app["slots"], "canary": app["kind"] != "job"},
        "gate": {"scope": "member"},
        "backup": {"after": [providers[name]["name"] for name in app["uses"] if name in providers and providers[name]["backup"]["restart_clients"]]},
        "alerts": job_alerts(app["name"]) if app["kind"] == "job" else [],
    }
    if app["kind"] == "web":
        allowed = ["self", "edge", "ops", "prometheus", "containers"]
        descriptor.update(
            # Docker never tries again to start a container whose port was bound before the host had its address.
            sysctl={"net.ipv4.ip_nonlocal_bind": 1},
            ports=[{"port": port, "purpose": f"slot {slot}", "from": allowed, "tls": True, "monitored": True} for slot, port in app["slots"].items()],
            certificate={},
            metrics={"path": METRICS} if app["metrics"] else None,
        )
    if app["routes"]:
        through = app["health"] if (route_of(app, app["health"]) or {"host": "other"})["host"] == "" else ""
        backend = {"name": prefix_of(app["name"]), "health": READY, "retry_errors": True, "through": through}
        descriptor.update(
            routes=[*({**route, "websocket": True} for route in app["routes"]), *hidden_metrics(app)],
            backend={**backend, "timeout_seconds": app["timeout_seconds"], "max_body_mib": app["max_body_mib"]},
            probe={"requests": app["requests"]},
            alerts=[failing_alert(app["name"])],
        )
    return descriptor


def hidden_metrics(app: App) -> list[dict[str, t.Any]]:
    """Metrics are not public, unless their path itself is a route."""
    path = app["metrics"].partition("?")[0]
    return [{"host": route["host"], "path": path, "exact": True, "hidden": True} for route in app["routes"] if path and route_of({"routes": [route]}, path)]


def failing_alert(name: str) -> dict[str, t.Any]:
    answers, errors = (f'haproxy_backend_http_responses_total{{proxy="{prefix_of(name)}"{code}}}[5m]' for code in ("", ', code="5xx"'))
    return {
        "alert": "ApplicationFailing",
        "expr": f"sum(rate({errors})) / sum(rate({answers})) > 0.01 and sum(increase({errors})) > 10",
        "for": "2m",
        "labels": {"severity": "critical", "tier": name},
        "annotations": {"summary": f"More than 1 % of the requests to {name} get a server error."},
    }


def job_alerts(name: str) -> list[dict[str, t.Any]]:
    job, labels = f'{{app="{name}"}}', {"severity": "critical", "tier": name}
    due = f"platform_job_next_run_timestamp_seconds{job}"
    look = f"See journalctl -u platform-job-{name} on its host."
    return [
        {
            "alert": "JobFailed",
            "expr": f"platform_job_last_success{job} == 0",
            "labels": labels,
            "annotations": {"summary": f"The last run of the job {name} failed. {look}"},
        },
        {
            "alert": "JobMissed",
            # The series goes away with its host, and the time at which the job was due must not.
            "expr": f"time() - max(last_over_time({due}[1d])) > 60 or absent_over_time({due}[1d])",
            "for": "15m",
            "labels": labels,
            "annotations": {"summary": f"The job {name} did not start when it was due. {look}"},
        },
    ]


def misfits(apps: t.Sequence[App], groups: Groups, catalog: Catalog, taken: t.Container[str], domain: str, clusters: Clusters) -> t.Iterator[Problem]:
    """What is wrong with applications that are right by themselves. ``taken`` are the names of the tiers that no application may replace."""
    prefixes: dict[str, str] = {}
    for app in apps:
        name = app["name"]
        twin = prefixes.setdefault(prefix_of(name), name)
        if name in taken or name in RESERVED or twin != name:
            yield Problem(name, "", None, f"has the name of {'the application ' + twin if twin != name else 'a part of the platform'}", "another name")
        gateway = app["kubernetes"] and clusters.get(app["kubernetes"]["cluster"], {}).get("gateway")
        if not app["kubernetes"] and not groups.get(app["hosts"]):
            known = [group for group, hosts in groups.items() if hosts]
            yield Problem(name, "hosts", app["hosts"], f"is no group with hosts{suggestion(app['hosts'], known)}", f"one of {', '.join(known)}", "APP_HOSTS")
        if app["routes"] and not gateway and not any(entry["kind"] == "edge" for entry in catalog.values()):
            yield Problem(name, "routes", None, "needs an edge, and the inventory has none", "routes with hosts in the group edge", "APP_ROUTE")
        yield from services.problems(app, services.providers_of(catalog))
    names = {app["name"] for app in apps}
    yield from route_collisions(catalog, names, domain)
    yield from port_collisions(catalog, names)


def cluster_misfits(apps: t.Sequence[App], catalog: Catalog, clusters: Clusters) -> t.Iterator[Problem]:
    """What is wrong between applications on Kubernetes and their clusters."""
    owners: dict[tuple[str, int], str] = {}
    providers = services.providers_of(catalog)
    for app in apps:
        name, own = app["name"], app["kubernetes"]
        if (cluster := clusters.get(own["cluster"])) is None:
            accepted = f"a name in platform_kubernetes: {', '.join(clusters) or 'there is none'}"
            yield Problem(name, "kubernetes", own["cluster"], f"is no cluster{suggestion(own['cluster'], clusters)}", accepted, "APP_CLUSTER")
            continue
        if name not in catalog:
            yield Problem(name, "kubernetes", None, "needs a host that keeps the platform's lock", "an inventory with a host in the group ops", "APP_HOSTS")
        if app["routes"] and not cluster["gateway"] and not target.entrance(app, cluster)[0]:
            accepted = "addresses of nodes that the edge can reach, or a gateway"
            yield Problem(cluster["name"], "addresses", None, f"is missing, and {name} has routes", accepted, "APP_CLUSTER", "platform_kubernetes")
        if app["uses"] and not cluster["networks"]:
            accepted = "the networks from which its pods connect to the hosts"
            yield Problem(cluster["name"], "networks", None, f"is missing, and {name} uses services", accepted, "APP_CLUSTER", "platform_kubernetes")
        if app["kind"] == "web" and not cluster["gateway"] and (twin := owners.setdefault((cluster["name"], own["node_port"]), name)) != name:
            yield Problem(name, "kubernetes.node_port", own["node_port"], f"is also that of {twin}", "a node_port that is free", "APP_PORT")
        for service in (each for each in services.proxied(app, providers) if providers[each]["offers"]["proxy"]["listen"] == app["port"]):
            yield Problem(name, "port", app["port"], f"is where its pod offers {service}", "another port", "APP_PORT")


def route_collisions(catalog: Catalog, apps: t.Container[str], domain: str) -> t.Iterator[Problem]:
    owners: dict[str, str] = {}
    # Applications last, so that the problem names one of them.
    for name, entry in sorted(catalog.items(), key=lambda item: item[0] in apps):
        for route in (each for each in entry["routes"] if not each["hidden"]):
            key = name_of(route, domain)
            if key in owners and name in apps:
                shown = route["host"] + route["path"]
                yield Problem(name, "routes", shown, f"is also a route of {owners[key]}", "a route that no other has; a longer one wins", "APP_ROUTE")
            owners.setdefault(key, name)


def port_collisions(catalog: Catalog, apps: t.Container[str]) -> t.Iterator[Problem]:
    owners: dict[int, list[str]] = {}
    for name, entry in sorted(catalog.items(), key=lambda item: item[0] in apps):
        ports = sorted({each["port"] for each in entry["ports"]})
        others = [(port, other) for port in ports for other in owners.get(port, ()) if set(catalog[other]["hosts"]) & set(entry["hosts"])]
        if others and name in apps:
            problem = f"takes this host port and the next, and {others[0][1]} has {others[0][0]} on the same host"
            yield Problem(name, "host_port", ports[0], problem, "a host_port that is free, as is the one after it", "APP_PORT")
        for port in ports:
            owners.setdefault(port, []).append(name)
