# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the edge reaches pods, by a host name of the nodes and by a load balancer, also while all nodes are replaced."""

from __future__ import annotations

import base64
import json
import time

import pytest

from harness import app_images, support, visitors
from harness import kubernetes_controllers as controllers
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

VERSION, NODE_PORT, HOST = "2.18.3", 30443, "balanced.example.org"
CLUSTER = {**lab.CLUSTER, "addresses": [lab.POOL], "networks": [f"{lab.NETWORK}.16/28"]}
# go-httpbin answers with the decoded text.
METRICS = "/base64/" + base64.b64encode(b"lab_sum 712\n").decode()
EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers"


def deploy(log):
    named = {"node_port": NODE_PORT, "secret_refs": {"HTTPBIN_ENV_OWN": {"name": "own", "key": "token"}}}
    edges = [f"{lab.NETWORK}.{number}" for number in lab.HOSTS.values()]
    balanced = {"service": "LoadBalancer", "address": controllers.BALANCED, "source_ranges": edges}
    apps = {
        "named": lab.httpbin(VERSION, kubernetes={**lab.SMALL, **named}, replicas=2, metrics=METRICS),
        "balanced": lab.httpbin(VERSION, kubernetes={**lab.SMALL, **balanced}, replicas=2, routes=[{"host": HOST}]),
    }
    return lab.succeeded(lab.deploy(log, apps, cluster=CLUSTER))


def status(host, url, options=""):
    return int(lab.on(host, f"curl -sk -m 4 -o /dev/null -w '%{{http_code}}' {options} {url} || true"))


def traffic():
    """The edge repeats no POST. It has to repeat what is under way when MetalLB moves its address, so those are GETs."""
    return visitors.traffic(lambda number: visitors.ask("/post", method="POST", body=b"1") if number % 2 else visitors.ask("/get", HOST))


@pytest.fixture(scope="module", autouse=True)
def deployed():
    app_images.push(f"go-httpbin:{VERSION}")
    lab.apply("v1", "Namespace", lab.NAMESPACE)
    lab.apply("v1", "Secret", "own", stringData={"token": "managed elsewhere"})
    with controllers.load_balancers():
        deploy("access")
        yield


def test_a_secret_by_reference_reaches_the_application():
    assert json.loads(visitors.ask("/env")[1])["env"]["HTTPBIN_ENV_OWN"] == "managed elsewhere"


@pytest.mark.parametrize("base", [f"https://{lab.POOL}:{NODE_PORT}", f"https://{controllers.BALANCED}"])
def test_a_request_that_bypasses_the_edge_is_refused(base):
    assert [status("host1", base + path) for path in ("/get", "/.platform/metrics", "/.platform/ready")] == [403, 403, 200]
    live = "--cert /srv/platform/edge/live"
    assert [status("host1", f"{base}/get", f"{live}/{file}") for file in ("private/client.pem", "tls/private/haproxy.pem")] == [200, 0]


def test_the_load_balancer_admits_only_its_source_ranges():
    assert status("node3", f"https://{controllers.BALANCED}/.platform/ready") == 0


def test_the_network_policy_closes_the_application_s_own_port():
    pod = lab.pods("named")[0]
    own, base = pod["spec"]["nodeName"], f"http://{pod['status']['podIP']}"
    (other,) = set(lab.NODES) - {own}
    # No policy applies to a pod's own node.
    assert [status(node, f"{base}:8080/get") for node in (own, other)] == [200, 0]
    assert [status(other, f"{base}:8405{path}") for path in ("/metrics", "/get")] == [200, 403]


def test_a_prometheus_in_the_cluster_scrapes_each_pod():
    with controllers.prometheus() as query:
        support.wait_for("the metrics of both pods", lambda: [each["value"][1] for each in query("lab_sum")] == ["712"] * 2, 90, 2)
    assert visitors.ask(METRICS)[0] == 404


def add(node):
    lab.join(node)
    lab.kubectl("wait", "--for=create", f"node/{node}", "--timeout=120s")
    lab.kubectl("wait", "--for=condition=Ready", f"node/{node}", "--timeout=120s")
    controllers.enforce_policies(node)
    controllers.announce(node)


def retire(node, remaining):
    """As a managed pool does. The host stays, since one has the control plane, and forwards nothing any more."""
    lab.kubectl("label", "node", node, f"{EXCLUDED}=true")
    lab.publish(*remaining)
    time.sleep(5)
    lab.kubectl("drain", node, "--delete-emptydir-data", "--timeout=600s")
    lab.on(node, "systemctl stop kubelet kube-proxy kube-router metallb-speaker; nft delete table ip kube-proxy")
    lab.kubectl("delete", "node", node)


def test_all_nodes_are_replaced_without_a_failed_request_or_a_run():
    try:
        with traffic() as seen:
            add("node3")
            lab.kubectl("cordon", *lab.NODES)
            retire("node2", ["node1", "node3"])
            retire("node1", ["node3"])
            time.sleep(5)
        assert [status("host1", f"https://{lab.address(node)}:{NODE_PORT}/") for node in lab.ALL_NODES] == [0, 0, 403]
        seen.assert_none_failed("replacement of all nodes")
    finally:
        for node in lab.NODES:
            add(node)
        retire("node3", lab.NODES)
