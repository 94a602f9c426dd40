# SPDX-License-Identifier: GPL-3.0-or-later
"""A second lab: two hosts with a platform, and three for a Kubernetes cluster.

It has its own network and secrets, and does not need the nine hosts.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import os
import pathlib
import shutil
import typing as t

import yaml

from harness import app_images, lab_hosts, lab_images, support
from harness import kubernetes_programs as programs
from harness.kubernetes_cluster import Cluster, run

NAME = os.environ.get("LAB_KUBERNETES_NAME", "novacorrente-k8s")
NETWORK = os.environ.get("LAB_KUBERNETES_SUBNET", "198.18.8.0/24").rpartition(".")[0]
ROOT = support.REPO / ".lab" / "kubernetes"
INVENTORY = ROOT / "inventory"
SETTINGS = INVENTORY / "group_vars" / "all" / "main.yml"
ADMIN = ROOT / "admin.conf"
HOSTS, NODES = {"host1": 11, "host2": 12}, {"node1": 21, "node2": 22}
# The third joins only to replace the others.
ALL_NODES = {**NODES, "node3": 23}
POOL = "nodes.lab.test"
GROUPS = {"edge": [*HOSTS], "app": [*HOSTS], "registry": ["host2"], "ops": ["host2"], "postgresql": ["host1"]}
NAMESPACE = "lab"
REGISTRY = f"{NETWORK}.{HOSTS['host2']}:5000"
CLUSTER = {"kubeconfig": str(ADMIN), "context": "lab", "namespace": NAMESPACE, "addresses": [f"{NETWORK}.{number}" for number in NODES.values()]}
# A node has the processors of this machine, and the default requests would fill them.
SMALL = {"cluster": "lab", "request_cpus": 0.05, "request_memory_mib": 32, "ready_seconds": 3}

KUBERNETES = Cluster(NAME, {node: f"{NETWORK}.{number}" for node, number in ALL_NODES.items()}, ADMIN, NAMESPACE)
on, serve, join = KUBERNETES.on, KUBERNETES.serve, KUBERNETES.join
kubectl, get, apply = KUBERNETES.kubectl, KUBERNETES.get, KUBERNETES.apply
pods, replicas = KUBERNETES.pods, KUBERNETES.replicas


def versions() -> dict[tuple[str, str], t.Any]:
    """What changes when an object is written. The status does not count."""
    found = get("deployments,services,secrets,configmaps,networkpolicies,pdb,hpa")["items"]
    return {(item["kind"], item["metadata"]["name"]): item["metadata"].get("generation", item["metadata"]["resourceVersion"]) for item in found}


def as_account(name: str) -> dict[str, t.Any]:
    """The cluster with the rights of a service account."""
    config, file = yaml.safe_load(ADMIN.read_text()), ROOT / f"{name}.conf"
    config["users"][0]["user"] = {"token": kubectl("create", "token", name).strip()}
    file.write_text(yaml.safe_dump(config))
    return {**CLUSTER, "kubeconfig": str(file)}


def succeeded(done: support.Run) -> support.Run:
    assert done.code == 0, done.text[-4000:]
    return done


def lab_playbook(state: str) -> None:
    variables = {
        **{"lab_state": state, "lab_name": NAME, "lab_root": str(ROOT), "lab_inventory": str(INVENTORY)},
        **{"lab_subnet": f"{NETWORK}.0/24", "lab_bridge": f"nc-{NAME[-12:]}", "lab_hosts": {**HOSTS, **ALL_NODES}},
    }
    support.succeed(f"kubernetes-hosts-{state}", "-e", json.dumps(variables), playbook="playbooks/lab.yml", inventory=pathlib.Path("localhost,"))


def start_hosts() -> None:
    lab_playbook("present")
    # The nodes are no hosts of the platform.
    generated = yaml.safe_load((INVENTORY / "generated.yml").read_text())
    generated["all"]["hosts"] = {name: generated["all"]["hosts"][name] for name in HOSTS}
    (INVENTORY / "generated.yml").write_text(yaml.safe_dump(generated))


def address(node: str) -> str:
    return KUBERNETES.nodes[node]


def publish(*nodes: str) -> None:
    """Gives POOL the addresses of these nodes, as external-dns would."""
    on("node1", "cat >/etc/pool.hosts; systemctl restart lab-dns", "".join(f"{address(node)} {POOL}\n" for node in nodes))


def install_nodes() -> None:
    programs.path("kubectl")
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(KUBERNETES.install, ALL_NODES))
    listening = f"--bind-interfaces --listen-address={address('node1')} --local=/{POOL}/ --addn-hosts=/etc/pool.hosts"
    on("node1", f". /opt/kubernetes/unit.sh; unit lab-dns dnsmasq --keep-in-foreground {listening}")
    publish(*NODES)
    for host in HOSTS:
        on(host, f"echo nameserver {address('node1')} >/etc/resolv.conf")


def start_cluster() -> None:
    KUBERNETES.start(NODES)


def write_inventory(**variables: t.Any) -> None:
    settings = yaml.safe_load((support.LAB_INVENTORY / "group_vars" / "all" / "lab.yml").read_text())
    images = lab_images.entries("nginx", "haproxy", "keepalived", "postgresql")
    settings |= {
        "platform_name": NAME,
        "platform_vip": f"{NETWORK}.100",
        "platform_zones": [],
        "platform_container_networks": "172.30.0.0/17",
        "platform_operations_networks": [f"{NETWORK}.1/32"],
        "edge_unlimited_networks": [f"{NETWORK}.1/32"],
        "platform_canary_seconds": 5,
        "platform_security_profile": "basic",
        "platform_ssh_tunnel": False,
        "platform_light_idle": False,
        "platform_state_hosts": [],
        "platform_images": {image["name"]: f"{REGISTRY}/{image['name']}@{image['digest']}" for image in images},
        "registry_images": images,
    }
    settings.pop("backup_schedules")
    # Each test has its own applications, and removes those of the earlier ones.
    before = (yaml.safe_load(SETTINGS.read_text()) if SETTINGS.exists() else None) or {}
    earlier = {*before.get("platform_apps", ()), *before.get("remove_apps", ())}
    settings["remove_apps"] = sorted(earlier - set(variables.get("platform_apps", ())))
    SETTINGS.write_text(yaml.safe_dump({**settings, **variables}))
    (INVENTORY / "hosts.yml").write_text(yaml.safe_dump({"all": {"children": {group: {"hosts": dict.fromkeys(hosts)} for group, hosts in GROUPS.items()}}}))


def deploy(log: str, apps: t.Mapping[str, t.Any], *arguments: str, cluster: t.Any = CLUSTER, **options: t.Any) -> support.Run:
    """Runs a playbook, by default site.yml, with these applications."""
    write_inventory(platform_apps=dict(apps), platform_kubernetes={"lab": cluster})
    return support.playbook(f"kubernetes-{log}", *arguments, timeout=2400, **options)


def httpbin(version: str, **keys: t.Any) -> dict[str, t.Any]:
    target = {} if "hosts" in keys else {"kubernetes": SMALL}
    return {"image": app_images.reference(f"go-httpbin:{version}"), **target, "port": 8080, "health": "/get", "probe": ["/get"], "routes": ["/"], **keys}


def start_platform() -> None:
    write_inventory()
    support.succeed("kubernetes-platform", timeout=2400)
    for node in ALL_NODES:
        folder = f"/etc/containerd/certs.d/{REGISTRY}"
        on(node, f"mkdir -p {folder}; cat >{folder}/ca.crt", pathlib.Path(support.ca_file()).read_text())


def remove() -> None:
    if ROOT.exists():
        lab_playbook("absent")
    shutil.rmtree(ROOT, ignore_errors=True)


@contextlib.contextmanager
def running() -> t.Iterator[None]:
    """Starts what is missing. All helpers work on this lab meanwhile."""
    programs.compile_missing("metrics-server", "kube-router", "metallb-controller", "metallb-speaker")
    lab_images.entries()
    lab_hosts.shut_down_shared()
    before = dict(os.environ)
    os.environ["PLATFORM_VAULT_PASSWORD_FILE"] = str(ROOT / ".lab" / "vault-password")
    try:
        if f"{NAME}-node1" not in run("docker", "ps", "--format={{.Names}}").split():
            remove()
        with support.using(INVENTORY):
            for step in (start_hosts, install_nodes, start_platform, start_cluster):
                if not (done := ROOT / f"{step.__name__}.done").exists():
                    step()
                    done.touch()
            KUBERNETES.wait_for_metrics(len(NODES))
            yield
    finally:
        os.environ.clear()
        os.environ.update(before)
