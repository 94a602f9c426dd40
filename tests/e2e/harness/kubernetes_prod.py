# SPDX-License-Identifier: GPL-3.0-or-later
"""inventories/prod on three hosts of the lab, beside a cluster of one node for inventories/kubernetes.yml."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import typing as t
import unittest.mock

import yaml

from harness import demo, kubernetes_controllers, lab_hosts, lab_images, prod_copy, support
from harness.kubernetes_cluster import CONTEXT, Cluster

INVENTORY = support.REPO / "inventories" / "e2e-kubernetes"
FILE = INVENTORY / "group_vars/all/kubernetes.yml"
# A test may add PostgreSQL, which then stays.
POSTGRESQL = INVENTORY / "postgresql.yml"
HOSTS, VIP = {"kube1": 231, "kube2": 232, "kube3": 233}, 230
NODE, NODE_NUMBER = "cluster1", 234
NODE_ADDRESS = f"{lab_hosts.CONTROLLER.rpartition('.')[0]}.{NODE_NUMBER}"
NODE_FOLDER = support.REPO / ".lab" / "e2e-kubernetes-node"
EXAMPLE = support.REPO / "inventories/kubernetes.yml"
NAMESPACE = yaml.safe_load(EXAMPLE.read_text())["platform_kubernetes"]["prod"]["namespace"]
CLUSTER = Cluster(support.LAB, {NODE: NODE_ADDRESS}, NODE_FOLDER / "admin.conf", NAMESPACE)
# These have one member here, which leaves the processors to the cluster.
SINGLE = ("neo4j", "prometheus")
SETTINGS = {
    **demo.WITHOUT_STORES,
    "platform_accept_risks": ["MINIO_TOO_FEW_NODES", "NEO4J_SINGLE", "POSTGRESQL_TOO_FEW_MEMBERS"],
    "platform_scrape_seconds": 15,
    "edge_unlimited_networks": [f"{lab_hosts.CONTROLLER}/32"],
    "platform_canary_seconds": 20,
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


def groups() -> dict[str, list[str]]:
    """Those of inventories/prod, with the names of these hosts."""
    prod = yaml.safe_load((prod_copy.PROD / "hosts.yml").read_text())["all"]
    names = dict(zip(prod["hosts"], HOSTS, strict=True))
    found = {group: [names[host] for host in members["hosts"]] for group, members in prod["children"].items()}
    return {group: hosts[:1] if group in SINGLE else hosts for group, hosts in found.items()}


COPY = prod_copy.ProdCopy(INVENTORY, HOSTS, VIP, groups())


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
    FILE.write_text(yaml.safe_dump(variables()))
    return play("to-the-cluster")


def move_to_the_hosts() -> support.Run:
    FILE.unlink(missing_ok=True)
    return play("to-the-hosts")


def on_hosts() -> set[str]:
    """Those of the two applications that have a container on a host."""
    labels = [container["Config"]["Labels"] for _host, container in support.all_containers()]
    return {each.get("novacorrente.tier") for each in labels} & set(SIZES)


def in_cluster() -> set[str]:
    return {item["metadata"]["name"] for item in CLUSTER.get("deployments")["items"]} & set(SIZES)


def trust_registries() -> None:
    """As the guide says."""
    first, standby = (f"{support.address(host)}:5000" for host in support.group("registry"))
    (text,) = re.findall(r"(?s)```toml\n(.*?)```", (support.REPO / "docs/guides/kubernetes.md").read_text())
    text = text.replace("192.0.2.13:5000", first).replace("192.0.2.11:5000", standby)
    folder = f"/etc/containerd/certs.d/{first}"
    CLUSTER.on(NODE, f"mkdir -p {folder}; cat >{folder}/hosts.toml", text)
    CLUSTER.on(NODE, f"cat >{folder}/ca.crt", (INVENTORY / "pki/ca.crt").read_text())


def write_inventory() -> None:
    more = lab_images.sources("postgresql") if POSTGRESQL.exists() else {}
    COPY.create({**SETTINGS, "registry_sources": more})
    support.inventory.cache_clear()


def deploy() -> None:
    play("first-deployment")


def fill_tables() -> None:
    play("pipeline", playbook="playbooks/run_pipeline.yml")


def install_node() -> None:
    CLUSTER.install(NODE)


def start_cluster() -> None:
    CLUSTER.start([NODE])
    trust_registries()


def start_keda() -> None:
    kubernetes_controllers.register_metrics(kubernetes_controllers.start_keda(CLUSTER), CLUSTER)


def remove() -> None:
    COPY.remove()
    lab_hosts.remove([NODE])
    shutil.rmtree(NODE_FOLDER, ignore_errors=True)


@contextlib.contextmanager
def running() -> t.Iterator[None]:
    """Makes what is missing, and goes on after the last step that has ended. All helpers work on it meanwhile."""
    lab_hosts.shut_down_shared()
    if len(lab_hosts.ids([*HOSTS, NODE])) <= len(HOSTS):
        remove()
    write_inventory()
    lab_hosts.add({NODE: NODE_NUMBER}, NODE_FOLDER)
    with unittest.mock.patch.dict(os.environ, COPY.environment()), support.using(INVENTORY):
        # The control plane starts late, because it would slow the first deployment.
        for step in (install_node, deploy, fill_tables, start_cluster, start_keda):
            if not (done := NODE_FOLDER / f"{step.__name__}.done").exists():
                step()
                done.touch()
        CLUSTER.wait_for_metrics(1)
        yield
