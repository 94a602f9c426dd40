# SPDX-License-Identifier: GPL-3.0-or-later
"""The tier that an application is. Pure."""

from __future__ import annotations

import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import (
    calls,
    exposure,
    monitoring_keys,
    presets,
    routes,
    services,
    target,
    volume_backup,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.misfits import Clusters, cluster_misfits, misfits
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import KEYS, SHAPING, App, AppProblem, parse
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import OWN_PATH
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Flags, Groups, Source, build, unset

ROLE = "novacorrente.platform.app"
KUBERNETES_ROLE = "app_kubernetes"
# Among the hooks of an application whose releases are compared page by page. It has no task file.
PAGES = "compare_pages"
METRICS = f"{OWN_PATH}/metrics"
PROXY_MEMORY_MIB = 96
# By size: the limit of an application that states none, and that of its proxy.
MEMORY_MIB = {"full": (KEYS["memory_mib"].default, PROXY_MEMORY_MIB), "medium": (512, 64), "small": (384, 48), "tiny": (256, 48)}

# Findings of kubernetes_gate that do not refuse a plan: a new release may be the cure, and no pod stops before a new one is available.
FIXED: tuple[str, ...] = ("MISSING", "IMAGE_PULL", "CONFIG", "CRASH_LOOP", "OUT_OF_MEMORY", "QUOTA", "POD_REFUSED", "STALLED", "NO_REPLICAS", "JOB_FAILED")
FIXED += ("ROUTE", "NO_ADDRESS", "NOT_SCALING")


def prefix_of(name: str) -> str:
    return "app_" + name.replace("-", "_")


def with_applications(
    sources: t.Sequence[Source],
    given: t.Mapping[str, t.Any],
    path: str,
    groups: Groups,
    chosen: presets.Presets,
    domain: str,
    flags: Flags = unset,
    clusters: Clusters | None = None,
) -> tuple[Catalog, list[AppProblem]]:
    """The catalog of ``sources`` and the applications that can be read, and all problems.

    ``path`` is the role's. ``chosen`` are the presets among the applications.
    """
    parsed = [parse(name, entry, SHAPING) for name, entry in given.items()]
    apps = [app for app, _problems in parsed if "kind" in app and (app["hosts"] or app["kubernetes"])]
    clusters = clusters or {}
    kept = [source for source in sources if not presets.is_preset(source)]
    examples = {source.name for source in kept if source.descriptor.get("example")}
    others = build(kept, groups, flags)
    taken = {volume_backup.NAME, *(source.name for source in kept)} - examples
    by_name = {app["name"]: app for app in apps if app["name"] not in taken}
    orders = calls.orders_of(by_name)
    placed = [{**app, "order": orders[name], "called": any(name in other["uses"] for other in apps)} for name, app in by_name.items()]
    # An unknown cluster is reported below.
    placed = [app for app in placed if not app["kubernetes"] or app["kubernetes"]["cluster"] in clusters]

    def source_in_place(app: App, providers: services.Providers) -> Source:
        if app["kubernetes"]:
            return remote_source(app, path, groups, others, providers, clusters[app["kubernetes"]["cluster"]])
        return source_of(app, path, groups, providers)

    # What an application offers does not depend on what it uses.
    offering = [source_in_place(app, {}) for app in placed if app["called"]]
    providers = services.providers_of(build([*kept, *offering], groups, flags) if offering else others)
    own = []
    for app in placed:
        source = source_in_place(app, providers)
        own.append(presets.as_tier(source, chosen[app["name"]]) if app["name"] in chosen else source)
    catalog = build([volume_backup.source_of(own, os.path.dirname(path), groups), *kept, *own], groups, flags)
    wrong = [problem for _app, problems in parsed for problem in problems]
    wrong += misfits(apps, groups, catalog, taken, domain, clusters, [problem.app for problem in wrong])
    wrong += cluster_misfits([app for app in apps if app["kubernetes"]], catalog, clusters)
    exposure.open_edge(catalog, placed)
    return catalog, wrong


def acting_host(groups: Groups, others: Catalog) -> tuple[str, ...]:
    """The host in whose name the controller works in clusters. Nothing runs there. By name, since AWX does not keep the order of a group."""
    return tuple(sorted(groups.get("ops") or [host for entry in others.values() for host in entry["hosts"]])[:1])


def remote_source(app: App, path: str, groups: Groups, others: Catalog, providers: services.Providers, cluster: target.Values) -> Source:
    """An application on Kubernetes: one member, whose pods the cluster replaces."""
    hosted, (addresses, port) = descriptor_of(app, providers), target.entrance(app, cluster)
    routed = {key: hosted[key] for key in ("routes", "backend", "probe", "alerts") if app["routes"] and not cluster["gateway"]}
    descriptor = {
        **{key: hosted[key] for key in ("kind", "order", "images", "backup", "dashboard")},
        "alerts": monitoring_keys.rules_of(app),
        **routed,
        "group": "ops",
        # The nodes pull from the platform's registry.
        "uses": hosted["uses"] + [name for name in others if name == "registry"],
        "remote": {
            "name": cluster["name"],
            "addresses": [each for each in addresses if not target.is_name(each)],
            "names": [each for each in addresses if target.is_name(each)],
            "port": port,
            "networks": cluster["networks"],
        },
        "certificate": {} if port else None,
        "offers": hosted["offers"] if port else None,
        "update": {"check_reload": True, "tested": app["test_release"]["required"]},
        "gate": {"scope": "member", "findings": [{"code": f"KUBERNETES_{code}", "fixed": True} for code in FIXED]},
        "healing": {"enabled": False},
    }
    hooks = ("main", "gate", "switch", "retire", *["migrate"] * app["migrates"], "restored", *app["step_commands"])
    hooks += (PAGES,) * bool(routed and has_pages(app))
    role, folder = f"{ROLE.rpartition('.')[0]}.{KUBERNETES_ROLE}", os.path.join(os.path.dirname(path), KUBERNETES_ROLE)
    return Source(app["name"], role, folder, descriptor, hooks, prefix_of(app["name"]), acting_host(groups, others))


def source_of(app: App, path: str, groups: Groups, providers: services.Providers) -> Source:
    """``providers`` has the tiers that offer services, by the name of the service."""
    hosts = groups.get(app["hosts"], ())
    has_clients = bool(app["routes"] or app["tcp_ports"] or (app["called"] and app["port"]))
    has_one_member = app["stateful"] or (app["kind"] == "job" and not app["singleton"])
    hooks = {
        "main": True,
        "gate": True,
        "canary": has_canary(app),
        "local_canary": bool(app["routes"]),
        PAGES: has_pages(app),
        "drain": has_clients,
        "undrain": has_clients,
        "migrate": app["migrates"],
        "settle": app["kind"] == "job",
        "restored": app["kind"] != "job",
        **dict.fromkeys(app["step_commands"], True),
    }
    return Source(
        app["name"],
        ROLE,
        path,
        descriptor_of(app, providers),
        tuple(hook for hook, applies in hooks.items() if applies),
        prefix_of(app["name"]),
        # By name, since AWX does not keep the order of a group.
        tuple(sorted(hosts)[:1] if has_one_member else hosts),
    )


def has_pages(app: App) -> bool:
    """Tells whether visitors get pages from it, which two releases can be compared by."""
    return app["protocol"] == "http" and bool(routes.served(app["routes"]))


def has_canary(app: App) -> bool:
    """A standby of a singleton would show nothing of the new release."""
    return bool(app["kind"] != "job" and not app["once"] and not app["singleton"])


def at_size(app: App, size: str) -> App:
    """An application with the memory limits of a size."""
    own, proxy = MEMORY_MIB[size]
    return {**app, "memory_mib": own if app["follows_host"] else app["memory_mib"], "proxy_memory_mib": proxy}


def member_memory_mib(app: App, size: str, proxied: bool) -> int:
    sized = at_size(app, size)
    return int(app["replicas"] * sized["memory_mib"] + (sized["proxy_memory_mib"] if proxied else 0))


def acts_after_restore(app: App, service: t.Mapping[str, t.Any]) -> bool:
    return app["kind"] != "job" and (service["backup"]["restart_clients"] or "after_restore" in app["step_commands"])


def descriptor_of(app: App, providers: services.Providers) -> dict[str, t.Any]:
    proxied = app["kind"] == "web" or bool(services.proxied(app, providers))
    used = [providers[name] for name in app["uses"] if name in providers]
    descriptor: dict[str, t.Any] = {
        "kind": "application",
        "order": 50 + app["order"],
        "group": app["hosts"],
        "images": ["haproxy"] if proxied else [],
        "memory_mib": member_memory_mib(app, "full", proxied),
        "sizes": {"memory_mib": {size: member_memory_mib(app, size, proxied) for size in MEMORY_MIB}},
        "packages": ["busybox-static", *["python3-jmespath"] * any("json" in request for request in app["smoke"])],
        "uses": [each["name"] for each in used],
        "update": {
            "slots": app["slots"],
            "canary": has_canary(app),
            "tested": app["test_release"]["required"],
            "drain_first": app["drain_first"],
            "singleton": app["singleton"],
        },
        "gate": {"scope": "member"},
        "backup": {
            "data_name": app["data_name"],
            "after": [each["name"] for each in used if acts_after_restore(app, each)],
        },
        "alerts": job_alerts(app["name"]) if app["kind"] == "job" else [],
        "dashboard": app["dashboard"],
        "collector": monitoring_keys.collector_of(app),
    }
    if app["kind"] == "web":
        allowed = ["self", "edge", "ops", "prometheus", "containers", *["clients"] * app["called"]]
        descriptor.update(
            # Docker never tries again to start a container whose port was bound before the host had its address.
            sysctl={"net.ipv4.ip_nonlocal_bind": 1},
            ports=[{"port": port, "purpose": f"slot {slot}", "from": allowed, "tls": True, "monitored": True} for slot, port in app["slots"].items()],
            certificate={},
            offers=calls.offer_of(app),
            metrics={"path": METRICS} if app["metrics"] else None,
        )
    if app["routes"] or app["tcp_ports"]:
        descriptor["backend"] = exposure.backend_of(app, prefix_of(app["name"]))
    if app["routes"]:
        probe = {"requests": app["requests"], "session": app["has_session"]}
        descriptor.update(routes=exposure.routes_of(app), probe=probe, alerts=[failing_alert(app["name"])])
    descriptor["alerts"] += monitoring_keys.rules_of(app)
    return descriptor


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
    poll = f"See journalctl -u platform-job-{name} on its host."
    return [
        {
            "alert": "JobFailed",
            "expr": f"platform_job_last_success{job} == 0",
            "labels": labels,
            "annotations": {"summary": f"The last run of the job {name} failed. {poll}"},
        },
        {
            "alert": "JobMissed",
            # The series goes away with its host, and the time at which the job was due must not.
            "expr": f"time() - max(last_over_time({due}[1d])) > 60 or absent_over_time({due}[1d])",
            "for": "15m",
            "labels": labels,
            "annotations": {"summary": f"The job {name} did not start when it was due. {poll}"},
        },
    ]
