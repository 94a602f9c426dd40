# SPDX-License-Identifier: GPL-3.0-or-later
"""go-httpbin on the cluster: deployed, upgraded, rolled back, drained and moved, under 20 requests a second. Each test goes on from the one before."""

from __future__ import annotations

import json
import typing as t

import pytest

from harness import app_images, support, visitors
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

OLD, NEW = "2.17.1", "2.18.3"
ONE = ("-e", "tier=httpbin")


def httpbin(version: str = NEW, **keys: t.Any) -> dict[str, t.Any]:
    own = {"drain_seconds": 10, "secrets": {"HTTPBIN_ENV_SECRET": "s3cret-$(HOME)-Zq81"}, "env": {"HTTPBIN_ENV_TEXT": "$(HOME) $$ {x}"}}
    return {"httpbin": lab.httpbin(version, **{**own, **keys})}


def update(log: str, apps: t.Any, *arguments: str, **options: t.Any) -> support.Run:
    return lab.deploy(log, apps, *ONE, *arguments, playbook="playbooks/rolling_update.yml", **options)


def environment() -> dict[str, str]:
    status, body = visitors.ask("/env")
    assert status == 200, body
    return dict(json.loads(body)["env"])


def traffic() -> t.ContextManager[visitors.Traffic]:
    """The edge does not repeat a POST that has reached a pod."""
    return visitors.traffic(lambda number: visitors.ask("/post", method="POST", body=str(number).encode()))


@pytest.fixture(scope="module", autouse=True)
def images() -> None:
    app_images.push(*(f"go-httpbin:{version}" for version in (OLD, NEW)))


def test_it_is_deployed():
    lab.succeeded(lab.deploy("deploy", httpbin(OLD)))
    assert environment() == {"HTTPBIN_ENV_VERSION": OLD, "HTTPBIN_ENV_SECRET": "s3cret-$(HOME)-Zq81", "HTTPBIN_ENV_TEXT": "$(HOME) $$ {x}"}
    assert {pod["spec"]["nodeName"] for pod in lab.pods("httpbin")} == set(lab.NODES)
    assert "Zq81" not in lab.kubectl("get", "deployments,configmaps,pods", "--output=yaml")


def test_a_second_run_changes_nothing():
    before = lab.versions()
    assert lab.succeeded(lab.deploy("again", httpbin(OLD))).changed() == {}
    assert lab.versions() == before


def test_check_mode_shows_the_change_and_makes_none():
    before = lab.versions()
    run = lab.succeeded(update("check", httpbin(secrets={"HTTPBIN_ENV_SECRET": "other-Zq82"}), "--check", "--diff"))
    assert run.changed() and f"go-httpbin:{NEW}" in run.text and "env.HTTPBIN_ENV_SECRET changes" in run.text
    assert "Zq8" not in run.text and lab.versions() == before


def test_it_is_upgraded_by_the_deployer_with_least_privilege():
    with traffic() as seen:
        lab.succeeded(update("upgrade", httpbin(), cluster=lab.as_account("platform-deployer")))
    seen.assert_none_failed("upgrade")
    assert environment()["HTTPBIN_ENV_VERSION"] == NEW


def test_a_release_that_answers_404_is_rolled_back():
    assert {visitors.ask("/json")[0] for _visit in range(5)} == {200}
    run = update("pages", httpbin(env={"PREFIX": "/moved"}, health="/moved/get", probe=None))
    assert run.code != 0 and "GET /json: status 404" in run.text and "was rolled back" in run.text
    assert environment()["HTTPBIN_ENV_VERSION"] == NEW


def test_problems_are_reported_before_any_change():
    before = lab.versions()
    clusters = {
        "lab": lab.CLUSTER,
        "weak": lab.as_account("default"),
        "away": {**lab.CLUSTER, "context": "absent"},
        "routed": {**lab.CLUSTER, "gateway": {"name": "public"}},
    }
    apps = {**httpbin("absent"), "other": lab.httpbin(NEW, kubernetes="routed", routes=["/other"], probe=[])}
    lab.write_inventory(platform_apps=apps, platform_kubernetes=clusters)
    run = support.playbook("kubernetes-problems")
    assert run.code != 0 and "nothing has been changed" in run.text and lab.versions() == before
    assert [code for code in ("KUBERNETES_UNREACHABLE", "KUBERNETES_FORBIDDEN", "KUBERNETES_API_MISSING", "IMAGE_NOT_FOUND") if code not in run.text] == []


def test_status_and_rollback_cover_it():
    assert "cluster lab" in lab.succeeded(lab.deploy("status", httpbin(), playbook="playbooks/status.yml")).text
    with traffic() as seen:
        lab.succeeded(lab.deploy("rollback", httpbin(), "-e", "tier=httpbin", playbook="playbooks/rollback.yml"))
    seen.assert_none_failed("rollback.yml")
    assert environment()["HTTPBIN_ENV_VERSION"] == OLD


def test_a_node_is_drained():
    assert "node2" in lab.pods("httpbin", "nodeName", "spec")
    try:
        with traffic() as seen:
            lab.kubectl("drain", "node2", "--delete-emptydir-data", "--timeout=600s")
    finally:
        lab.kubectl("uncordon", "node2")
    seen.assert_none_failed("drain")
    assert set(lab.pods("httpbin", "nodeName", "spec")) == {"node1"}


def test_it_moves_to_hosts():
    with traffic() as seen:
        lab.succeeded(lab.deploy("to-hosts", httpbin(hosts="app")))
    seen.assert_none_failed("move to hosts")
    assert lab.get("all,secrets,configmaps,networkpolicies,pdb", "--selector=app.kubernetes.io/name=httpbin")["items"] == []
