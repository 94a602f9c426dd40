# SPDX-License-Identifier: GPL-3.0-or-later
"""An application moves from hosts to a real Gateway. Each test goes on from the one before."""

from __future__ import annotations

import pytest

from harness import app_images, support, visitors
from harness import kubernetes_controllers as controllers
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

OTHER = "other.example.org"


def apps(**keys):
    return {"httpbin": lab.httpbin("2.18.3", routes=["/", {"host": OTHER}], metrics="/uuid", replicas=1, **keys)}


def move(log, *arguments, **options):
    risks = '{"platform_accept_risks": ["POSTGRESQL_TOO_FEW_MEMBERS", "KUBERNETES_LEAVES_EDGE"]}'
    return lab.deploy(log, apps(), "-e", risks, *arguments, **options)


def status(path, scheme="https", host=""):
    url = f"{scheme}://{lab.address('node1')}:{controllers.HTTPS if scheme == 'https' else controllers.HTTP}{path}"
    return int(lab.on("host1", f"curl -sk -m 10 -o /dev/null -w '%{{http_code}}' -H 'Host: {host or support.domain()}' {url}"))


@pytest.fixture(scope="module", autouse=True)
def on_hosts():
    app_images.push("go-httpbin:2.18.3")
    # The second application makes the namespace and its deployer.
    idle = {"image": apps()["httpbin"]["image"], "kubernetes": lab.SMALL, "schedule": "0 0 1 1 *"}
    lab.succeeded(lab.deploy("gateway-hosts", {**apps(hosts="app"), "idle": idle}))
    with controllers.gateway():
        yield


def test_a_mistyped_gateway_stops_the_move_and_the_hosts_keep_serving():
    mistyped = {"gateway": {**controllers.GATEWAY, "name": "pubilc"}}
    with visitors.traffic(lambda _number: visitors.ask("/post", method="POST", body=b"1"), rate=10) as seen:
        refused = lab.deploy("gateway-refused", apps(), cluster={**lab.CLUSTER, **mistyped})
        # The hosts' records are checked only if the inventory has no other error.
        leaving = lab.deploy("gateway-leaving", apps(), cluster={**lab.CLUSTER, "gateway": controllers.GATEWAY})
        # A deployer cannot read Gateways, so it has to name the listeners, and only the gate can tell.
        deployer = {**lab.as_account("platform-deployer"), "gateway": {**mistyped["gateway"], "listeners": ["secure"]}}
        stopped = [move(f"gateway-stopped-{n}", "-e", "rollout_gate_deadline=20", cluster=deployer) for n in (1, 2)]
    seen.assert_none_failed("mistyped Gateway")
    assert refused.code != 0 and "KUBERNETES_GATEWAY" in refused.text and "nothing has been changed" in refused.text
    assert leaving.code != 0 and "nothing has been changed: KUBERNETES_LEAVES_EDGE" in leaving.text
    assert [run.code != 0 and "KUBERNETES_ROUTE" in run.text for run in stopped] == [True, True]
    assert ["KUBERNETES_REFUSED" in run.text for run in stopped] == [False, False]


def test_the_gateway_serves_it_only_with_tls_and_without_its_metrics():
    lab.succeeded(move("gateway", cluster={**lab.CLUSTER, "gateway": controllers.GATEWAY}))
    assert [status("/get"), status("/get", host=OTHER), status("/get", "http")] == [200, 200, 404]
    assert status("/uuid") >= 500 and status("/%75uid") >= 400
    assert [host for host in lab.HOSTS if "httpbin" in lab.on(host, "docker ps --all")] == []


def test_a_deployer_keeps_the_listeners():
    cluster = {**lab.as_account("platform-deployer"), "gateway": controllers.GATEWAY}
    run = lab.deploy("gateway-again", apps(), "-e", "tier=httpbin", cluster=cluster, playbook="playbooks/rolling_update.yml")
    assert lab.succeeded(run).changed() == {}
