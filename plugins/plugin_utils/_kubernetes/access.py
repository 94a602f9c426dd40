# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who can reach an application, as far as that depends on what its cluster already has.

Private to this collection.
"""

from __future__ import annotations

import base64
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Api, ClusterError, Object
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import traffic
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import Cluster, owned_by

# Keys of an application's Secret of certificates: whom its proxy admits, and the certificates that the edge may show.
ADMITS, EDGE_CERTIFICATES = "admits", "edge.crt"
ANYONE, EDGE = "anyone", "edge"


def text_of(secret: Object | None, key: str) -> str:
    return base64.b64decode(((secret or {}).get("data") or {}).get(key, "")).decode()


def admitted(secret: Object | None, certificates: t.Sequence[str], routed: bool) -> str:
    """Whom the next pods admit. Pods are updated before the edge, so it may not show one of ``certificates`` yet.

    They then admit anyone until a run has updated the edge. It shows the first certificate of the present ``secret``.
    """
    if not routed:
        return ANYONE
    if not text_of(secret, "proxy.pem"):
        return EDGE
    known = text_of(secret, EDGE_CERTIFICATES).startswith(tuple(certificates))
    return EDGE if known and text_of(secret, ADMITS) == EDGE else ANYONE


def with_scheme(app: Object, service: Object | None) -> Object:
    """A public load balancer stays public until the inventory says otherwise, since the cloud would replace it."""
    if app["kubernetes"]["internal"] is None and traffic.is_public(service):
        return {**app, "kubernetes": {**app["kubernetes"], "internal": False}}
    return app


def listeners_of(api: Api, gateway: Object) -> dict[str, str] | None:
    """The protocols of a Gateway's listeners by name. Empty if it does not exist, and None if it may not be read."""
    try:
        found = api.optional("GET", api.path("Gateway", gateway["name"], gateway["namespace"]))
    except ClusterError as error:
        if error.status == 403:
            return None
        raise
    return {each["name"]: each["protocol"] for each in found["spec"]["listeners"]} if found else {}


def with_listeners(api: Api, cluster: Cluster) -> Cluster:
    """Routes attach to the HTTPS listeners by default. A deployer that cannot see those keeps the present ones."""
    gateway = cluster["gateway"]
    if not gateway or gateway["listeners"]:
        return cluster
    listeners = listeners_of(api, gateway)
    names = {name for name, protocol in (listeners or {}).items() if protocol == "HTTPS"}
    for route in api.find("HTTPRoute", owned_by(cluster)) if listeners is None else ():
        for parent in route["spec"]["parentRefs"]:
            if parent["name"] == gateway["name"] and "sectionName" in parent:
                names.add(parent["sectionName"])
    return {**cluster, "gateway": {**gateway, "listeners": sorted(names)}}
