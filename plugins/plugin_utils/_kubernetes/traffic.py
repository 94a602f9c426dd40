# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How requests reach an application's pods: the specs of its Service and its HTTPRoutes. Pure.

Private to this collection.
"""

from __future__ import annotations

import ipaddress
import re

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Object
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import exposure, target

# Each cloud reads its own, and ignores the others.
INTERNAL = {
    "networking.gke.io/load-balancer-type": "Internal",
    "service.beta.kubernetes.io/aws-load-balancer-internal": "true",
    "service.beta.kubernetes.io/aws-load-balancer-scheme": "internal",
    "service.beta.kubernetes.io/azure-load-balancer-internal": "true",
    "service.beta.kubernetes.io/do-loadbalancer-network": "INTERNAL",
    "service.beta.kubernetes.io/oci-load-balancer-internal": "true",
    "service.beta.kubernetes.io/openstack-internal-load-balancer": "true",
    "service.beta.kubernetes.io/scw-loadbalancer-private": "true",
    "load-balancer.hetzner.cloud/disable-public-network": "true",
}


def is_public(service: Object | None) -> bool:
    """Whether a Service has a load balancer that no annotation makes internal."""
    if not service or service["spec"]["type"] != "LoadBalancer":
        return False
    return INTERNAL.items().isdisjoint((service["metadata"].get("annotations") or {}).items())


def annotations_of(own: Object) -> dict[str, str]:
    """``own`` is the application's key `kubernetes`."""
    internal = own["service"] == "LoadBalancer" and own["internal"] is not False
    return {**(INTERNAL if internal else {}), **own["annotations"]}


def service_for_edge(own: Object) -> Object:
    port = {"name": "https", "port": 443, "targetPort": target.PROXY_PORT, "nodePort": own["node_port"]}
    spec = {"type": own["service"], "ports": [port]}
    # AWS takes an address only from an annotation, and MetalLB refuses to get it in both ways.
    annotated = re.findall(r"[\d.]+", " ".join(own["annotations"].values()))
    if not target.is_name(own["address"]) and own["address"] not in annotated:
        spec["loadBalancerIP"] = own["address"]
    if own["load_balancer_class"]:
        spec["loadBalancerClass"] = own["load_balancer_class"]
    if own["source_ranges"]:
        spec["loadBalancerSourceRanges"] = [str(ipaddress.ip_network(each)) for each in own["source_ranges"]]
    return spec


def matches(kind: str, routes: list[Object], host: str, domain: str) -> list[Object]:
    paths = dict.fromkeys(route["path"] for route in routes if (route["host"] or domain) == host)
    return [{"path": {"type": kind, "value": path}} for path in paths]


def common_spellings(route: Object) -> list[Object]:
    """Returns a hidden route in up to eight spellings, which is what a rule of the older Gateway API may have.

    A regular expression would cover all, but each gateway may refuse one, or rank it below the prefixes.
    """
    path = route["path"].rstrip("/")
    cases = (path, path.lower(), path.upper(), path.title())
    return [{**route, "path": f"{case}{end}" or "/"} for case in cases for end in ("", "/")]


def http_routes(app: Object, service: str, gateway: Object, domain: str) -> dict[str, Object]:
    """By host name, since the rules of a route apply to all its names."""
    parent = {key: gateway[key] for key in ("name", "namespace") if gateway[key]}
    parents = [{**parent, "sectionName": listener} for listener in gateway["listeners"]] or [parent]
    found = {}
    for host in dict.fromkeys(route["host"] or domain for route in app["routes"]):
        served = matches("PathPrefix", app["routes"], host, domain)
        rules = [{"matches": served, "backendRefs": [{"name": service, "port": 80}]}]
        paths = [match["path"]["value"] for match in served]
        spelled = [each for route in exposure.hidden_metrics(app) for each in common_spellings(route)]
        hidden = matches("Exact", [each for each in spelled if each["path"] not in paths], host, domain)
        if hidden and app["metrics"].partition("?")[0] not in paths:
            # The gateway itself answers a rule without a backend, with an error.
            rules.append({"matches": hidden})
        found[host] = {"parentRefs": parents, "hostnames": [host], "rules": rules}
    return found
