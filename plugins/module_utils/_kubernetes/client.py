# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to one namespace of a Kubernetes cluster. kubernetes.core finds the credentials, and the package kubernetes sends the requests.

Both are imported on first use, so an inventory without a cluster needs neither. Private to this collection.
"""

from __future__ import annotations

import json
import os
import threading
import typing as t

Object = t.Dict[str, t.Any]

MANAGER = "novacorrente-platform"
LABEL_APP = "app.kubernetes.io/name"
LABEL_PART = "app.kubernetes.io/component"
LABEL_PLATFORM = "app.kubernetes.io/part-of"
LABEL_MANAGER = "app.kubernetes.io/managed-by"
RELEASE = "platform.novacorrente/release"
UNREACHABLE, FORBIDDEN, REFUSED = "KUBERNETES_UNREACHABLE", "KUBERNETES_FORBIDDEN", "KUBERNETES_REFUSED"
TIMEOUT = 30
# The version and the name in paths, by kind.
KINDS = {
    "Namespace": ("v1", "namespaces"),
    "ResourceQuota": ("v1", "resourcequotas"),
    "ServiceAccount": ("v1", "serviceaccounts"),
    "Role": ("rbac.authorization.k8s.io/v1", "roles"),
    "RoleBinding": ("rbac.authorization.k8s.io/v1", "rolebindings"),
    "ConfigMap": ("v1", "configmaps"),
    "Secret": ("v1", "secrets"),
    "Service": ("v1", "services"),
    "Pod": ("v1", "pods"),
    "Deployment": ("apps/v1", "deployments"),
    "ReplicaSet": ("apps/v1", "replicasets"),
    "Job": ("batch/v1", "jobs"),
    "CronJob": ("batch/v1", "cronjobs"),
    "PodDisruptionBudget": ("policy/v1", "poddisruptionbudgets"),
    "NetworkPolicy": ("networking.k8s.io/v1", "networkpolicies"),
    "HorizontalPodAutoscaler": ("autoscaling/v2", "horizontalpodautoscalers"),
    "HTTPRoute": ("gateway.networking.k8s.io/v1", "httproutes"),
    "Gateway": ("gateway.networking.k8s.io/v1", "gateways"),
    "TriggerAuthentication": ("keda.sh/v1alpha1", "triggerauthentications"),
    "ScaledObject": ("keda.sh/v1alpha1", "scaledobjects"),
}
# A deployer gets rights to these only when an application needs them.
KEDA = ("TriggerAuthentication", "ScaledObject")


class ClusterError(Exception):
    """``code`` is one of UNREACHABLE, FORBIDDEN and REFUSED. ``status`` is that of the answer, or 0."""

    def __init__(self, code: str, text: str, status: int = 0) -> None:
        super().__init__(text)
        self.code, self.status = code, status


def error_of(error: BaseException) -> ClusterError:
    status = getattr(error, "status", 0) or 0
    if not status:
        # The text of a parser's error may quote a line of the kubeconfig.
        text = "the kubeconfig is not valid YAML" if type(error).__module__.startswith("yaml") else str(getattr(error, "reason", None) or error)
        return ClusterError(UNREACHABLE, text[:500])
    try:
        text = json.loads(getattr(error, "body", ""))["message"]
    except (ValueError, TypeError, KeyError):
        text = f"status {status}"
    return ClusterError(FORBIDDEN if status in (401, 403) else UNREACHABLE if status >= 502 or status == 429 else REFUSED, text, status)


def group_of(kind: str) -> str:
    return KINDS[kind][0].rpartition("/")[0]


def selector(labels: t.Mapping[str, str]) -> str:
    return ",".join(f"{key}={value}" for key, value in labels.items())


class Api:
    """Each method raises ClusterError."""

    def __init__(self, kubeconfig: str, context: str, namespace: str) -> None:
        self.kubeconfig, self.context, self.namespace = kubeconfig, context, namespace
        self.client: t.Any = None

    def connect(self) -> None:
        """In a thread, because the client's first requests have no timeout."""
        errors: list[BaseException] = []

        def work() -> None:
            try:
                from ansible_collections.kubernetes.core.plugins.module_utils.k8s.client import get_api_client

                self.client = get_api_client(kubeconfig=os.path.expanduser(self.kubeconfig) or None, context=self.context or None).client
            except Exception as error:  # credential plugins and parsers raise anything
                errors.append(error)

        thread = threading.Thread(target=work, daemon=True)
        thread.start()
        thread.join(2 * TIMEOUT)
        if self.client is None:
            raise error_of(errors[0]) if errors else ClusterError(UNREACHABLE, f"no answer within {2 * TIMEOUT} s")

    def request(self, method: str, path: str, body: Object | None = None, query: t.Mapping[str, str] | None = None, content_type: str = "") -> Object:
        if self.client is None:
            self.connect()
        options = {"query_params": list((query or {}).items()), "content_type": content_type, "header_params": {"Accept": "application/json"}}
        try:
            return t.cast(Object, json.loads(self.client.request(method, path, body=body, serialize=False, _request_timeout=TIMEOUT, **options).data))
        except Exception as error:  # the client passes on those of urllib3 and ssl
            raise error_of(error) from None

    def path(self, kind: str, name: str = "", namespace: str = "") -> str:
        version, plural = KINDS[kind]
        scope = "" if kind == "Namespace" else f"/namespaces/{namespace or self.namespace}"
        return f"/{'apis' if '/' in version else 'api'}/{version}{scope}/{plural}/{name}".rstrip("/")

    def optional(self, method: str, path: str, query: t.Mapping[str, str] | None = None) -> Object | None:
        try:
            return self.request(method, path, query=query)
        except ClusterError as error:
            if error.status == 404:
                return None
            raise

    def get(self, kind: str, name: str) -> Object | None:
        return self.optional("GET", self.path(kind, name))

    def find(self, kind: str, labels: t.Mapping[str, str]) -> list[Object]:
        """Nothing where the cluster does not know the kind."""
        try:
            answer = self.optional("GET", self.path(kind), {"labelSelector": selector(labels)}) or {}
        except ClusterError as error:
            if error.status == 403 and kind in KEDA:
                return []
            raise
        return [{**item, "kind": kind, "apiVersion": KINDS[kind][0]} for item in answer.get("items") or ()]

    def autoscalers(self, deployment: str) -> list[Object]:
        """Those of a Deployment, whoever made them."""
        found = []
        for item in (*self.find("HorizontalPodAutoscaler", {}), *self.find("ScaledObject", {})):
            scaled = item["spec"]["scaleTargetRef"]
            if (scaled.get("kind") or "Deployment", scaled["name"]) == ("Deployment", deployment):
                found.append(item)
        return found

    def apply(self, wanted: Object, dry: bool = False) -> Object:
        """Server-side apply. The platform takes over the fields that others have changed."""
        query = {"fieldManager": MANAGER, "force": "true", "fieldValidation": "Strict", **({"dryRun": "All"} if dry else {})}
        return self.request("PATCH", self.path(wanted["kind"], wanted["metadata"]["name"]), wanted, query, "application/apply-patch+yaml")

    def delete(self, kind: str, name: str) -> None:
        self.optional("DELETE", self.path(kind, name), {"propagationPolicy": "Background"})

    def allows(self, verb: str, kind: str, name: str = "") -> bool:
        asked = {"verb": verb, "group": group_of(kind), "resource": KINDS[kind][1], "namespace": self.namespace, "name": name}
        review = {"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview", "spec": {"resourceAttributes": asked}}
        return bool(self.request("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)["status"]["allowed"])
