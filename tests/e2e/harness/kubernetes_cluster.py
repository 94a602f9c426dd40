# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Kubernetes cluster on hosts of a lab. tests/e2e/kubernetes/cluster has the scripts that set them up."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import subprocess
import typing as t

import yaml

from harness import kubernetes_programs as programs
from harness import support

CONTEXT = "lab"
SCRIPTS = pathlib.Path(__file__).parents[1] / "kubernetes" / "cluster"
CONTROL_PLANE = ("kubeadm", "kubectl", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "metrics-server")


def run(*argv: t.Any, stdin: str = "") -> str:
    words = list(map(os.fspath, argv))
    done = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=1800)
    assert done.returncode == 0, f"{' '.join(words[:5])}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
    return done.stdout


@dataclasses.dataclass(frozen=True)
class Cluster:
    """``nodes`` has the addresses by name. The first has the control plane too. ``admin`` is the kubeconfig."""

    lab: str
    nodes: t.Mapping[str, str]
    admin: pathlib.Path
    namespace: str

    @property
    def control(self) -> str:
        return next(iter(self.nodes))

    def on(self, host: str, command: str, stdin: str = "") -> str:
        return run("docker", "exec", "--interactive", f"{self.lab}-{host}", "bash", "-euc", command, stdin=stdin)

    def kubectl(self, *arguments: str, stdin: str = "") -> str:
        options = f"--kubeconfig={self.admin}", f"--namespace={self.namespace}"
        return run(programs.path("kubectl"), *options, *arguments, stdin=stdin)

    def get(self, *arguments: str) -> t.Any:
        return json.loads(self.kubectl("get", "--output=json", *arguments))

    def pods(self, app: str, key: str = "", section: str = "metadata") -> list[t.Any]:
        """An application's pods that are not stopping, or one value of each."""
        found = self.get("pods", f"--selector=app.kubernetes.io/name={app},app.kubernetes.io/component=member")["items"]
        return [pod[section][key] if key else pod for pod in found if "deletionTimestamp" not in pod["metadata"]]

    def replicas(self, app: str) -> int:
        return int(self.get("deployment", app)["status"].get("readyReplicas", 0))

    def apply(self, version: str, kind: str, name: str, namespace: str = "", **content: t.Any) -> None:
        item = {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **content}
        place = f"--namespace={namespace or self.namespace}"
        self.kubectl("apply", "--server-side", place, "--filename=-", stdin=json.dumps(item))

    def copy(self, node: str, *files: pathlib.Path) -> None:
        for file in files:
            run("docker", "cp", "--follow-link", file, f"{self.lab}-{node}:/opt/kubernetes/")

    def serve(self, node: str, command: str, **environment: str) -> None:
        """Runs a program on a node as the cluster's administrator, unless it runs already."""
        name = command.split()[0]
        if self.on(node, f"systemctl is-active {name} || true").strip() != "active":
            self.copy(node, programs.path(name))
            variables = " ".join(f"{key}={value}" for key, value in environment.items())
            program = f"env KUBECONFIG=/etc/kubernetes/admin.conf {variables} /opt/kubernetes/{command}"
            self.on(node, f". /opt/kubernetes/unit.sh; unit {name} {program}")

    def install(self, node: str) -> None:
        is_control = node == self.control
        packages = "containernetworking-plugins conntrack ipset curl busybox-static"
        packages += " etcd-server dnsmasq-base" * is_control
        self.on(node, "mkdir -p /opt/kubernetes /etc/kubernetes; apt-get -q update")
        self.on(node, f"apt-get -qy install --no-install-recommends {packages}")
        self.on(node, "systemctl mask --now docker.socket docker.service etcd.service")
        names = ["kubelet", "kube-proxy", *(CONTROL_PLANE if is_control else ())]
        self.copy(node, *map(programs.path, names), *SCRIPTS.iterdir())

    def join(self, node: str) -> None:
        for source, target in (("pki/ca.crt", "ca.crt"), ("admin.conf", "admin.conf"), (f"{node}.conf", "node.conf")):
            self.on(node, f"cat >/etc/kubernetes/{target}", self.on(self.control, f"cat /etc/kubernetes/{source}"))
        addresses = " ".join([self.nodes[node], *self.nodes.values()])
        self.on(node, f"bash /opt/kubernetes/node.sh zone-{node[-1]} {addresses}")

    def start(self, nodes: t.Iterable[str]) -> None:
        """The control plane, and those of the installed nodes that join at once."""
        self.on(self.control, f"bash /opt/kubernetes/control.sh {self.nodes[self.control]} {' '.join(self.nodes)}")
        for node in nodes:
            self.join(node)
        config = yaml.safe_load(self.on(self.control, "cat /etc/kubernetes/admin.conf"))
        config["contexts"][0]["name"] = config["current-context"] = CONTEXT
        self.admin.touch(0o600)
        self.admin.write_text(yaml.safe_dump(config))

    def wait_for_metrics(self, nodes: int) -> None:
        def are_measured() -> bool:
            return len(self.kubectl("top", "nodes", "--no-headers").splitlines()) == nodes

        support.wait_for("the nodes and their metrics", are_measured, 600, 5)
