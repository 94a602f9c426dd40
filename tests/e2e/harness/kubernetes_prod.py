# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of one node beside the demo's three hosts, for inventories/kubernetes.yml."""

from __future__ import annotations

import re
import shutil
import typing as t

import yaml
from plays import write_files

from harness import kubernetes_controllers, kubernetes_programs, lab_hosts, support
from harness.kubernetes_cluster import CONTEXT, Cluster

INVENTORY = support.DEMO_INVENTORY
FILE = INVENTORY / "group_vars/all/kubernetes.yml"
((NODE, NODE_NUMBER),) = lab_hosts.DEMO_NODE.items()
NODE_ADDRESS = f"{lab_hosts.CONTROLLER.rpartition('.')[0]}.{NODE_NUMBER}"
NODE_FOLDER = support.REPO / ".lab" / "e2e-kubernetes-node"
EXAMPLE = support.REPO / "inventories/kubernetes.yml"
NAMESPACE = yaml.safe_load(EXAMPLE.read_text())["platform_kubernetes"]["prod"]["namespace"]
CLUSTER = Cluster(support.LAB, {NODE: NODE_ADDRESS}, NODE_FOLDER / "admin.conf", NAMESPACE)
SETTINGS = {
    "edge_unlimited_networks": [f"{lab_hosts.CONTROLLER}/32"],
    "platform_canary_seconds": 10,
    "platform_canary_requests": 0,
    "rollout_gate_healthy_time": 3,
    "rollout_gate_interval": 0.5,
    # Answers are slow while pods start, and the direct clients give up after a second. No visitor's request may fail.
    "probe_budget": {
        **{kind: {"gap": 15} for kind in ("api_read", "api_write", "websocket")},
        **{kind: {"gap": 20, "unrelated": 20} for kind in ("mongodb", "neo4j", "redis")},
    },
}
# In place of the file's request_cpus and autoscale.max. The node has only this machine's processors.
SIZES = {"api": (0.1, 5), "worker": (0.05, 4)}
DOWN_AFTER_SECONDS = 30


def variables() -> dict[str, t.Any]:
    """inventories/kubernetes.yml with the lab's answers and sizes."""
    found = yaml.safe_load(EXAMPLE.read_text())
    answers = {"context": CONTEXT, "addresses": [NODE_ADDRESS], "networks": [NODE_ADDRESS]}
    found["platform_kubernetes"]["prod"].update(answers, kubeconfig=str(CLUSTER.admin))
    for app, (request, most) in SIZES.items():
        found[f"{app}_kubernetes"]["request_cpus"] = request
        found[f"{app}_kubernetes"]["autoscale"].update(max=most, down_after_seconds=DOWN_AFTER_SECONDS)
    return dict(found)


def fewest(app: str) -> int:
    return int(variables()[f"{app}_kubernetes"]["autoscale"]["min"])


def play(log: str, *arguments: str, playbook: str = "site.yml") -> support.Run:
    print(f"ansible-playbook {playbook} -i inventories/{INVENTORY.name}  > tests/output/prod-{log}.log", flush=True)
    done = support.succeed(f"prod-{log}", *arguments, playbook=playbook, timeout=1800)
    print(f"  {done.seconds:.0f} s", flush=True)
    return done


def move_to_the_cluster() -> support.Run:
    write_files(FILE.parent, {FILE.name: variables(), "waits.yml": SETTINGS})
    return play("to-the-cluster")


def on_hosts() -> set[str]:
    """Those of the two applications that have a container on a host."""
    labels = [container["Config"]["Labels"] for _host, container in support.all_containers()]
    return {each.get("novacorrente.tier") for each in labels} & set(SIZES)


def trust_registries() -> None:
    """As the guide says."""
    first, standby = (f"{support.address(host)}:5000" for host in support.group("registry"))
    (text,) = re.findall(r"(?s)```toml\n(.*?)```", (support.REPO / "docs/guides/kubernetes.md").read_text())
    text = text.replace("192.0.2.13:5000", first).replace("192.0.2.11:5000", standby)
    folder = f"/etc/containerd/certs.d/{first}"
    CLUSTER.on(NODE, f"mkdir -p {folder}; cat >{folder}/hosts.toml", text)
    CLUSTER.on(NODE, f"cat >{folder}/ca.crt", (support.pki() / "ca.crt").read_text())


def compile_programs() -> None:
    kubernetes_programs.compile_missing("metrics-server", "keda-operator", "keda-adapter")


def start_cluster() -> None:
    """Starts the node, with metrics-server and KEDA. One that runs already stays as it is."""
    started = NODE_FOLDER / "started"
    if not (started.exists() and lab_hosts.ids([NODE], every=False)):
        lab_hosts.remove([NODE])
        shutil.rmtree(NODE_FOLDER, ignore_errors=True)
        lab_hosts.add(lab_hosts.DEMO_NODE, NODE_FOLDER)
        CLUSTER.install(NODE)
        CLUSTER.start([NODE])
        trust_registries()
        kubernetes_controllers.register_metrics(kubernetes_controllers.start_keda(CLUSTER), CLUSTER)
        started.touch()
    CLUSTER.wait_for_metrics(1)
