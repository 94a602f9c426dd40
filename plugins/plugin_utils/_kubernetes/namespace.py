# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects that the applications of a platform share in a cluster, and the rights that a deployer needs. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import (
    KEDA,
    KINDS,
    LABEL_MANAGER,
    LABEL_PLATFORM,
    MANAGER,
    Object,
    group_of,
)

Cluster = t.Mapping[str, t.Any]

DEPLOYER = "platform-deployer"
WRITE = ("get", "list", "create", "patch", "delete")
# What a release may consist of, apart from KEDA's objects.
RELEASED = ("Secret", "NetworkPolicy", "Service", "PodDisruptionBudget", "Deployment", "CronJob", "HorizontalPodAutoscaler", "HTTPRoute")
RIGHTS = {
    **dict.fromkeys((*RELEASED, "ConfigMap", "Job"), WRITE),
    **dict.fromkeys(("Pod", "ReplicaSet"), ("list",)),
    # A deployer can see that these are in order, and cannot lift its own limits.
    **dict.fromkeys(("Namespace", "ResourceQuota", "ServiceAccount", "Role", "RoleBinding"), ("get",)),
}
KEDA_RIGHTS = dict.fromkeys(KEDA, WRITE)


def owned_by(cluster: Cluster) -> dict[str, str]:
    return {LABEL_MANAGER: MANAGER, LABEL_PLATFORM: cluster["platform"]}


def make(kind: str, name: str, labels: t.Mapping[str, str], **content: t.Any) -> Object:
    return {"apiVersion": KINDS[kind][0], "kind": kind, "metadata": {"name": name, "labels": dict(labels)}, **content}


def role_objects(name: str, rights: t.Mapping[str, t.Sequence[str]], namespace: str) -> list[Object]:
    labels = {LABEL_MANAGER: MANAGER}
    rules = [{"apiGroups": [group_of(kind)], "resources": [KINDS[kind][1]], "verbs": list(verbs)} for kind, verbs in rights.items()]
    binding = {
        "roleRef": {"apiGroup": group_of("Role"), "kind": "Role", "name": name},
        "subjects": [{"kind": "ServiceAccount", "name": DEPLOYER, "namespace": namespace}],
    }
    return [make("Role", name, labels, rules=rules), make("RoleBinding", name, labels, **binding)]


def shared_objects(cluster: Cluster, keda: bool = False) -> list[Object]:
    labels, quota, namespace = {LABEL_MANAGER: MANAGER}, cluster["quota"], cluster["namespace"]
    hard = {"requests.cpu": str(quota["cpus"]), "requests.memory": f"{quota['memory_gib']}Gi", "pods": str(quota["pods"])}
    return [
        make("Namespace", namespace, {**labels, "pod-security.kubernetes.io/enforce": "restricted"}),
        make("ResourceQuota", "platform", labels, spec={"hard": hard}),
        make("ServiceAccount", DEPLOYER, labels, automountServiceAccountToken=False),
        *role_objects(DEPLOYER, RIGHTS, namespace),
        *(role_objects(f"{DEPLOYER}-keda", KEDA_RIGHTS, namespace) if keda else ()),
    ]
