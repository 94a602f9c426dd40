# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a release and its way through a rollout, against a dictionary in place of a cluster. tests/e2e/kubernetes has the real one."""

from __future__ import annotations

import base64
import json

import pytest
from kubernetes_store import CLUSTER, Killed, Stored, of_kind, wanted

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes import objects
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Member, deployed

SCALED = {"cluster": "prod", "autoscale": {"min": 2, "max": 9}}


@pytest.fixture
def api():
    return Stored()


def member(api):
    return Member(api, CLUSTER, "my_shop")


def roll_out(api, release, name="set1"):
    member(api).activate(release.id, release)
    member(api).retire()
    member(api).record_known_good(name)


def running(api):
    deployment = api.get("Deployment", "my-shop")["spec"]
    return deployment["template"]["spec"]["containers"][0]["image"], deployment["replicas"]


def test_the_default_deployment():
    deployment = of_kind(wanted(), "Deployment")["spec"]
    container = deployment["template"]["spec"]["containers"][0]
    assert (deployment["replicas"], deployment["strategy"]["rollingUpdate"]["maxUnavailable"]) == (3, 0)
    assert container["resources"] == {"requests": {"cpu": "500m", "memory": "512Mi"}, "limits": {"cpu": "2000m", "memory": "2048Mi"}}
    assert {container[f"{kind}Probe"]["httpGet"]["path"] for kind in ("startup", "readiness", "liveness")} == {"/health"}


def test_a_singleton_has_one_pod_that_ends_before_the_next_starts():
    deployment = of_kind(wanted(singleton=True), "Deployment")["spec"]
    assert (deployment["replicas"], deployment["strategy"]) == (1, {"type": "Recreate"})


@pytest.mark.parametrize(("user", "uid"), [("", 10100), ("0", 10100), ("node", 10100), ("1000:50", 1000)])
def test_a_pod_has_a_uid_other_than_root(user, uid):
    assert of_kind(wanted(user=user), "Deployment")["spec"]["template"]["spec"]["containers"][0]["securityContext"]["runAsUser"] == uid


def test_a_gateway_gets_a_route_for_each_host_name():
    release = wanted(cluster={**CLUSTER, "gateway": {"name": "public", "namespace": "", "listeners": []}}, routes=["/a", "/b", {"host": "x.example.org"}])
    routes = [item["spec"] for item in release.release["objects"] if item["kind"] == "HTTPRoute"]
    paths = {route["hostnames"][0]: [match["path"]["value"] for match in route["rules"][0]["matches"]] for route in routes}
    assert paths == {"example.org": ["/a", "/b"], "x.example.org": ["/"]} and of_kind(release, "Service")["spec"]["type"] == "ClusterIP"


def test_staging_writes_nothing_and_shows_no_secret(api):
    assert (member(api).stage(wanted())["state"], api.objects) == ("new", {})
    roll_out(api, wanted(secrets={"KEY": "old-secret"}))
    staged = member(api).stage(wanted(secrets={"KEY": "new-secret"}))
    assert staged["state"] == "changed" and staged["reasons"][2:] == ["env.KEY changes"]
    assert [text for text in ("new-secret", base64.b64encode(b"new-secret").decode(), "old-secret") if text in json.dumps(staged)] == []


def test_drift_and_new_certificates(api):
    roll_out(api, wanted())
    assert [member(api).stage(release)["state"] for release in (wanted(), wanted(certificate="two"))] == ["current", "reload"]
    api.delete("Service", "my-shop")
    staged = member(api).stage(wanted())
    assert (staged["state"], staged["reasons"][1:]) == ("drifted", ["Service my-shop is created"])


def test_the_autoscaler_keeps_its_replicas_until_it_is_removed(api):
    roll_out(api, wanted(kubernetes=SCALED))
    api.objects["Deployment", "my-shop"]["spec"]["replicas"] = 7
    assert member(api).stage(wanted(kubernetes=SCALED))["state"] == "current"
    roll_out(api, wanted("2", kubernetes=SCALED))
    assert running(api) == ("shop:2", 7)
    roll_out(api, wanted("2"))
    assert (running(api), api.get("HorizontalPodAutoscaler", "my-shop")) == (("shop:2", 3), None)


def scale_by(api, replicas, labels, owner=""):
    metadata = {"name": "other", "labels": labels, "ownerReferences": [{"kind": owner}] if owner else []}
    api.apply({"kind": "HorizontalPodAutoscaler", "metadata": metadata, "spec": {"scaleTargetRef": {"name": "my-shop"}}})
    api.objects["Deployment", "my-shop"]["spec"]["replicas"] = replicas


def test_the_autoscaler_that_keda_makes_with_our_labels_is_left_alone(api):
    release = wanted(uses=["redis"], kubernetes={"cluster": "prod", "autoscale": {"max": 9, "queue": {"name": "{jobs}"}}})
    roll_out(api, release)
    scaled = api.get("ScaledObject", "my-shop")
    (trigger,) = scaled["spec"]["triggers"]
    assert (trigger["metadata"]["addresses"], trigger["metadata"]["listName"]) == ("192.0.2.31:26379", "{jobs}")
    for each in api.get("TriggerAuthentication", "my-shop")["spec"]["secretTargetRef"]:
        assert api.get("Secret", each["name"])["data"][each["key"]]
    scale_by(api, 7, scaled["metadata"]["labels"], "ScaledObject")
    assert member(api).stage(release)["state"] == "current" and api.get("Role", "platform-deployer-keda")


@pytest.mark.parametrize(("owner", "chosen", "kept"), [("", 7, 7), ("", 0, 3), ("ScaledObject", 7, 7), ("ScaledObject", 0, 0)])
def test_a_user_s_own_autoscaler_keeps_its_replicas(api, owner, chosen, kept):
    roll_out(api, wanted())
    scale_by(api, chosen, {}, owner)
    roll_out(api, wanted("2"))
    assert running(api) == ("shop:2", kept)
    with pytest.raises(ClusterError, match="HorizontalPodAutoscaler other scales it already"):
        member(api).stage(wanted(kubernetes=SCALED))


@pytest.mark.parametrize("writes", range(12))
def test_after_a_kill_at_any_write_the_next_run_can_roll_back(api, writes):
    roll_out(api, wanted())
    api.writes, bad = writes, wanted("bad")
    with pytest.raises(Killed):
        member(api).activate(bad.id, bad)
        raise Killed
    api.writes = 10**6
    staged = member(api).stage(bad)
    assert (staged["state"], staged["current"]) == ("changed", wanted().id)
    member(api).activate(bad.id, bad)
    assert member(api).revert(bad.id)["release"] == wanted().id
    assert (running(api)[0], member(api).stage(wanted())["state"]) == ("shop:1", "current")


def test_a_rollback_keeps_the_new_certificate(api):
    roll_out(api, wanted())
    roll_out(api, wanted("2", "two"), "set2")
    member(api).activate(wanted().id, None)
    member(api).retire()
    assert member(api).stage(wanted("1", "two"))["state"] == "current"


def test_old_releases_are_removed_and_so_is_all_at_the_end(api):
    for number in range(30):
        roll_out(api, wanted(secrets={"KEY": number}), f"set{number:02}")
    assert sum("-release-" in name for _kind, name in api.objects) == sum("-config-" in name for _kind, name in api.objects) < 30
    assert list(deployed(api, CLUSTER)) == ["my_shop"]
    member(api).remove(dry=False)
    assert {kind for kind, _name in api.objects} == {"Namespace", "ResourceQuota", "ServiceAccount", "Role", "RoleBinding"}


def test_an_object_of_somebody_else_is_not_overwritten(api):
    roll_out(api, wanted())
    api.objects["Service", "my-shop"]["metadata"]["labels"] = {}
    with pytest.raises(ClusterError, match="Service my-shop exists"):
        member(api).stage(wanted())


def test_a_file_is_mounted_at_its_path_from_the_release_s_secret():
    release = wanted(files={"/etc/shop.ini": "host = ${platform.domain}"})
    pod = of_kind(release, "Deployment")["spec"]["template"]["spec"]
    (mount,) = (each for each in pod["containers"][0]["volumeMounts"] if each["mountPath"] == "/etc/shop.ini")
    (item,) = next(each for each in pod["volumes"] if each["name"] == mount["name"])["secret"]["items"]
    assert (item["path"], of_kind(release, "Secret")["data"][item["key"]]) == (mount["subPath"], objects.encoded({"": "host = example.org"})[""])


def test_a_restore_stops_the_pods_and_the_same_release_comes_back(api):
    release = wanted(kubernetes=SCALED)
    assert not member(api).stop()["changed"] and api.objects == {}
    roll_out(api, release)
    before = set(api.objects)
    member(api).stop()
    assert {kind for kind, _name in before - set(api.objects)} == {"Deployment", "HorizontalPodAutoscaler"}
    assert member(api).stage(release)["state"] == "drifted"
    member(api).activate(release.id, None, "a restore")
    assert set(api.objects) == before and running(api) == ("shop:1", 2)


def test_the_data_of_a_deployed_application_are_recorded_once(api):
    record = {"data": [{"name": "shop"}]}
    assert not member(api).note(record)
    roll_out(api, wanted())
    assert [member(api).note(record), member(api).note(record)] == [True, False]
    assert deployed(api, CLUSTER)["my_shop"]["record"] == record


def container_of(release):
    return of_kind(release, "Deployment")["spec"]["template"]["spec"]["containers"][0]


def test_a_pod_that_has_started_can_be_asked_another_path():
    container = container_of(wanted(health="/ready", kubernetes={"cluster": "prod", "health": "/health"}))
    paths = [container[f"{kind}Probe"]["httpGet"]["path"] for kind in ("startup", "readiness", "liveness")]
    assert paths == ["/ready", "/health", "/health"]


def test_a_worker_is_checked_by_its_command_and_its_jobs_are_not():
    release = wanted(port=None, health=None, health_command=["check", "$(A)"], before_deploy="up", metrics_port=9102)
    commands = [container_of(release)[f"{kind}Probe"]["exec"]["command"] for kind in ("startup", "liveness")]
    assert commands == [["check", "$$(A)"]] * 2
    notes = of_kind(release, "Deployment")["spec"]["template"]["metadata"]["annotations"]
    assert notes["prometheus.io/port"] == "9102"
    assert of_kind(release, "NetworkPolicy")["spec"]["ingress"] == [{"ports": [{"protocol": "TCP", "port": 9102}]}]
    job = json.dumps(release.release["before_deploy"])
    assert "Probe" not in job and "prometheus" not in job


@pytest.mark.parametrize(
    ("key", "runs"),
    [("after_deploy", 1), ("smoke_test", 2), ("before_rollback", 2), ("after_restore", 2)],
)
def test_a_step_runs_the_command_of_the_release_that_it_names(api, key, runs):
    without, old = wanted("0"), wanted("1", **{key: "old"})
    for number, release in enumerate([without, old, wanted("2", **{key: "new"})]):
        roll_out(api, release, f"set{number}")
    for release in (without, old, old):
        member(api).step_command(key, release.id)
    assert api.ran == [["serve", "old"]] * runs


def test_a_failed_command_says_what_follows_and_runs_again(api):
    release = wanted(after_deploy="false")
    roll_out(api, release)
    for _ in range(2):
        with pytest.raises(ClusterError, match=r"after_deploy failed\. All members of my_shop keep the new release"):
            member(api).step_command("after_deploy", release.id)
    assert api.ran == [["serve", "false"]] * 2


def test_another_program_runs_in_the_job_of_before_deploy(api):
    roll_out(api, wanted())
    with pytest.raises(ClusterError, match="a release with before_deploy"):
        member(api).command(["seed"])
    roll_out(api, wanted(before_deploy="up"), "set2")
    member(api).command(["seed", "$(A)"])
    assert api.ran == [["seed", "$$(A)"]]
