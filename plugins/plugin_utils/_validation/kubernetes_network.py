# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about the paths between a cluster, the edge and the hosts.

Private to this collection.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes import gate
from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Api
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import access, traffic
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import Cluster, owned_by
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.objects import name_of

# In the versions of EKS and GKE. Both replace their nodes, and pass on the pods' own addresses.
MANAGED = re.compile(r"-eks-|-gke\.")
LEAVES_EDGE = (
    "Add a second entry with another name for the Gateway, change DNS, and then remove the old entry. "
    "To move in one step, with an outage until DNS has changed, add KUBERNETES_LEAVES_EDGE to platform_accept_risks."
)


class Fault(t.NamedTuple):
    """``text`` continues "The cluster NAME". ``key`` is that of the cluster's entry."""

    code: str
    text: str
    advice: str
    key: str = "context"


def gateway_faults(api: Api, cluster: Cluster) -> t.Iterator[Fault]:
    gateway = access.with_listeners(api, cluster)["gateway"]
    listeners = access.listeners_of(api, gateway)
    name = f"Gateway {gateway['name']} in the namespace {gateway['namespace'] or cluster['namespace']}"
    if listeners == {}:
        yield Fault("KUBERNETES_GATEWAY", f"has no {name}", "Name one of: kubectl get gateways -A", "gateway")
    elif listeners and (unknown := [each for each in gateway["listeners"] if each not in listeners]):
        text = f"has no listener {', '.join(unknown)} at the {name}"
        yield Fault("KUBERNETES_GATEWAY", text, f"Choose from {', '.join(listeners)}.", "gateway")
    elif not gateway["listeners"]:
        text = f"shows no HTTPS listener at the {name}, so routes attach to all listeners, also those without TLS"
        yield Fault("KUBERNETES_PLAIN_HTTP", text, "Name the right ones in gateway.listeners.", "gateway")


def moves_from_edge(api: Api, apps: t.Sequence[App]) -> t.Iterator[Fault]:
    """Finds the applications of a cluster with a Gateway whose Service still receives the edge's requests."""
    for app in apps:
        service = api.get("Service", name_of(app["name"])) if app["routes"] else None
        if service and service["spec"]["type"] != "ClusterIP":
            text = f"would serve {app['name']} only at its Gateway, and the edge would answer its visitors with 404"
            yield Fault("KUBERNETES_LEAVES_EDGE", text, LEAVES_EDGE, "gateway")


def service_faults(api: Api, cluster: Cluster, app: App, managed: bool) -> t.Iterator[Fault]:
    own, name = app["kubernetes"], app["name"]
    service = api.get("Service", name_of(name)) if own["service"] == "LoadBalancer" else None
    if own["internal"] is None and traffic.is_public(service):
        advice = f"Set platform_apps.{name}.kubernetes.internal to true, which may change its address, or to false."
        yield Fault("KUBERNETES_PUBLIC_SERVICE", f"has a load balancer for {name} that may be public", advice)
    if not app["routes"] or own["address"] or any(map(target.is_name, cluster["addresses"])):
        return
    text = f"is reached at fixed addresses of nodes, so {name} fails when those nodes are replaced"
    if service and (addresses := gate.addresses_of(service)):
        advice = f"Set platform_apps.{name}.kubernetes.address to {addresses[0]}, which its load balancer has."
        yield Fault("KUBERNETES_FIXED_NODES", text, advice, "addresses")
    elif managed:
        advice = "Give a host name that follows the nodes, or give the application a load balancer."
        yield Fault("KUBERNETES_FIXED_NODES", text, advice, "addresses")


def source_faults(api: Api, cluster: Cluster) -> t.Iterator[Fault]:
    networks = [ipaddress.ip_network(each) for each in cluster["networks"]]
    closed = all(network.num_addresses == 1 for network in networks)
    for pod in api.find("Pod", owned_by(cluster)):
        if address := pod["status"].get("podIP"):
            closed = closed or not any(ipaddress.ip_address(address) in network for network in networks)
    if closed:
        text = "passes on its pods' own addresses, and the hosts' firewalls do not admit them all"
        yield Fault("KUBERNETES_POD_NETWORK", text, "List the networks of its nodes and of its pods.", "networks")


def faults(api: Api, cluster: Cluster, apps: t.Sequence[App], version: str) -> t.Iterator[Fault]:
    """Raises ClusterError."""
    managed = bool(MANAGED.search(version))
    if not cluster["gateway"]:
        for app in apps:
            yield from service_faults(api, cluster, app, managed)
    elif any(app["routes"] for app in apps):
        yield from gateway_faults(api, cluster)
        yield from moves_from_edge(api, apps)
    if managed and any(app["uses"] for app in apps):
        yield from source_faults(api, cluster)
