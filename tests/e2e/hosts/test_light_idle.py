# SPDX-License-Identifier: GPL-3.0-or-later
"""One host from `init`, which sets platform_light_idle, still notices faults and grows to three hosts."""

import json
import shlex

import pytest
from plays import write_files

from harness import observed, support, user_project
from harness.app_site import Site

pytestmark = pytest.mark.long

HOSTS = {"light1": 233, "light2": 234, "light3": 235}
# Holds a process as a debugger does, until it is killed. The healer would see SIGSTOP without asking the port.
HANG = """import ctypes, os, sys
PTRACE_ATTACH, pid = 16, int(sys.argv[1])
assert ctypes.CDLL(None).ptrace(PTRACE_ATTACH, pid, 0, 0) == 0
while os.WIFSTOPPED(os.waitpid(pid, 0)[1]):
    pass
"""
CONSOLE = "docker exec postgresql-session-1 psql -At -h /tmp -p 6435 -U pgbouncer pgbouncer -c"
RECEIVER = "novacorrente.backup.postgresql-pg_receivewal"
SLEEPERS = {"docker-registry", "restic-rest-ser", "prometheus-post"}
ALERTS = {"prometheus_channels": [{"name": "team", "webhook": "http://127.0.0.1:9199/team"}]}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


@pytest.fixture(scope="module")
def site():
    with user_project.project("light-idle", 3, names=HOSTS, resumable=True) as project:
        if not project.inventory().exists():
            project.init(project.addresses[:1], "go-httpbin:2.18.3", services=["postgresql", "redis"])
            write_files(project.inventory(), {"group_vars/all/alerts.yml": ALERTS})
            project.play()
        yield Site(project, ["light1"], project.addresses[0])


def corrente(site, *words, status=0):
    code, shown = site.project.machine.run(support.REPO / "tools/corrente", *words)
    assert code == status, shown
    return shown


def started(site):
    listed = site.on_host("docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -q) || true")
    return dict(line.lstrip("/").split() for line in listed.splitlines() if line)


def test_the_logs_show_visitors_and_no_checks(site):
    assert site.visit("/get?visitor")[0] == 200
    shown = corrente(site, "logs", "web")
    assert "/get?visitor" in shown and "novacorrente-" not in shown
    assert "novacorrente-" in corrente(site, "logs", "web", "--checks")


def test_servers_sleep_until_they_are_asked(site):
    def all_sleep():
        return not SLEEPERS & set(site.on_host("ps -eo comm=").split())

    curl = f"curl --silent --insecure --max-time 20 https://{site.address}"
    for _round in range(2):
        support.wait_for("the servers sleep", all_sleep, 90, 1)
        assert "UNAUTHORIZED" in site.on_host(f"{curl}:5000/v2/")
        assert "pg_up 1" in site.on_host(f"{curl}:9187/metrics")
        site.on_host("platform-backup run redis")
    assert site.on_host("systemctl show --value -p NRestarts docker-registry restic-rest-server").split() == ["0", "0"]
    site.on_host(f"systemctl stop docker-registry && ! {curl}:5000/v2/ && systemctl start docker-registry")


def test_what_hangs_or_dies_is_restarted_and_a_forgotten_pause_ends(site):
    before, hung = started(site), {"redis-cache-1", "postgresql-transaction-1"}
    for name in hung:
        site.on_host(f"systemd-run python3 -c {shlex.quote(HANG)} $(docker inspect -f '{{{{.State.Pid}}}}' {name})")
    site.on_host(f"docker kill {RECEIVER} && {CONSOLE} PAUSE")
    assert "paused|yes" in site.on_host(f"{CONSOLE} 'SHOW STATE'")
    assert corrente(site, "status", status=1).count("unhealthy") >= 2
    support.wait_for("the pause ends", lambda: "paused|no" in site.on_host(f"{CONSOLE} 'SHOW STATE'"), 80, 5)

    def restarted():
        return {name for name, moment in started(site).items() if before.get(name, moment) != moment}

    def all_are_healthy():
        records = json.loads(site.on_host("cat /var/lib/platform-healer/state.json"))
        return {record["state"] for record in records.values()} == {"healthy"}

    support.wait_for("the restarts", lambda: restarted() >= hung, 120, 5)
    support.wait_for("all are healthy", all_are_healthy, 60, 5)
    assert restarted() == {*hung, RECEIVER}
    site.on_host("platform-backup run")


def test_a_stopped_member_reaches_the_channel(site):
    def is_reported():
        pages = map(json.loads, site.on_host("cat /run/e2e-pages").splitlines())
        return any(page["groupLabels"].items() >= {("alertname", "MemberDown"), ("tier", "redis")} for page in pages)

    site.on_host(f": > /run/e2e-pages; systemd-run python3 -c {shlex.quote(observed.RECEIVER)}")
    site.on_host("docker stop redis-cache-1")
    try:
        support.wait_for("the alert", is_reported, 330, 10)
    finally:
        site.on_host("docker start redis-cache-1")


def test_containers_of_one_shim_outlive_containerd_and_come_back_after_the_shim_is_killed(site):
    before = started(site)
    site.on_host("systemctl restart containerd")
    assert "PONG" in corrente(site, "db", "shell", "web", "redis", "--", "PING")
    shared = [name for name in before if name.startswith(("edge", "redis", "postgresql"))]
    assert started(site).items() >= {(name, before[name]) for name in shared}
    (shim,) = set(site.on_host(f"ps -o ppid= $(docker inspect -f '{{{{.State.Pid}}}}' {' '.join(shared)})").split())

    def all_are_back():
        now, healthy = started(site), site.on_host("docker ps -f health=healthy --format '{{.Names}}'").split()
        return all(name in healthy and now.get(name, before[name]) != before[name] for name in shared)

    site.on_host(f"kill -9 {shim}")
    print(f"Healthy after {support.wait_for('the restarts', all_are_back, 180, 2):.0f} s")
    support.wait_for("the site", lambda: site.visit("/get")[0] == 200, 30, 1)


def test_the_databases_and_the_application_grow_to_three_hosts(site):
    def shell(service, *words):
        return corrente(site, "db", "shell", "web", service, "--", *words)

    shell("postgresql", "-c", "CREATE TABLE IF NOT EXISTS notes AS SELECT 'kept' AS word")
    shell("redis", "SET", "word", "kept")
    before = started(site)
    site.project.grow("app", "postgresql", "redis")
    site.project.play()
    site.project.play("playbooks/status.yml")
    assert site.on_host("docker exec postgresql-server-1 patronictl list").count("streaming") == 2
    assert "min_slaves_good_slaves:2" in shell("redis", "INFO", "replication")
    assert started(site)["redis-queue-1"] == before["redis-queue-1"]
    assert "kept" in shell("postgresql", "-c", "TABLE notes") and "kept" in shell("redis", "GET", "word")
    assert site.visit("/get")[0] == 200
