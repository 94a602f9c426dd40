# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of an application's release. Pure.

A pod is the application and, where it has a port or needs one, the same proxy as on a host. The proxy is a sidecar: it starts first and stops last.

Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import json
import math
import posixpath
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import LABEL_APP, LABEL_PART, Object
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, services, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.exposure import READY
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import PROXY_MEMORY_MIB
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import scaling, traffic
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.access import ADMITS, EDGE_CERTIFICATES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.namespace import Cluster, make, owned_by

# Values of the label `component`. CONFIG has a release's secrets and files, and LIVE what no rollback may bring back: certificates and the registry's login.
MEMBER, JOB, CONFIG, LIVE, RECORD = "member", "job", "config", "live", "record"
# The containers of a pod see each other's processes, so the proxy is another user.
PROXY_UID = compose.UID + 1


def name_of(app: str) -> str:
    return app.replace("_", "-")


def labels_of(cluster: Cluster, app: str, part: str = "") -> dict[str, str]:
    return {**owned_by(cluster), LABEL_APP: name_of(app), **({LABEL_PART: part} if part else {})}


def digest(value: t.Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]


def encoded(texts: t.Mapping[str, str]) -> dict[str, str]:
    return {key: base64.b64encode(text.encode("utf-8", "surrogateescape")).decode() for key, text in texts.items()}


def live_objects(cluster: Cluster, app: str, tls: t.Mapping[str, str], logins: t.Mapping[str, tuple[str, str]]) -> list[Object]:
    labels = labels_of(cluster, app, LIVE)
    auths = {registry: encoded({"auth": ":".join(login)}) for registry, login in logins.items()}
    pull = encoded({".dockerconfigjson": json.dumps({"auths": auths}, sort_keys=True)})
    return [
        make("Secret", f"{name_of(app)}-tls", labels, data=encoded(tls)),
        make("Secret", f"{name_of(app)}-pull", labels, type="kubernetes.io/dockerconfigjson", data=pull),
    ]


@dataclasses.dataclass(frozen=True)
class Builder:
    """``proxy_files`` has the proxy's configuration by file name."""

    member: compose.Member
    cluster: Cluster
    proxy_files: t.Mapping[str, str]
    time_zone: str

    @property
    def app(self) -> dict[str, t.Any]:
        return self.member.app

    @property
    def own(self) -> dict[str, t.Any]:
        return t.cast(dict[str, t.Any], self.app["kubernetes"])

    @property
    def name(self) -> str:
        return name_of(self.app["name"])

    @property
    def inbound(self) -> bool:
        """Whether requests come through the proxy. A gateway sends them to the application."""
        return self.app["kind"] == "web" and not self.cluster["gateway"]

    def make(self, kind: str, spec: Object) -> Object:
        return make(kind, self.name, labels_of(self.cluster, self.name, MEMBER), spec=spec)

    @property
    def selector(self) -> dict[str, str]:
        return {LABEL_APP: self.name, LABEL_PART: MEMBER}

    def config(self) -> Object:
        """Named by its content, so that running pods keep theirs."""
        data = {
            **{f"env.{name}": value for name, value in compose.environment_of(self.member)[1].items()},
            **{f"file.{name}": value for name, value in compose.filled_in(self.member, self.app["secret_files"]).items()},
            **{f"mounted.{name}": content for name, (_path, content) in compose.mounted_files(self.member).items()},
            **{f"password.{name}": fields["password"] for name, fields in self.member.uses.items()},
            **{f"password.{name}": each.password for name, each in self.app["external"].items() if each.password},
            **{f"token.{number}": token for number, token in enumerate(self.member.tokens, 1)},
            **(self.proxy_files if self.member.proxy_image else {}),
        }
        # The API server takes empty data for a change, and refuses that in an immutable Secret.
        content = {"data": encoded(data)} if data else {}
        return make("Secret", f"{self.name}-config-{digest(data)}", labels_of(self.cluster, self.name, CONFIG), immutable=True, **content)

    def probes(self) -> Object:
        app = self.app
        host = app["host_name"] or self.member.domain
        headers = [{"name": "Host", "value": host}, {"name": "X-Forwarded-Proto", "value": "https"}]
        check = {"httpGet": {"path": app["health"], "port": "http", "httpHeaders": headers}} if app["health"] else {"tcpSocket": {"port": "http"}}
        check = first = {**check, "timeoutSeconds": min(app["timeout_seconds"], 10)}
        if path := self.own["health"]:
            request = {"path": path, "port": "http", "httpHeaders": headers}
            check = {"httpGet": request, "timeoutSeconds": first["timeoutSeconds"]}
        return {
            "ports": [{"name": "http", "containerPort": app["port"]}],
            "startupProbe": {**first, "periodSeconds": 1, "failureThreshold": self.own["start_seconds"]},
            "readinessProbe": {**check, "periodSeconds": 5, "failureThreshold": 2},
            # Slower than readiness: a restart does not help a pod that is only overloaded.
            "livenessProbe": {**check, "periodSeconds": 10, "failureThreshold": 6},
            # Nodes learn a little later that a pod is stopping, and many applications exit at once on SIGTERM.
            "lifecycle": {"preStop": {"sleep": {"seconds": app["drain_seconds"]}}},
        }

    def worker_probes(self) -> Object:
        """As on a host, the command runs twice a minute, and the third failure leads to a restart."""
        if not self.app["health_command"]:
            return {}
        seconds = self.app["health_command_seconds"] or 10
        check = {"exec": {"command": compose.literal(self.app["health_command"])}, "timeoutSeconds": seconds}
        tries = math.ceil(self.own["start_seconds"] / 2)
        return {
            "startupProbe": {**check, "periodSeconds": 2, "failureThreshold": tries},
            "livenessProbe": {**check, "periodSeconds": 30, "failureThreshold": 3},
        }

    def container(self, config: str, command: list[str] | None, scratch: t.Sequence[str]) -> Object:
        app, own = self.app, self.own
        plain, secret = compose.environment_of(self.member)
        uid, _colon, gid = (app["user"] or self.member.image.user).partition(":")
        # The kubelet cannot tell whether a name stands for root.
        known = uid.isdecimal() and int(uid) > 0
        references = {**{name: {"name": config, "key": f"env.{name}"} for name in secret}, **own["secret_refs"]}
        mounts = [{"name": "authorities", "mountPath": posixpath.dirname(services.CA_FILE)}]
        mounts += [{"name": "files", "mountPath": "/run/secrets"}] if app["secret_files"] else []
        mounts += [{"name": "mounted", "mountPath": path, "subPath": name} for name, (path, _content) in compose.mounted_files(self.member).items()]
        values = {**({} if known or "HOME" in references else {"HOME": "/tmp"}), **plain}
        return {
            "name": "app",
            "image": self.member.image.reference,
            # Kubernetes expands $(NAME), and takes $$ for $ as Compose does.
            "command": compose.literal(compose.command_of(self.member, command)),
            "env": [
                *({"name": name, **({"value": compose.literal(value)} if value else {})} for name, value in sorted(values.items())),
                *({"name": name, "valueFrom": {"secretKeyRef": reference}} for name, reference in sorted(references.items())),
            ],
            "resources": {
                "requests": {"cpu": f"{round(own['request_cpus'] * 1000)}m", "memory": f"{own['request_memory_mib']}Mi"},
                "limits": {"cpu": f"{round(app['cpus'] * 1000)}m", "memory": f"{app['memory_mib']}Mi"},
            },
            "securityContext": confined(int(uid) if known else compose.UID, int(gid) if known and gid.isdecimal() else compose.UID, app),
            "volumeMounts": [*mounts, *({"name": f"scratch-{number}", "mountPath": path} for number, path in enumerate(scratch))],
            "terminationMessagePolicy": "FallbackToLogsOnError",
        }

    def proxy(self, config: str, inbound: bool) -> Object:
        variables = {services.password_variable(name): {"name": config, "key": f"password.{name}"} for name in self.member.proxied}
        if inbound:
            variables["PLATFORM_ADMITS"] = {"name": f"{self.name}-tls", "key": ADMITS}
            for number, _token in enumerate(self.member.tokens, 1):
                variables[f"PLATFORM_TOKEN_{number}"] = {"name": config, "key": f"token.{number}"}
        live = {"httpGet": {"path": "/live", "port": target.PROXY_LIVE_PORT}, "timeoutSeconds": 5}
        mounts = {"authorities": posixpath.dirname(services.CA_FILE), "proxy": "/etc/platform", **({"certificate": "/live/tls/private"} if inbound else {})}
        serving = {
            "ports": [{"name": "https", "containerPort": target.PROXY_PORT}, {"name": "metrics", "containerPort": target.PROXY_LIVE_PORT}],
            # It passes once the smoke test has.
            "readinessProbe": {"httpGet": {"path": READY, "port": target.PROXY_PORT, "scheme": "HTTPS"}, "periodSeconds": 2, "timeoutSeconds": 5},
        }
        return {
            "name": "proxy",
            "image": self.member.proxy_image,
            "restartPolicy": "Always",
            "command": ["haproxy", "-db", "-f", "/etc/platform/proxy.cfg", *(["-f", "/etc/platform/inbound.cfg"] if inbound else [])],
            "env": [{"name": name, "valueFrom": {"secretKeyRef": reference}} for name, reference in variables.items()],
            "resources": {"requests": {"cpu": "50m", "memory": "32Mi"}, "limits": {"memory": f"{PROXY_MEMORY_MIB}Mi"}},
            "securityContext": confined(PROXY_UID, PROXY_UID, {"read_only": True, "capabilities": []}),
            "volumeMounts": [{"name": name, "mountPath": path} for name, path in mounts.items()],
            "startupProbe": {**live, "periodSeconds": 1, "failureThreshold": 120},
            "livenessProbe": {**live, "periodSeconds": 10, "failureThreshold": 6},
            "terminationMessagePolicy": "FallbackToLogsOnError",
            **(serving if inbound else {}),
        }

    def pod(self, part: str, command: list[str] | None) -> Object:
        app, config = self.app, self.config()["metadata"]["name"]
        serves = part == MEMBER and app["kind"] == "web"
        inbound, scratch = serves and self.inbound, list(dict.fromkeys(["/tmp", *app["writable"]]))
        sidecars = [self.proxy(config, inbound)] if inbound or self.member.proxied else []
        files = {
            "authorities": (f"{self.name}-tls", {"ca.crt": "ca.crt"}),
            "certificate": (f"{self.name}-tls", {"proxy.pem": "proxy.pem", EDGE_CERTIFICATES: "edge.crt"} if inbound else {}),
            "files": (config, {f"file.{name}": name for name in app["secret_files"]}),
            "proxy": (config, {name: name for name in self.proxy_files} if sidecars else {}),
        }
        volumes: list[Object] = [
            {"name": name, "secret": {"secretName": secret, "defaultMode": 0o440, "items": [{"key": key, "path": path} for key, path in sorted(items.items())]}}
            for name, (secret, items) in files.items()
            if items
        ]
        if mounted := compose.mounted_files(self.member):
            items = [{"key": f"mounted.{name}", "path": name, "mode": 0o555 if name.endswith(".sh") else 0o444} for name in sorted(mounted)]
            volumes.append({"name": "mounted", "secret": {"secretName": config, "items": items}})
        size = f"{compose.scratch_mib(app)}Mi"
        spread = {"maxSkew": 1, "whenUnsatisfiable": "ScheduleAnyway", "labelSelector": {"matchLabels": self.selector}, "matchLabelKeys": ["pod-template-hash"]}
        probes = self.probes() if serves else self.worker_probes() if part == MEMBER else {}
        spec = {
            "initContainers": sidecars,
            "containers": [{**self.container(config, command, scratch), **probes}],
            "volumes": volumes + [{"name": f"scratch-{number}", "emptyDir": {"medium": "Memory", "sizeLimit": size}} for number in range(len(scratch))],
            "hostAliases": [{"ip": "127.0.0.1", "hostnames": self.member.aliases}] if self.member.proxied else [],
            "imagePullSecrets": [{"name": f"{self.name}-pull"}],
            "securityContext": {"runAsNonRoot": True, "fsGroup": compose.UID, "seccompProfile": {"type": "RuntimeDefault"}},
            "automountServiceAccountToken": False,
            # They would set variables such as REDIS_PORT.
            "enableServiceLinks": False,
            # As process 1 an application would ignore SIGTERM unless it has a handler.
            "shareProcessNamespace": True,
            "terminationGracePeriodSeconds": app["stop_seconds"] + app["drain_seconds"] * serves,
            "restartPolicy": "Always" if part == MEMBER else "Never",
            "topologySpreadConstraints": [
                {**spread, "topologyKey": key} for key in ("topology.kubernetes.io/zone", "kubernetes.io/hostname") if part == MEMBER
            ],
        }
        metadata: Object = {"labels": labels_of(self.cluster, self.name, part)}
        if part == MEMBER and (app["metrics"] or app["metrics_port"]):
            metadata["annotations"] = self.scraping()
        return {"metadata": metadata, "spec": {key: value for key, value in spec.items() if value != []}}

    def scraping(self) -> Object:
        """The annotations by which a Prometheus in the cluster finds the metrics."""
        port, path = self.app["metrics_port"] or target.PROXY_LIVE_PORT, "/metrics"
        if self.app["metrics"] and not self.inbound:
            port, path = self.app["port"], self.app["metrics"]
        return {"prometheus.io/scrape": "true", "prometheus.io/port": str(port), "prometheus.io/path": path}

    def job(self, command: list[str] | None, seconds: int) -> Object:
        return {"backoffLimit": 0, "activeDeadlineSeconds": seconds, "template": self.pod(JOB, command)}

    def deployment(self) -> Object:
        rolling = {"type": "RollingUpdate", "rollingUpdate": {"maxUnavailable": 0, "maxSurge": "25%"}}
        spec = {
            "replicas": self.own["autoscale"]["min"] if self.own["autoscale"] else self.app["replicas"],
            "selector": {"matchLabels": self.selector},
            "strategy": rolling if self.app["starts_first"] else {"type": "Recreate"},
            "minReadySeconds": self.own["ready_seconds"],
            "progressDeadlineSeconds": self.own["start_seconds"] + self.own["ready_seconds"] + 300,
            "revisionHistoryLimit": 2,
            "template": self.pod(MEMBER, self.app["command"]),
        }
        return self.make("Deployment", spec)

    def cron_job(self) -> Object:
        template = {"metadata": {"labels": labels_of(self.cluster, self.name, JOB)}, "spec": self.job(self.app["command"], self.app["timeout_seconds"])}
        zone = self.app["time_zone"] or self.time_zone
        when = {"schedule": target.schedule_of(self.app["schedule"]), "timeZone": zone, "suspend": False}
        return self.make("CronJob", {**when, "concurrencyPolicy": "Forbid", "jobTemplate": template})

    def service(self) -> Object:
        inside = {"type": "ClusterIP", "ports": [{"name": "http", "port": 80, "targetPort": "http"}]}
        found = self.make("Service", {**(traffic.service_for_edge(self.own) if self.inbound else inside), "selector": self.selector})
        if annotations := traffic.annotations_of(self.own):
            found["metadata"]["annotations"] = annotations
        return found

    def network_policy(self) -> Object:
        """Sources are not named: which address a node gives to forwarded traffic depends on the network plugin."""
        ports = [port for port in (self.app["port"], self.app["metrics_port"]) if port]
        if self.inbound:
            ports = [target.PROXY_PORT, target.PROXY_LIVE_PORT] if self.app["metrics"] else [target.PROXY_PORT]
        ingress = {"ingress": [{"ports": [{"protocol": "TCP", "port": port} for port in ports]}]} if ports else {}
        return self.make("NetworkPolicy", {"podSelector": {"matchLabels": {LABEL_APP: self.name}}, "policyTypes": ["Ingress"], **ingress})

    def http_routes(self) -> t.Iterator[Object]:
        for host, spec in traffic.http_routes(self.app, self.name, self.cluster["gateway"], self.member.domain).items():
            yield make("HTTPRoute", f"{self.name}-{digest(host)[:8]}", labels_of(self.cluster, self.name, MEMBER), spec=spec)

    def objects(self) -> list[Object]:
        found = [self.config(), self.network_policy()]
        if self.app["kind"] == "job":
            return [*found, self.cron_job()]
        budget = {"selector": {"matchLabels": self.selector}, "maxUnavailable": 1, "unhealthyPodEvictionPolicy": "AlwaysAllow"}
        found += [self.service()] if self.app["kind"] == "web" else []
        found += [self.make("PodDisruptionBudget", budget), self.deployment()]
        found += [self.make(kind, spec) for kind, spec in scaling.specs(self.member, self.name, found[0]["metadata"]["name"]).items()]
        return found + (list(self.http_routes()) if self.cluster["gateway"] else [])

    def release(self) -> Object:
        """All that is needed to deploy it again without the inventory."""
        command, seconds = self.app["before_deploy"], self.app["before_deploy_seconds"]
        found = {"objects": self.objects(), "before_deploy": self.job(command, seconds) if command else None}
        return {**found, **{key: self.job(self.app[key], seconds) for key in self.app["step_commands"]}}


def confined(uid: int, gid: int, app: t.Mapping[str, t.Any]) -> Object:
    capabilities = {"drop": ["ALL"], **({"add": app["capabilities"]} if app["capabilities"] else {})}
    return {"runAsUser": uid, "runAsGroup": gid, "allowPrivilegeEscalation": False, "readOnlyRootFilesystem": app["read_only"], "capabilities": capabilities}
