# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the clusters of platform_kubernetes: whether they answer, and allow and offer what the applications need.

Private to this collection.
"""

from __future__ import annotations

import functools
import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import FORBIDDEN, KINDS, Api, ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.target import queue_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import DEPLOYER, KEDA_RIGHTS, RIGHTS, Cluster
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import shared_changes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import kubernetes_network
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.controller_setup import check_packages
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.kubernetes_network import Fault
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

# Sidecars, a pause before a container stops, and autoscaling by one container's CPU.
OLDEST = (1, 30)
ROLE = os.path.join(ROLES, "app_kubernetes")
CPU, EXTERNAL = "metrics.k8s.io/v1beta1", "external.metrics.k8s.io/v1beta1"
GATEWAY, KEDA = KINDS["HTTPRoute"][0], KINDS["ScaledObject"][0]
PROVIDERS = {CPU: "metrics-server", EXTERNAL: "KEDA, or an adapter for external metrics", GATEWAY: "the Gateway API and a controller for it", KEDA: "KEDA"}


def has_client(findings: Findings) -> bool:
    check_packages(findings, [ROLE])
    return not requirements.commands(requirements.needs_of([ROLE]))


def needed_apis(cluster: Cluster, apps: t.Iterable[App]) -> dict[str, list[str]]:
    """The applications by the API that they need."""
    found: dict[str, list[str]] = {}
    for app in apps:
        scale = app["kubernetes"]["autoscale"] or {}
        needs = {CPU: scale.get("cpu_percent"), EXTERNAL: scale.get("queue"), GATEWAY: cluster["gateway"] and app["routes"], KEDA: queue_of(app)}
        for version, needed in needs.items():
            if needed:
                found.setdefault(version, []).append(app["name"])
    return found


def missing_rights(api: Api, rights: t.Iterable[tuple[str, str]]) -> list[str]:
    allowed = together({f"{verb} {KINDS[kind][1]}": functools.partial(api.allows, verb, kind) for verb, kind in rights}, 4)
    return [right for right, granted in allowed.items() if not granted]


def faults(api: Api, cluster: Cluster, apps: t.Sequence[App]) -> t.Iterator[Fault]:
    """Raises ClusterError."""
    version = api.request("GET", "/version")["gitVersion"]
    if tuple(map(int, re.findall(r"\d+", version)[:2])) < OLDEST:
        yield Fault("KUBERNETES_VERSION", f"runs {version}", f"Upgrade it to {OLDEST[0]}.{OLDEST[1]} or newer.")
    grant = f"Run site.yml once as an administrator of the cluster. It creates the role and the service account {DEPLOYER}."
    keda = any(map(queue_of, apps))
    rights = {**RIGHTS, **(KEDA_RIGHTS if keda else {})}
    if missing := missing_rights(api, [(verb, kind) for kind, verbs in rights.items() for verb in verbs]):
        yield Fault(FORBIDDEN, f"does not allow this in the namespace {cluster['namespace']}: {', '.join(missing)}", grant)
    elif apps and (missing := missing_rights(api, [("patch" if old else "create", (new or {})["kind"]) for old, new in shared_changes(api, cluster, keda)])):
        yield Fault(FORBIDDEN, f"needs a change that it does not allow: {', '.join(missing)}", "Run site.yml once as an administrator of the cluster.")
    else:
        yield from kubernetes_network.faults(api, cluster, apps, version)
    for group, names in needed_apis(cluster, apps).items():
        try:
            api.request("GET", f"/apis/{group}")
        except ClusterError as error:
            if not error.status:
                raise
            yield Fault(
                "KUBERNETES_API_MISSING", f"does not serve {group} ({error}), which is needed by {', '.join(names)}", f"Install or fix {PROVIDERS[group]}."
            )


def check_cluster(findings: Findings, api: Api, cluster: Cluster, apps: t.Sequence[App]) -> None:
    try:
        found = list(faults(api, cluster, apps))
    except ClusterError as error:
        code = FORBIDDEN if error.code == FORBIDDEN else "KUBERNETES_UNREACHABLE"
        found = [Fault(code, f"cannot be asked: {error}", "Check kubeconfig and context with: kubectl --context <context> version")]
    for code, text, advice, key in found:
        fields = {"variable": f"platform_kubernetes.{cluster['name']}.{key}", "value": show(cluster[key]), "fix": advice}
        findings.add(code, f"The cluster {cluster['name']} {text}.", **fields)
