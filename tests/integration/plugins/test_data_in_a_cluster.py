# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks keep applications in a cluster with their data. The cluster is a real API server without nodes."""

import contextlib
import os
import secrets
import subprocess

import pytest
from kubernetes_store import wanted
from monitoring_hosts import until
from plays import HERE, REPOSITORY, run_playbook, write_files
from ports import free_ports

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import ClusterError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import target
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.releases import Member, api_of
from harness import kubernetes_programs

# It has Debian 13's etcd.
IMAGE = os.environ.get("POSTGRESQL_TEST_IMAGE")
pytestmark = [pytest.mark.servers, pytest.mark.rare, pytest.mark.skipif(not IMAGE, reason="needs POSTGRESQL_TEST_IMAGE")]
SHOP = {"image": "r/shop:1", "kubernetes": "prod", "port": 8000, "uses": ["mongodb"]}


@pytest.fixture(scope="module")
def given(tmp_path_factory):
    """An entry of platform_kubernetes."""
    home, (client, peer, port), token = tmp_path_factory.mktemp("cluster"), free_ports(3), secrets.token_hex(16)
    etcd, url = f"http://127.0.0.1:{client}", f"https://127.0.0.1:{port}"
    config = {
        "clusters": [{"name": "prod", "cluster": {"server": url, "certificate-authority": f"{home}/apiserver.crt"}}],
        "users": [{"name": "admin", "user": {"token": token}}],
        "contexts": [{"name": "prod", "context": {"cluster": "prod", "user": "admin"}}],
        "current-context": "prod",
    }
    write_files(home, {"config": config, "tokens": f"{token},admin,admin,system:masters\n"})
    subprocess.run(["openssl", "genrsa", "-out", home / "key"], check=True)
    with contextlib.ExitStack() as stack:
        words = ["docker", "run", "--detach", "--rm", "--network=host", "--entrypoint=etcd", IMAGE, "--data-dir=/tmp/e"]
        words += [f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}"]
        container = subprocess.check_output([*words, f"--listen-peer-urls=http://127.0.0.1:{peer}"], text=True).strip()
        stack.callback(subprocess.run, ["docker", "rm", "--force", "--volumes", container], check=True)
        words = [kubernetes_programs.path("kube-apiserver"), f"--etcd-servers={etcd}", f"--cert-dir={home}"]
        words += ["--bind-address=127.0.0.1", "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none"]
        words += [f"--secure-port={port}", f"--token-auth-file={home}/tokens", f"--service-account-issuer={url}"]
        words += [f"--service-account-{name}-file={home}/key" for name in ("key", "signing-key")]
        server = stack.enter_context(subprocess.Popen(words, stderr=stack.enter_context((home / "log").open("w"))))
        stack.callback(server.kill)
        entry = {"kubeconfig": f"{home}/config", "addresses": ["192.0.2.1"]}

        def answers():
            with contextlib.suppress(ClusterError):
                return api_of(target.cluster_of("prod", entry, "test")).get("Namespace", "default")

        until(answers, 180)
        yield entry


@pytest.fixture
def member(given):
    cluster = target.cluster_of("prod", given, "test")
    release = wanted(cluster=cluster)
    Member(api_of(cluster), cluster, "my_shop").activate(release.id, release)
    return lambda: Member(api_of(cluster), cluster, "my_shop")


def play(home, given, apps, plays, *options):
    variables = {**HERE, "platform_name": "test", "platform_root": str(home), "platform_apps": apps}
    groups = {name: {"hosts": {"ops1": {}}} for name in ("ops", "mongodb")}
    inventory = {"all": {"vars": {**variables, "platform_kubernetes": {"prod": given}}, "children": groups}}
    write_files(home, {"hosts.json": inventory, "play.json": plays})
    return run_playbook(home, home / "play.json", *options)


def handed(*names):
    """A play of the task files that the engine hands to Ansible."""
    tasks = [{"import_tasks": str(REPOSITORY / "playbooks/internal/tasks" / name)} for name in names]
    given = {"handed": {"clusters": ["prod"], "unrestricted": []}, "rollout_notes": []}
    return [{"hosts": "ops", "gather_facts": False, "vars": given, "tasks": tasks}]


def test_settings_that_hide_data_are_refused_once_the_data_are_recorded(tmp_path, given, member):
    check = handed("ask_clusters.yml")
    code, shown = play(tmp_path, given, {"my_shop": SHOP}, handed("ask_clusters.yml", "finish_clusters.yml"))
    assert code == 0 and [item["name"] for item in member().state["record"]["data"]] == ["my_shop"], shown
    code, shown = play(tmp_path, given, {"store": SHOP}, check)
    assert code != 0 and "set data_name: my_shop in the entry of store" in shown, shown
    other = {"my_shop": {**SHOP, "uses": {"mongodb": {"database": "other"}}}}
    code, shown = play(tmp_path, given, other, check)
    assert code != 0 and "uses.mongodb: {database: my_shop}" in shown, shown
    for apps, options in ((other, ["-e", "leave_data=my_shop"]), ({"store": {**SHOP, "data_name": "my_shop"}}, [])):
        code, shown = play(tmp_path, given, apps, check, *options)
        assert code == 0, shown


def test_a_held_application_has_no_deployment_until_its_release_is_applied_again(tmp_path, given, member):
    hold = {"import_tasks": str(REPOSITORY / "playbooks/internal/tasks/hold.yml"), "vars": {"hold_apps": ["my_shop"]}}
    plays = [{"hosts": "ops", "gather_facts": False, "roles": ["novacorrente.platform.platform"], "tasks": [hold]}]
    address = member().api.get("Service", "my-shop")["spec"]["clusterIP"]
    code, shown = play(tmp_path, given, {"my_shop": SHOP}, plays, "--start-at-task=Stop the applications, workers*")
    assert code == 0 and not member().api.get("Deployment", "my-shop"), shown
    member().activate(member().state["current"], None, "a restore")
    assert member().api.get("Deployment", "my-shop")["spec"]["replicas"] == 3
    assert member().api.get("Service", "my-shop")["spec"]["clusterIP"] == address
