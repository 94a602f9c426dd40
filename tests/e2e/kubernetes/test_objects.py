# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases against the real API server, without a playbook."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageConfig
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import objects, releases
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

NAMESPACE = "objects"
BUSYBOX = ImageConfig("lab.invalid/pause:1", ["/busybox", "httpd", "-f", "-p", "8080"])


@pytest.fixture(scope="module", autouse=True)
def own_namespace():
    yield
    lab.kubectl("delete", "namespace", NAMESPACE, "--wait=false")


def deploy(name, **keys):
    """A function that gives the application as a new run sees it, and its release."""
    cluster = target.cluster_of("lab", {**lab.CLUSTER, "namespace": NAMESPACE, "gateway": {"name": "public"}}, lab.NAME)
    app, problems = spec.parse(name, {"image": "busybox", "kubernetes": lab.SMALL, "port": 8080, "replicas": 1, "drain_seconds": 1, **keys})
    assert problems == []
    builder = objects.Builder(compose.Member(app, BUSYBOX, "lab", "", "example.org", {}, {}, BUSYBOX.reference), cluster, {"proxy.cfg": ""}, "Etc/UTC")
    wanted = releases.Wanted(builder.release(), objects.live_objects(cluster, name, {"ca.crt": "ca"}, {}), [])

    def member():
        return releases.Member(releases.api_of(cluster), cluster, name)

    member().activate(wanted.id, wanted)
    assert member().stage(wanted)["reasons"] == []
    return member, wanted


def test_drift_is_found_and_fixed():
    member, wanted = deploy("routed")
    lab.kubectl(f"--namespace={NAMESPACE}", "scale", "deployment/routed", "--replicas=2")
    staged = member().stage(wanted)
    assert (staged["state"], staged["reasons"][1:]) == ("drifted", ["Deployment routed: replicas 2 -> 1"])
    member().activate(wanted.id, wanted)
    assert member().stage(wanted)["state"] == "current"


def test_a_before_deploy_that_fails_says_why():
    member, wanted = deploy("migrated", entrypoint=["/busybox"], command="sleep 999", before_deploy="ls /absent")
    with pytest.raises(releases.ClusterError, match=r"(?s)before_deploy failed.*No such file"):
        member().before_deploy(wanted)
