# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects for which the lab has no controller are at least accepted by the real API server, and drift is found and fixed."""

from __future__ import annotations

import json

import kubernetes_lab as lab
import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import objects, releases

pytestmark = pytest.mark.long

NAMESPACE = "objects"
BUSYBOX = ImageConfig("lab.invalid/pause:1", ["/busybox", "httpd", "-f", "-p", "8080"])


@pytest.fixture(scope="module", autouse=True)
def gateway_api():
    folder = json.loads(lab.run("go", "mod", "download", "-json", "sigs.k8s.io/gateway-api@v1.3.0"))["Dir"]
    definition = f"--filename={folder}/config/crd/standard/gateway.networking.k8s.io_httproutes.yaml"
    lab.kubectl("apply", "--server-side", definition)
    lab.kubectl("wait", "--for=condition=Established", definition)
    yield
    lab.kubectl("delete", "namespace", NAMESPACE, "--wait=false")
    lab.kubectl("delete", definition)


def deploy(name, more, **keys):
    """A function that gives the application as a new run sees it, and its release."""
    cluster = target.cluster_of("lab", {**lab.CLUSTER, "namespace": NAMESPACE, **more}, lab.NAME)
    app, problems = spec.parse(name, {"image": "busybox", "kubernetes": lab.SMALL, "port": 8080, "replicas": 1, "drain_seconds": 1, **keys})
    assert problems == []
    builder = objects.Builder(compose.Member(app, BUSYBOX, "lab", "", "example.org", {}, {}, BUSYBOX.reference), cluster, {"proxy.cfg": ""}, "Etc/UTC")
    wanted = releases.Wanted(builder.release(), objects.live_objects(cluster, name, "ca", "certificate", {}), [])

    def member():
        return releases.Member(releases.api_of(cluster), cluster, name)

    member().activate(wanted.id, wanted)
    assert member().stage(wanted)["reasons"] == []
    return member, wanted


def test_a_load_balancer():
    member, _wanted = deploy("balanced", {}, kubernetes={**lab.SMALL, "service": "LoadBalancer", "address": f"{lab.NETWORK}.99"})
    assert lab.get(f"--namespace={NAMESPACE}", "service", "balanced")["spec"]["type"] == "LoadBalancer"
    member().remove(dry=False)


def test_routes_of_a_gateway_and_drift():
    member, wanted = deploy("routed", {"gateway": {"name": "public"}}, routes=["/a", {"host": "b.example.org"}])
    assert len(lab.get(f"--namespace={NAMESPACE}", "httproutes")["items"]) == 2
    lab.kubectl(f"--namespace={NAMESPACE}", "scale", "deployment/routed", "--replicas=2")
    staged = member().stage(wanted)
    assert (staged["state"], staged["reasons"][1:]) == ("drifted", ["Deployment routed: replicas 2 -> 1"])
    member().activate(wanted.id, wanted)
    assert member().stage(wanted)["state"] == "current"


def test_a_before_deploy_that_fails_says_why():
    member, wanted = deploy("migrated", {"gateway": {"name": "public"}}, entrypoint=["/busybox"], command="sleep 999", before_deploy="ls /absent")
    with pytest.raises(releases.ClusterError, match=r"(?s)before_deploy failed.*No such file"):
        member().before_deploy(wanted)
