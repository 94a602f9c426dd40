# SPDX-License-Identifier: GPL-3.0-or-later
"""What else pods can do as containers on hosts do."""

import json
import shlex
import subprocess

import pytest
from plays import write_files

from harness import kubernetes_prod as prod
from harness import scaling_load, support
from harness.kubernetes_prod import CLUSTER

pytestmark = [pytest.mark.long, pytest.mark.rare, pytest.mark.usefixtures("in_cluster")]

SMALL = {"kubernetes": {"cluster": "prod", "request_cpus": 0.01, "request_memory_mib": 32}, "replicas": 1}
PYTHON = {"image": "{{ platform_images.api }}", "entrypoint": ["python3"]}
WAITS = {"entrypoint": ["sleep"], "command": ["infinity"]}
APPS = {
    "page": {**SMALL, **PYTHON, "command": "-m http.server 8080", "port": 8080, "drain_seconds": 1},
    "container": {**PYTHON, **WAITS, "hosts": "ops", "env": {"PAGE": "${page.url}"}},
    "pod": {
        **SMALL,
        **WAITS,
        "image": "{{ platform_images.postgresql }}",
        "uses": ["postgresql", "page", "frontend"],
        "env": {"DATABASE_URL": "${postgresql.url}", "PAGE": "${page.url}", "FRONTEND": "${frontend.url}"},
    },
}
READ = "import os, sys, urllib.request; print(urllib.request.urlopen(os.environ[sys.argv[1]]).read().decode())"


def test_a_restart_replaces_the_pods_and_fails_no_request():
    before, seen = set(CLUSTER.pods("api", "uid")), scaling_load.Seen()
    with scaling_load.visitors(seen):
        words = [support.REPO / "tools/corrente", "-e", prod.INVENTORY.name, "restart", "api"]
        subprocess.run(words, cwd=support.REPO, env=support.environment(), check=True, timeout=900)
    print(seen)
    assert (seen.failures[:10], seen.lost[:10], seen.cuts) == ([], [], 0)
    assert CLUSTER.replicas("api") >= 3 and before.isdisjoint(CLUSTER.pods("api", "uid"))


def test_a_node_pulls_from_the_standby_while_the_first_registry_does_not_answer():
    pod = CLUSTER.get("deployment", "worker")["spec"]["template"]["spec"]
    container = {key: pod["containers"][0][key] for key in ("name", "image", "resources", "securityContext")}
    container.update(imagePullPolicy="Always", command=["python3", "--version"])
    spec = {key: pod[key] for key in ("imagePullSecrets", "securityContext")}
    first = support.address(support.group("registry")[0])
    rule = f"type filter hook output priority 0; ip daddr {first} tcp dport 5000 reject with tcp reset"
    CLUSTER.on(prod.NODE, "nft -f -", f"table ip e2e {{\nchain output {{\n{rule}\n}}\n}}\n")
    try:
        CLUSTER.apply("v1", "Pod", "pulled", spec={**spec, "containers": [container], "restartPolicy": "Never"})
        CLUSTER.kubectl("wait", "pod/pulled", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=120s")
        assert CLUSTER.kubectl("logs", "pulled").startswith("Python 3")
    finally:
        CLUSTER.on(prod.NODE, "nft delete table ip e2e")
        CLUSTER.kubectl("delete", "pod", "pulled", "--ignore-not-found")


@pytest.fixture
def neighbours():
    """The next deployment removes the applications."""
    file = prod.FILE.with_name("neighbours.yml")
    group = {"vars": {"platform_postgresql": True}, "children": {"postgresql": {"hosts": {"kube2": {}}}}}
    write_files(prod.INVENTORY, {prod.POSTGRESQL.name: {"all": group}})
    prod.write_inventory()
    file.write_text(json.dumps({"platform_apps": APPS}))
    try:
        prod.play("neighbours")
        yield
    finally:
        file.write_text(json.dumps({"remove_apps": list(APPS)}))


def test_a_pod_uses_postgresql_and_other_applications_and_is_called_from_a_host(neighbours):
    def in_pod(*words):
        return CLUSTER.kubectl("exec", "deployment/pod", "--container=app", "--", *words)

    sql = "create table if not exists t as select 42 as answer; select answer from t"
    assert in_pod("sh", "-c", f'psql "$DATABASE_URL" -qAtc "{sql}"').strip() == "42"
    assert "Directory listing" in in_pod("python3", "-c", READ, "PAGE")
    assert "<script" in in_pod("python3", "-c", READ, "FRONTEND")
    command = shlex.join(["docker", "compose", "exec", "-T", "app", "python3", "-c", READ, "PAGE"])
    assert "Directory listing" in support.ssh(support.group("ops")[0], f"cd /srv/platform/container/current; {command}")
