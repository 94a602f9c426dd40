# SPDX-License-Identifier: GPL-3.0-or-later
"""Real controllers for the lab's cluster. They run as services of its nodes, since their images cannot be pulled."""

from __future__ import annotations

import contextlib
import json
import pathlib
import typing as t

from harness import kubernetes_lab as lab
from harness import kubernetes_programs as programs
from harness.kubernetes_cluster import Cluster

SYSTEM = "kube-system"
BALANCED = f"{lab.NETWORK}.99"
GATEWAY, HTTP, HTTPS = {"name": "public", "namespace": SYSTEM}, 9080, 9443
GATEWAY_API = "gateway.networking.k8s.io/v1"
EXTERNAL = "external.metrics.k8s.io"


def define(folder: pathlib.Path, group: str, cluster: Cluster = lab.KUBERNETES) -> list[str]:
    files = [f"--filename={file}" for file in sorted(folder.glob(f"*{group}_*.yaml")) if "_vap_" not in file.name]
    cluster.kubectl("apply", "--server-side", *files)
    cluster.kubectl("wait", "--for=condition=Established", *files)
    return files


def certificate(folder: str, cluster: Cluster = lab.KUBERNETES) -> None:
    options = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost"
    made = f"openssl req -x509 {options} -keyout tls.key -out tls.crt; cp tls.crt ca.crt"
    cluster.on(cluster.control, f"mkdir -p {folder}; cd {folder}; {made}")


def enforce_policies(*nodes: str) -> None:
    only_firewall = "--run-router=false --run-service-proxy=false --enable-cni=false --health-port=0"
    for node in nodes:
        lab.serve(node, f"kube-router --kubeconfig=/etc/kubernetes/admin.conf --hostname-override={node} {only_firewall}")


def announce(node: str) -> None:
    """MetalLB's speaker. It makes a pod the owner of its status, so there is one that is never scheduled."""
    spec = {"schedulerName": "none", "containers": [{"name": "speaker", "image": "lab.invalid/pause:1"}]}
    lab.apply("v1", "Pod", "speaker", SYSTEM, spec=spec)
    lab.serve(node, f"metallb-speaker --namespace={SYSTEM} --node-name={node} --pod-name=speaker --host=127.0.0.1 --port=7473")


@contextlib.contextmanager
def load_balancers() -> t.Iterator[None]:
    define(programs.source(programs.METALLB) / "config/crd/bases", "metallb.io")
    lab.apply("metallb.io/v1beta1", "IPAddressPool", "lab", SYSTEM, spec={"addresses": [f"{BALANCED}/32"], "autoAssign": False})
    lab.apply("metallb.io/v1beta1", "L2Advertisement", "lab", SYSTEM, spec={})
    lab.serve("node1", f"metallb-controller --namespace={SYSTEM} --webhook-mode=disabled --disable-cert-rotation")
    for node in lab.NODES:
        announce(node)
    yield
    for node in lab.ALL_NODES:
        lab.on(node, "systemctl stop 'metallb-*'")


@contextlib.contextmanager
def gateway() -> t.Iterator[None]:
    """Traefik, with a Gateway that has a listener with TLS and one without."""
    files = define(programs.source(programs.GATEWAY_API) / "config/crd/standard", "gateway.networking.k8s.io")
    certificate("/srv/gateway")
    pair = {name: lab.on("node1", f"cat /srv/gateway/{name}") for name in ("tls.crt", "tls.key")}
    lab.apply("v1", "Secret", "gateway", SYSTEM, type="kubernetes.io/tls", stringData=pair)
    lab.apply(GATEWAY_API, "GatewayClass", "traefik", spec={"controllerName": "traefik.io/gateway-controller"})
    shared = {"allowedRoutes": {"namespaces": {"from": "All"}}}
    listeners = [
        {"name": "plain", "protocol": "HTTP", "port": HTTP, **shared},
        {"name": "secure", "protocol": "HTTPS", "port": HTTPS, "tls": {"certificateRefs": [{"name": "gateway"}]}, **shared},
    ]
    lab.apply(GATEWAY_API, "Gateway", GATEWAY["name"], SYSTEM, spec={"gatewayClassName": "traefik", "listeners": listeners})
    ports = f"--entrypoints.plain.address=:{HTTP} --entrypoints.secure.address=:{HTTPS}"
    lab.serve("node1", f"traefik --providers.kubernetesgateway --global.checknewversion=false {ports}")
    yield
    lab.on("node1", "systemctl stop traefik")
    lab.kubectl("delete", *files)


def register_metrics(service: dict[str, t.Any], cluster: Cluster) -> None:
    spec = {"group": EXTERNAL, "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100}
    spec.update(insecureSkipTLSVerify=True, service=service)
    cluster.apply("apiregistration.k8s.io/v1", "APIService", f"v1beta1.{EXTERNAL}", spec=spec)
    cluster.kubectl("wait", f"apiservice/v1beta1.{EXTERNAL}", "--for=condition=Available", "--timeout=180s")


def start_keda(cluster: Cluster) -> dict[str, t.Any]:
    """Its operator and its adapter, without its admission webhooks. Returns the service of the adapter."""
    node = cluster.control
    define(programs.source(programs.KEDA) / "config/crd/bases", "keda.sh", cluster)
    if not cluster.on(node, "ls /srv/keda || true"):
        certificate("/srv/keda", cluster)
    settings = {"WATCH_NAMESPACE": "", "POD_NAMESPACE": SYSTEM, "KEDA_CLUSTER_OBJECT_NAMESPACE": SYSTEM}
    cluster.serve(node, "keda-operator --cert-dir=/srv/keda --metrics-bind-address=0", **settings)
    logins = [f"--{use}-kubeconfig=/etc/kubernetes/admin.conf" for use in ("lister", "authentication", "authorization")]
    adapter = "keda-adapter --cert-dir=/srv/keda --secure-port=6444 --metrics-service-address=localhost:9666"
    cluster.serve(node, " ".join([adapter, *logins]), **settings)
    cluster.apply("v1", "Service", "keda", SYSTEM, spec={"type": "ExternalName", "externalName": "localhost"})
    return {"name": "keda", "namespace": SYSTEM, "port": 6444}


@contextlib.contextmanager
def prometheus() -> t.Iterator[t.Callable[[str], list[t.Any]]]:
    """It finds pods by their annotations. Gives a function that answers queries."""
    note = "__meta_kubernetes_pod_annotation_prometheus_io_"
    rules = [
        {"source_labels": [f"{note}scrape"], "regex": "true", "action": "keep"},
        {"source_labels": [f"{note}path"], "target_label": "__metrics_path__"},
        {"source_labels": ["__meta_kubernetes_pod_ip", f"{note}port"], "separator": ":", "target_label": "__address__"},
    ]
    pods = {"role": "pod", "kubeconfig_file": "/etc/kubernetes/admin.conf"}
    job = {"job_name": "pods", "scrape_interval": "2s", "kubernetes_sd_configs": [pods], "relabel_configs": rules}
    lab.on("node1", "cat >/srv/prometheus.yml; rm -rf /srv/prometheus", json.dumps({"scrape_configs": [job]}))
    lab.serve("node1", "prometheus --config.file=/srv/prometheus.yml --storage.tsdb.path=/srv/prometheus --web.listen-address=127.0.0.1:9090")
    try:
        yield lambda query: json.loads(lab.on("node1", "curl -sf localhost:9090/api/v1/query --data-urlencode query@-", query))["data"]["result"]
    finally:
        lab.on("node1", "systemctl stop prometheus")
