# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left in a cluster that only the hosts still know (_apps/known_clusters.py).

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ...module_utils._kubernetes.client import Api, ClusterError, Object
from .namespace import Cluster
from .releases import api_of, deployed

STAYS = (
    "{app} is not removed from the cluster {cluster}, and loses its access to the hosts. The inventory no longer has "
    "that cluster, and it cannot be asked: {error}. To remove {app}, name the cluster in platform_kubernetes for one "
    "more deployment."
)


def identity_of(api: Api) -> str:
    """Two names or contexts may lead to the same namespace. Empty if it does not exist."""
    found = api.get("Namespace", api.namespace)
    return str(found["metadata"]["uid"]) if found else ""


def states_in(
    cluster: Cluster,
    present: t.Iterable[Cluster],
    connect: t.Callable[[Cluster], Api] = api_of,
) -> dict[str, Object]:
    """By application. There are none if the cluster has only got another name among the ``present`` ones.

    A cluster that is lost must not keep the applications from returning to the hosts. Its states have a `warning`.
    """
    others = {identity_of(connect(other)) for other in present}
    try:
        api = connect(cluster)
        return {} if identity_of(api) in others else deployed(api, cluster)
    except ClusterError as error:
        found: dict[str, Object] = {}
        for app, uses in cluster["uses"].items():
            found[app] = {"uses": uses, "warning": STAYS.format(app=app, cluster=cluster["name"], error=error)}
        return found
