# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of `corrente` with an application on the cluster, and what its pods reach."""

import json
import os
import shutil
import signal
import subprocess

import pytest

from harness import app_images, support
from harness import kubernetes_lab as lab

pytestmark = pytest.mark.long

COUNTS = "import itertools, time\nfor n in itertools.count(): print('line', n, flush=True); time.sleep(0.2)"
SMALL, WAITS = {"kubernetes": lab.SMALL, "replicas": 1}, {"entrypoint": ["sleep"], "command": ["infinity"]}
READ = "import os, urllib.request; print(urllib.request.urlopen(os.environ['PAGE']).read().decode())"
PROJECT = lab.ROOT / "project"


def start(*words, **streams):
    environment = support.environment(ANSIBLE_CONFIG=str(support.REPO / "ansible.cfg"))
    environment["PATH"] += f":{lab.programs.path('kubectl').parent}"
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    return subprocess.Popen([support.REPO / "tools/corrente", *words], cwd=PROJECT, env=environment, start_new_session=True, **(pipes | streams))


def corrente(*words, given=b"", status=0):
    process = start(*words)
    output, errors = process.communicate(given, timeout=1200)
    assert process.returncode == status, (output[-3000:] + errors[-3000:]).decode(errors="replace")
    return output


def images():
    return [each["images"][0].partition("@")[0].rpartition("/")[2] for each in json.loads(corrente("status", "counter", "--json"))["members"]]


def neighbours():
    python = {"image": app_images.reference("visits:1"), "entrypoint": ["python"], "writable": ["/data"]}
    caller = {**WAITS, "stop_seconds": 1, "env": {"PAGE": "${page.url}"}}
    pod = {**SMALL, **caller, "image": "{{ platform_images.postgresql }}", "uses": ["postgresql", "page"]}
    return {
        "page": {**SMALL, **python, "command": "-m http.server 8080", "port": 8080, "drain_seconds": 1},
        "container": {**python, **caller, "hosts": "ops"},
        "pod": {**pod, "env": {**caller["env"], "DATABASE_URL": "${postgresql.url}"}},
        "nightly": {**SMALL, **python, "command": ["-c", "print('the job has run')"], "schedule": "0 2 * * 7"},
    }


@pytest.fixture(scope="module", autouse=True)
def counter():
    app_images.push("visits:1", "visits:2")
    app = {"image": app_images.reference("visits:1"), "kubernetes": lab.SMALL, "replicas": 2, "secrets": {"TOKEN": "s3cret-Zq81"}}
    app.update(entrypoint=["python", "-c", COUNTS], writable=["/data"])
    lab.succeeded(lab.deploy("verbs", {"counter": app, **neighbours()}))
    shutil.rmtree(PROJECT, ignore_errors=True)
    (PROJECT / "inventories").mkdir(parents=True)
    for name, target in {"inventories/lab": lab.INVENTORY, "ansible.cfg": support.REPO / "ansible.cfg", "tools": support.REPO / "tools"}.items():
        (PROJECT / name).symlink_to(target)


def test_a_pod_uses_postgresql_and_another_application_which_a_host_calls_too():
    def in_pod(*words):
        return lab.kubectl("exec", "deployment/pod", "--container=app", "--", *words)

    sql = "create table if not exists t as select 42 as answer; select answer from t"
    assert in_pod("sh", "-c", f'psql "$DATABASE_URL" -qAtc "{sql}"').strip() == "42"
    assert "Directory listing" in in_pod("python3", "-c", READ)
    assert b"Directory listing" in corrente("exec", "container", "--", "python", "-c", READ)


def test_a_scheduled_job_runs_to_its_end():
    lab.kubectl("create", "job", "tonight", "--from=cronjob/nightly")
    lab.kubectl("wait", "job/tonight", "--for=condition=Complete", "--timeout=120s")
    assert "the job has run" in lab.kubectl("logs", "job/tonight", "--container=app")


@pytest.mark.parametrize("verb", ["run", "exec"])
def test_a_command_has_the_secrets_its_arguments_and_its_streams(verb):
    data, script = os.urandom(200_000), 'cat; printf %s "$TOKEN" "$0"; exit 42'
    assert corrente(verb, "counter", "--", "sh", "-c", script, "a '$(TOKEN)'", given=data, status=42) == data + b"s3cret-Zq81a '$(TOKEN)'"


def test_the_cluster_removes_the_pod_of_a_killed_run():
    with start("run", "counter", "--", "sh", "-c", "sleep 3; echo started; sleep 900") as process:
        assert process.stdout.readline() == b"started\n"
        os.killpg(process.pid, signal.SIGKILL)
    support.wait_for("its removal", lambda: not lab.get("jobs,pods", "--selector=app.kubernetes.io/component=run")["items"], 120, 2)


def test_logs_follow_a_new_tag_and_a_rollback_is_written_to_the_inventory(tmp_path):
    log, numbers = tmp_path / "log", {}
    with log.open("wb") as output, start("logs", "counter", "-f", "--since=1h", "--json", stdout=output) as follower:
        try:
            corrente("deploy", "counter", "--tag=2")
        finally:
            follower.terminate()
    for line in map(json.loads, log.read_text().splitlines()):
        numbers.setdefault(line["origin"], []).append(int(line["text"].split()[1]))
    assert [each == list(range(len(each))) for each in numbers.values()] == [True] * 4
    assert images() == ["visits:2"] * 2
    corrente("rollback", "counter")
    assert images() == ["visits:1"] * 2
    assert support.succeed("kubernetes-verbs-again").changed() == {}


def test_scale_and_restart():
    corrente("scale", "counter", "1")
    (before,) = lab.pods("counter", "name")
    corrente("restart", "counter")
    (after,) = lab.pods("counter", "name")
    assert after != before
