# SPDX-License-Identifier: GPL-3.0-or-later
"""Who can reach an application in a cluster, and what validation says about it."""

import pytest
from kubernetes_store import CLUSTER, Stored, of_kind, wanted

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import client_certificate, spec, target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import access, objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import kubernetes_network

BALANCED = {"cluster": "prod", "service": "LoadBalancer"}
SCHEME = "service.beta.kubernetes.io/aws-load-balancer-scheme"
EKS = "v1.33.5-eks-113cf36"


def service(**keys):
    return of_kind(wanted(kubernetes={**BALANCED, **keys}), "Service")


def application(**keys):
    return spec.parse("my_shop", {"image": "shop", "kubernetes": "prod", "port": 80, "routes": ["/"], **keys})[0]


def with_gateway(**keys):
    return target.cluster_of("prod", {"gateway": {"name": "public", **keys}}, "platform")


class Gateways(Stored):
    """``listeners`` is None for an account that may not read them."""

    def __init__(self, listeners):
        super().__init__()
        self.listeners = listeners

    def request(self, *_words, **_options):
        if not self.listeners:
            raise ClusterError("", "", 403 if self.listeners is None else 404)
        return {"spec": {"listeners": [{"name": name, "protocol": name.upper()} for name in self.listeners]}}


def codes(api, cluster, app, version="v1.34.3"):
    return [fault.code.removeprefix("KUBERNETES_") for fault in kubernetes_network.faults(api, cluster, [app], version)]


def test_a_load_balancer_is_internal_by_default():
    assert service()["metadata"]["annotations"][SCHEME] == "internal"
    public = service(internal=False, annotations={"example.org/a": True}, source_ranges=["10.0.0.1"], load_balancer_class="example.org/nlb")
    assert public["metadata"]["annotations"] == {"example.org/a": "true"}
    assert (public["spec"]["loadBalancerSourceRanges"], public["spec"]["loadBalancerClass"]) == (["10.0.0.1/32"], "example.org/nlb")


@pytest.mark.parametrize(
    ("address", "annotated", "asked"),
    [("10.0.0.1", "", "10.0.0.1"), ("10.0.0.1", "10.0.0.1, 10.0.1.1", None), ("10.0.0.1", "10.0.0.11", "10.0.0.1"), ("lb.example.org", "", None)],
)
def test_an_address_is_asked_for_in_one_way(address, annotated, asked):
    assert service(address=address, annotations={"addresses": annotated})["spec"].get("loadBalancerIP") == asked


def test_a_public_load_balancer_of_an_earlier_release_stays_with_a_warning():
    api, app = Stored(), application(kubernetes=BALANCED)
    public = api.apply({**service(internal=False), "status": {"loadBalancer": {"ingress": [{"hostname": "lb.example.org"}]}}})
    assert [access.with_scheme(app, live)["kubernetes"]["internal"] for live in (public, service(), None)] == [False, None, None]
    assert access.with_scheme(application(kubernetes={**BALANCED, "internal": True}), public)["kubernetes"]["internal"]
    assert codes(api, CLUSTER, app) == ["PUBLIC_SERVICE", "FIXED_NODES"]


def test_an_internal_load_balancer_that_has_lost_an_annotation_stays_internal():
    drifted = service()
    del drifted["metadata"]["annotations"][SCHEME]
    public = service(internal=False, annotations={SCHEME: "internet-facing"})
    app = application(kubernetes=BALANCED)
    assert [access.with_scheme(app, live)["kubernetes"]["internal"] for live in (drifted, public)] == [None, False]


def test_metrics_do_not_open_the_application_s_port():
    (rule,) = of_kind(wanted(metrics="/metrics"), "NetworkPolicy")["spec"]["ingress"]
    assert [each["port"] for each in rule["ports"]] == [8443, 8405]


@pytest.mark.parametrize(("routes", "hidden"), [(["/"], True), (["/api"], False), (["/", "/metrics"], False)])
def test_a_gateway_does_not_serve_the_metrics(routes, hidden):
    rules = of_kind(wanted(cluster=with_gateway(), routes=routes, metrics="/metrics"), "HTTPRoute")["spec"]["rules"]
    paths = ["/metrics", "/metrics/", "/METRICS", "/METRICS/", "/Metrics", "/Metrics/"]
    assert rules[1:] == [{"matches": [{"path": {"type": "Exact", "value": path}} for path in paths]}] * hidden


@pytest.mark.parametrize(
    ("present", "given", "chosen", "found"),
    [
        (["http", "https"], [], ["https"], []),
        (["http"], [], [None], ["PLAIN_HTTP"]),
        (["http", "https"], ["http"], ["http"], []),
        (["https"], ["htps"], ["htps"], ["GATEWAY"]),
        ([], [], [None], ["GATEWAY"]),
        (None, [], [None], ["PLAIN_HTTP"]),
    ],
)
def test_routes_attach_to_the_listeners_with_tls(present, given, chosen, found):
    api, cluster = Gateways(present), with_gateway(listeners=given)
    route = of_kind(wanted(cluster=access.with_listeners(api, cluster), routes=["/"]), "HTTPRoute")
    assert [parent.get("sectionName") for parent in route["spec"]["parentRefs"]] == chosen
    assert codes(api, cluster, application()) == found


@pytest.mark.parametrize(
    ("version", "cluster", "found"),
    [
        ("v1.34.3", {"addresses": ["10.0.0.1"]}, []),
        (EKS, {"addresses": ["10.0.0.1"]}, ["FIXED_NODES", "POD_NETWORK"]),
        ("v1.33.5-gke.1080000", {"addresses": ["nodes.example.org"], "networks": ["10.0.0.0/24"]}, ["POD_NETWORK"]),
        (EKS, {"addresses": ["nodes.example.org"], "networks": ["10.0.0.0/8"]}, []),
    ],
)
def test_a_managed_cluster_needs_more_than_the_addresses_of_its_nodes(version, cluster, found):
    api = Stored()
    api.apply({"kind": "Pod", "metadata": service()["metadata"], "status": {"podIP": "10.8.0.5"}})
    assert codes(api, target.cluster_of("prod", cluster, "platform"), application(uses=["redis"]), version) == found


@pytest.mark.parametrize(
    ("present", "trusted", "routed", "admitted"),
    [
        pytest.param(None, "A", True, "edge", id="new"),
        pytest.param(None, "A", False, "anyone", id="without routes"),
        pytest.param({}, "A", True, "anyone", id="deployed by 4380a3c6"),
        pytest.param({"edge.crt": "A", "admits": "anyone"}, "A", True, "anyone", id="the edge is not updated yet"),
        pytest.param({"edge.crt": "A", "admits": "edge"}, "AB", True, "edge", id="a rotation begins"),
        pytest.param({"edge.crt": "AB", "admits": "edge"}, "BA", True, "edge", id="a rotation switches"),
        pytest.param({"edge.crt": "BA", "admits": "edge"}, "B", True, "edge", id="a rotation ends"),
        pytest.param({"edge.crt": "A", "admits": "edge"}, "B", True, "anyone", id="the secret was edited"),
    ],
)
def test_pods_do_not_require_a_certificate_that_the_edge_lacks(present, trusted, routed, admitted):
    secret = None if present is None else {"data": objects.encoded({"proxy.pem": "pem", **present})}
    assert access.admitted(secret, list(trusted), routed) == admitted


def test_the_edge_s_certificate_depends_on_the_secret_alone():
    first, again, other = (client_certificate.public(seed, "edge") for seed in "aab")
    assert first == again != other and "PRIVATE" not in first


@pytest.mark.parametrize(("kind", "found"), [("NodePort", ["LEAVES_EDGE"]), ("ClusterIP", [])])
def test_an_application_that_the_edge_serves_does_not_move_to_a_gateway_unasked(kind, found, monkeypatch):
    api = Gateways(["https"])
    monkeypatch.setattr(api, "get", lambda *_names: {"spec": {"type": kind}})
    assert codes(api, with_gateway(), application()) == found
