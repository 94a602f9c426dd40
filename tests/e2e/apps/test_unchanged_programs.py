# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs that others wrote run from `platform_apps` alone: pypiserver (Python), go-httpbin (Go, without a shell) and a Celery worker.

They run beside the example's API on three hosts of their own, because the lab's nine hosts leave little of two cores for the visitors' traffic.
"""

from __future__ import annotations

import contextlib
import json
import re
import secrets
import typing as t

import pytest
import websockets.sync.client

from harness import app_images, deployment, rollouts, small_platform, support, visitors

pytestmark = pytest.mark.long

GROUP = "api"
GROUPS = {
    "edge": ["small1", "small2"],
    GROUP: ["small1", "small2"],
    "minio": ["small3"],
    # Redis restarts when an application gets or loses an account.
    "redis": ["small1", "small2", "small3"],
    "mongodb": ["small3"],
    "prometheus": ["small3"],
    "registry": ["small3"],
    "ops": ["small3"],
}
PLATFORM = small_platform.Platform("programs", GROUPS, images={}, apps={})
SETTINGS = {
    "platform_canary_seconds": 20,
    "platform_security_profile": "standard",
    "minio_drives": [f"/srv/platform/minio/data{drive}" for drive in range(1, 5)],
    "platform_accept_risks": ["MINIO_TOO_FEW_NODES", "MINIO_HOST_LOSS", "MONGODB_TOO_FEW_MEMBERS"],
}
INDEX = "packages.lab.test"
NAMES = ("packages", "httpbin", "tasks", "every-minute")
WORKER = "celery worker --concurrency=1 --loglevel=INFO"
BROKER = {"uses": {"redis": {"database": "tasks"}}, "env": {"CELERY_BROKER_URL": "${redis.url}"}}


class Web(t.NamedTuple):
    """A web application, and a page that tells its version."""

    image: str
    versions: tuple[str, str]
    page: str
    host: str = ""

    def ask(self, _number: int = 0) -> tuple[int, str]:
        return visitors.ask(self.page, self.host)


WEB = {
    "packages": Web("pypiserver", ("2.3.2", "2.4.1"), "/", INDEX),
    "httpbin": Web("go-httpbin", ("2.17.1", "2.18.3"), "/httpbin/env"),
}


def number() -> int:
    return 10**9 + secrets.randbelow(10**9)


def call(argument: int, queue: str = "celery") -> str:
    """Celery's own command that queues its built-in task, which returns its arguments."""
    return f"celery call celery.accumulate --args=[{argument}] --queue={queue}"


def applications() -> deployment.Apps:
    celery = {"image": app_images.reference("celery:5.5.3"), "hosts": GROUP, "memory_mib": 256, **BROKER}
    return {
        "packages": {
            "image": app_images.reference("pypiserver:2.3.2"),
            "hosts": GROUP,
            "port": 8080,
            "health": "/health",
            "routes": [{"host": INDEX, "path": "/"}],
            "volumes": {"packages": "/packages"},
        },
        # Without a health path.
        "httpbin": {
            "image": app_images.reference("go-httpbin:2.17.1"),
            "hosts": GROUP,
            "port": 8080,
            "routes": ["/httpbin/"],
            "env": {"PREFIX": "/httpbin", "HTTPBIN_ENV_PLAIN": "5$ and $HOME: #1"},
            "secrets": {"HTTPBIN_ENV_TOKEN": f"{secrets.token_hex(16)} \"$HOME' `x` \\"},
        },
        "tasks": {**celery, "secret_files": {"key": secrets.token_hex(16)}},
        "every-minute": {**celery, "command": call(number()), "schedule": "* * * * *"},
    }


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    with PLATFORM.running(**SETTINGS):
        if not {tier for tier, _host in rollouts.running()} & set(NAMES):
            deployment.record().unlink(missing_ok=True)
        app_images.push(*(image for image in app_images.IMAGES if image.startswith(("pypiserver", "go-httpbin", "celery"))))
        yield


@pytest.fixture(scope="module")
def attempts() -> list[bool]:
    """Whether each first deployment of this session has succeeded."""
    return []


@pytest.fixture(autouse=True)
def deployed(attempts: list[bool]) -> None:
    """All applications, by one run whose log shows as much as Ansible can."""
    if not deployment.record().exists():
        assert all(attempts), "the applications could not be deployed: see tests/output/apps-deployed.log"
        attempts.append(False)
        deployment.deploy("deployed", applications(), "-vvv", "--diff")
        attempts[-1] = True


def members(name: str) -> list[rollouts.Member]:
    return [(name, host) for host in sorted(support.group(GROUP))]


def container(name: str) -> str:
    """A shell's words for the application's container on a host, in whichever slot."""
    return f"$(docker ps -q --filter label=novacorrente.tier={name} --filter label=com.docker.compose.service=app)"


def executions(argument: int) -> int:
    """How often the workers that run now have executed the task with this argument."""
    logs = "".join(support.ssh(host, f"docker logs {container('tasks')} 2>&1") for host in support.group(GROUP))
    return len(re.findall(rf"Task celery\.accumulate\S+ succeeded in \S+ \({argument},\)", logs))


@contextlib.contextmanager
def starting(name: str) -> t.Iterator[set[str]]:
    """Afterwards, the hosts on which a container of an application was started meanwhile."""
    events = f"docker events --filter event=start --filter label=novacorrente.tier={name}"
    hosts: set[str] = set()
    for host in support.group(GROUP):
        support.ssh(host, f"systemd-run --quiet --collect --unit=e2e-starts sh -c 'exec timeout 3600 {events} > /run/e2e-starts'")
    try:
        yield hosts
    finally:
        hosts.update(host for host in support.group(GROUP) if support.ssh(host, "systemctl stop e2e-starts; cat /run/e2e-starts; rm /run/e2e-starts"))


def version_of(name: str) -> str:
    return str(deployment.current()[name]["image"].rpartition(":")[2])


def test_the_programs_run_confined_and_a_second_run_changes_nothing():
    found = [(c["Config"]["Labels"].get("novacorrente.tier"), host, c) for host, c in support.all_containers()]
    ours = [row for row in found if row[0] in NAMES]
    assert {row[:2] for row in ours} == {*members("packages"), *members("httpbin"), *members("tasks"), members("every-minute")[0]}
    for name, host, one in ours:
        confined = one["HostConfig"]["ReadonlyRootfs"], one["HostConfig"]["CapDrop"], one["Config"]["User"].partition(":")[0] not in ("", "0", "root")
        assert confined == (True, ["ALL"], True), (name, host)
        assert "@sha256:" in one["Config"]["Image"]
    before = rollouts.running()
    assert deployment.deploy("again", deployment.current()).changed() == {}
    assert rollouts.running() == before


def test_routes_go_by_path_and_by_host_name():
    assert visitors.ask("/", INDEX)[1].strip() == f"pypiserver {version_of('packages')}"
    assert json.loads(visitors.ask("/httpbin/get?a=1")[1])["args"] == {"a": ["1"]}
    # A host name with routes has only those, and the example application keeps its own.
    assert (visitors.ask("/httpbin/get", INDEX)[0], visitors.ask("/api/v1/tables", INDEX)[0]) == (404, 404)
    assert visitors.ask("/api/v1/tables")[0] == 200
    status, page = visitors.ask("/")
    assert status == 200 and "pypiserver" not in page


def test_the_go_server_has_no_shell():
    said = support.ssh(support.group(GROUP)[0], f"docker exec {container('httpbin')} /bin/sh -c true 2>&1", check=False)
    assert "/bin/sh: no such file or directory" in said


def test_a_websocket_reaches_the_application():
    url, trust = f"wss://{support.vip()}/httpbin/websocket/echo", visitors.trusting(support.ca_file())
    with websockets.sync.client.connect(url, ssl=trust, proxy=None) as connection:
        for message in ("one", "two"):
            connection.send(message)
            assert connection.recv(30) == message


def test_secrets_reach_the_process_and_nothing_else():
    apps, host = deployment.current(), support.group(GROUP)[0]
    token, key = apps["httpbin"]["secrets"]["HTTPBIN_ENV_TOKEN"], apps["tasks"]["secret_files"]["key"]
    shown = json.loads(visitors.ask("/httpbin/env")[1])["env"]
    assert (shown["HTTPBIN_ENV_TOKEN"], shown["HTTPBIN_ENV_PLAIN"]) == (token, apps["httpbin"]["env"]["HTTPBIN_ENV_PLAIN"])
    assert support.ssh(host, f"docker exec {container('tasks')} cat /run/secrets/key") == key
    password = support.ssh(host, "cat /srv/platform/tasks/current/secrets/proxy/REDIS_PASSWORD").strip()
    assert len(password) >= 32
    places = {
        "docker inspect": json.dumps(support.all_containers()),
        "the playbook's log": (support.OUTPUT / "apps-deployed.log").read_text(errors="replace"),
        "processes and journal": support.ssh(host, "ps -eww -o args; journalctl --no-pager -o cat", timeout=120),
        "logs of containers": support.ssh(host, "docker ps -q --filter label=novacorrente.tier | xargs -n1 docker logs 2>&1", timeout=120),
    }
    needles = {"secrets": token.split()[0], "secret_files": key, "uses": password}
    assert [(name, place) for name, needle in needles.items() for place, text in places.items() if needle in text] == []


@pytest.mark.parametrize(("name", "alone"), [("packages", False), ("httpbin", True)], ids=["python", "go"])
def test_an_upgrade_fails_no_request_and_restarts_nothing_else(name, alone):
    web, old = WEB[name], version_of(name)
    (new,) = set(web.versions) - {old}
    before = rollouts.running()
    with visitors.traffic(web.ask) as traffic:
        deployment.deploy(f"upgrade-{name}", deployment.changed(name, image=app_images.reference(f"{web.image}:{new}")), tier=name if alone else "")
    traffic.assert_none_failed(f"{web.image} {old} to {new}")
    assert old in traffic.answers[0]
    assert [new in web.ask()[1] for _ in range(10)] == [True] * 10
    assert sorted(rollouts.restarted_since(before)) == members(name)
    rollouts.assert_unnoticed()


def test_two_applications_are_upgraded_in_parallel_and_fail_no_request(tmp_path, monkeypatch):
    apps = deployment.current()
    for name, web in WEB.items():
        (new,) = set(web.versions) - {version_of(name)}
        apps[name] = {**apps[name], "image": app_images.reference(f"{web.image}:{new}")}
    monkeypatch.setenv("PLATFORM_PROGRESS_PATH", str(tmp_path / "progress"))
    with visitors.traffic(lambda number: list(WEB.values())[number % 2].ask()) as traffic:
        deployment.deploy("upgrade-both", apps)
    traffic.assert_none_failed("both web applications")
    assert [version_of(name) in web.ask()[1] for name, web in WEB.items()] == [True, True]
    ends = [step for step in map(json.loads, (tmp_path / "progress").read_text().splitlines()) if step["event"] == "end" and step["step"] == "switch"]
    first, second = sorted(ends, key=lambda step: step["time"])[-2:]
    assert {first["tier"], second["tier"]} == set(WEB) and second["time"] - second["seconds"] < first["time"]


@pytest.mark.parametrize(
    ("name", "tag", "probe"),
    [
        pytest.param("packages", "crashing", None, id="python_crashes"),
        pytest.param("httpbin", "crashing", None, id="go_crashes"),
        pytest.param("packages", "failing-pages", None, id="pages_fail_in_the_smoke_test"),
        # The smoke test passes, so users' requests reach it.
        pytest.param("packages", "failing-pages", ["/health"], id="pages_fail_in_the_canary"),
    ],
)
def test_a_broken_version_is_rolled_back_and_fails_no_request(name, tag, probe, request):
    web, broken = WEB[name], app_images.reference(f"{WEB[name].image}:{tag}")
    with visitors.traffic(web.ask) as traffic, starting(name) as tried:
        deployment.refused(request.node.callspec.id, deployment.changed(name, image=broken, probe=probe), tier=name)
    traffic.assert_none_failed(f"{web.image} {tag}")
    assert all(version_of(name) in answer for answer in traffic.answers.values())
    # The run has not failed for another reason before: the rollout has begun with one host, and not gone on to the next.
    assert len(tried) == 1


def test_a_tag_that_does_not_exist_is_refused_before_any_change():
    run = deployment.refused("no-such-tag", deployment.changed("packages", image=app_images.reference("pypiserver:0.0")))
    assert "platform_apps.packages.image" in run.text, run.text[-4000:]
    assert run.changed() == {}


def test_before_deploy_runs_once_and_the_worker_executes_its_task():
    # Only the new workers take tasks from this queue, and so their logs have all executions.
    argument = number()
    keys = {"command": f"{WORKER} --queues=celery,q{argument}", "before_deploy": call(argument, f"q{argument}")}
    deployment.deploy("before-deploy", deployment.changed("tasks", **keys), tier="tasks")
    support.wait_for("the task", lambda: executions(argument) > 0, 60, 2)
    assert deployment.deploy("before-deploy-again", deployment.current(), tier="tasks").changed() == {}
    assert executions(argument) == 1


def test_a_before_deploy_that_fails_stops_the_rollout():
    before = rollouts.running()
    run = deployment.refused("before-deploy-fails", deployment.changed("tasks", before_deploy="celery no-such-command"), tier="tasks")
    assert "No such command" in run.text, run.text[-4000:]
    assert rollouts.running() == before


def test_a_scheduled_job_runs_on_one_host_and_reaches_the_worker():
    argument = int(re.findall(r"\d{10}", deployment.current()["every-minute"]["command"])[0])
    so_far = executions(argument)
    support.wait_for("the next run", lambda: executions(argument) > so_far, 150, 5)
    timers = support.on_all_hosts("systemctl is-active platform-job-every-minute.timer || true")
    assert [host for host, state in timers.items() if state.strip() == "active"] == [min(support.group(GROUP))]


@pytest.mark.parametrize(
    ("command", "key", "value"),
    [(f"{WORKER} --statedb=/var/log/celery/state", "writable", ["/var/log/celery"]), (WORKER.replace(" ", " --workdir=/root ", 1), "user", "root")],
    ids=["writable", "user"],
)
def test_the_error_names_the_key_that_lifts_a_confinement(command, key, value):
    confined = {"writable": None, "user": None, "before_deploy": None}
    original = deployment.current()
    run = deployment.refused(f"needs-{key}", deployment.changed("tasks", **confined, command=command), tier="tasks")
    assert set(re.findall(r"the\s+key\s+(writable|user)", run.text)) == {key}, run.text[-4000:]
    deployment.deploy(f"has-{key}", deployment.changed("tasks", **{**confined, key: value}, command=command), tier="tasks")
    for host in support.group(GROUP):
        support.wait_for("a worker that is ready", lambda host=host: " ready." in support.ssh(host, f"docker logs {container('tasks')} 2>&1"), 60, 2)
    if key == "user":
        deployment.deploy("confined-again", original, tier="tasks")


def test_removal_keeps_the_data():
    file, content = f"kept-1.{number()}.tar.gz", secrets.token_hex(8)
    parts = ['name=":action"\r\n\r\nfile_upload', f'name="content"; filename="{file}"\r\n\r\n{content}']
    form = "".join(f"--part\r\nContent-Disposition: form-data; {part}\r\n" for part in parts) + "--part--\r\n"
    assert visitors.ask("/", INDEX, "POST", form.encode(), {"Content-Type": "multipart/form-data; boundary=part"})[0] == 200
    with visitors.traffic(lambda _number: visitors.ask("/api/v1/tables"), rate=3) as traffic:
        deployment.remove()
    traffic.assert_none_failed("the example API while applications are removed")
    assert [c["Name"] for _host, c in support.all_containers() if c["Config"]["Labels"].get("novacorrente.tier") in NAMES] == []
    assert "".join(support.on_all_hosts("systemctl list-timers --all --no-legend 'platform-job-*'").values()).strip() == ""
    assert '"args"' not in visitors.ask("/httpbin/get")[1]
    assert "".join(support.on_all_hosts(f"cat /srv/platform/packages/data/packages/{file} 2>/dev/null || true").values()) == content
