# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The specs of an application's autoscaler: a HorizontalPodAutoscaler, or KEDA's objects for a queue. Pure.

Private to this collection.
"""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import Object
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, services, target


def behavior_of(scale: Object) -> Object:
    return {"scaleDown": {"stabilizationWindowSeconds": scale["down_after_seconds"]}}


def autoscaler(scale: Object, name: str) -> Object:
    metrics: list[Object] = []
    if scale["cpu_percent"]:
        used = {"type": "Utilization", "averageUtilization": scale["cpu_percent"]}
        resource = {"name": "cpu", "container": "app", "target": used}
        metrics.append({"type": "ContainerResource", "containerResource": resource})
    if queue := scale["queue"]:
        metric = {"name": queue["metric"], **({"selector": {"matchLabels": queue["labels"]}} if queue["labels"] else {})}
        length = {"type": "AverageValue", "averageValue": str(queue["per_replica"])}
        metrics.append({"type": "External", "external": {"metric": metric, "target": length}})
    return {
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": name},
        "minReplicas": scale["min"],
        "maxReplicas": scale["max"],
        "metrics": metrics,
        "behavior": behavior_of(scale),
    }


def keda_specs(member: compose.Member, name: str, config: str) -> dict[str, Object]:
    scale, service = member.app["kubernetes"]["autoscale"], services.with_queues(member.app, member.providers)[0]
    scaler, fields = member.providers[service]["offers"]["scaler"], dict(member.uses[service])
    members = ",".join(f"{address}:{scaler['port']}" for address in sorted(fields["addresses"].values()))
    fields.update(members=members, queue=scale["queue"]["name"], per_replica=scale["queue"]["per_replica"])
    metadata = services.fill(scaler["metadata"], fields)
    triggers = [{"type": scaler["type"], "metadata": metadata, "authenticationRef": {"name": name}}]
    if scale["cpu_percent"]:
        used = {"value": str(scale["cpu_percent"]), "containerName": "app"}
        triggers.append({"type": "cpu", "metricType": "Utilization", "metadata": used})
    secrets = [{"parameter": each, "name": config, "key": f"password.{service}"} for each in scaler["passwords"]]
    secrets.append({"parameter": "ca", "name": f"{name}-tls", "key": "ca.crt"})
    return {
        "TriggerAuthentication": {"secretTargetRef": secrets},
        "ScaledObject": {
            "scaleTargetRef": {"name": name},
            "minReplicaCount": scale["min"],
            "maxReplicaCount": scale["max"],
            "triggers": triggers,
            "advanced": {"horizontalPodAutoscalerConfig": {"behavior": behavior_of(scale)}},
        },
    }


def specs(member: compose.Member, name: str, config: str) -> dict[str, Object]:
    """By kind. ``name`` is that of the application's objects, and ``config`` that of the Secret with its passwords."""
    if target.queue_of(member.app):
        return keda_specs(member, name, config)
    scale = member.app["kubernetes"]["autoscale"]
    return {"HorizontalPodAutoscaler": autoscaler(scale, name)} if scale else {}
