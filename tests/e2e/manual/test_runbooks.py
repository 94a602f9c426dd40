# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the fault of a runbook on one host from `init`, and runs the page's commands for that fault as written."""

import json
import re
import shlex
import time

import pytest
import runbook_text

from harness import pages, support, user_project
from harness.app_site import Site
from harness.installed import Installed

pytestmark = pytest.mark.long

HOST = "runbooks1"
ON_HOST = ("docker", "exec", f"{support.LAB}-{HOST}")
JOB = {"image": "{{ platform_images.haproxy }}", "hosts": "app", "entrypoint": ["sleep", "8"], "schedule": "0 0 1 1 *"}
VALUES = {"platform_name": "platform-prod", "name": "report"}
SERVER, RESTORED = "postgresql-server-1", "novacorrente.backup.restored-beside.postgresql"
REGISTRY = "/var/lib/docker-registry"


class OperatedSite(Site):
    """Its operator has only what the README installs."""

    def __init__(self, project):
        super().__init__(project, [HOST], project.addresses[0])
        self.command = Installed(project, {"prod": "wheel"})
        self.command.variables["PATH"] = pages.readers_path(self.command.programs["prod"])

    def run(self, line):
        """The exit status and the output. There is no terminal in which to confirm a restore."""
        program, *words = shlex.split(line)
        if program != "corrente":
            return self.project.machine.run(*ON_HOST, "bash", "-c", line)
        done = self.command.corrente(*words, *(["--yes"] if words[0] == "restore" else []), status=None)
        return done.returncode, (done.stdout + done.stderr).decode()

    def succeed(self, line):
        code, shown = self.run(line)
        assert code == 0, f"{line}: {shown[-4000:]}"
        return shown


class Runbook:
    def __init__(self, site, name, **values):
        self.site, self.page, self.values = site, f"docs/runbooks/{name}.md", {**VALUES, **values}

    def commands(self, section, having):
        found = [line for line in runbook_text.commands(pages.section(self.page, section)) if having in line]
        assert found, f"{self.page} has no command with {having!r} under {section}"
        return [runbook_text.filled(line, self.values) for line in found]

    def follow(self, section, having=""):
        """All have to succeed. Returns their output."""
        return "".join(map(self.site.succeed, self.commands(section, having)))

    def diagnose(self):
        """The first command under Check has to fail, and the others to succeed. Returns the output of the first."""
        first, *others = self.commands("Check", "")
        code, shown = self.site.run(first)
        assert code != 0, shown
        for line in others:
            self.site.succeed(line)
        return shown


def describe(site, release):
    def change(content):
        content["platform_apps"]["web"]["env"]["HTTPBIN_ENV_RELEASE"] = release
        content["platform_apps"]["report"] = JOB

    site.project.edit("group_vars/all/apps.yml", change)


def served(site):
    return site.ask("/env").json()["env"]["HTTPBIN_ENV_RELEASE"]


def state_of(site, unit):
    return site.on_host(f"systemctl show --value --property=ActiveState {unit}").strip()


def sql(site, statement, container=SERVER):
    psql = f"docker exec {container} psql -h /tmp -U postgres -d web -Atc"
    return site.on_host(f"{psql} {shlex.quote(statement)}").strip()


def backup_state(site):
    return json.loads(site.on_host("platform-backup status postgresql"))["postgresql"]


def job_metric(site, name):
    return int(site.on_host(f"grep ^platform_job_{name} /var/lib/platform-exporter/metrics/report.prom").split()[1])


def lose_rows(site):
    """Returns a time at which the table had its 100 rows."""
    owner = sql(site, "SELECT datdba::regrole FROM pg_database WHERE datname = 'web'")
    sql(site, f"SET ROLE {owner}; DROP TABLE IF EXISTS orders; CREATE TABLE orders AS SELECT generate_series(1, 100)")
    time.sleep(2)
    good = site.on_host("date -u +%FT%TZ").strip()
    time.sleep(2)
    assert sql(site, "DELETE FROM orders") == "DELETE 100"
    site.on_host("platform-backup run postgresql")
    return good


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""
    with user_project.project("runbooks", 1, "", {HOST: 166}, resumable=True) as project:
        made = OperatedSite(project)
        made.init("go-httpbin:2.18.3", services=["postgresql"])
        if not (project.machine.home / "healthy").exists():
            converge(made)
        yield made


def converge(site):
    """Deploys the project, or ends the fault that a failed test has left."""
    site.on_host(f"docker exec {SERVER} patronictl resume --wait; platform-backup end; true")
    describe(site, "good")
    site.succeed("corrente deploy")
    site.succeed("corrente backups --now")
    (site.project.machine.home / "healthy").touch()


@pytest.fixture
def site(converged_lab, request):
    """The mark is a file, so that it outlasts the session with E2E_KEEP=1."""
    healthy, failures = converged_lab.project.machine.home / "healthy", request.session.testsfailed
    if not healthy.exists():
        converge(converged_lab)
    healthy.unlink()
    yield converged_lab
    if request.session.testsfailed == failures and request.session.exitstatus != pytest.ExitCode.INTERRUPTED:
        healthy.touch()


def test_bad_release(site):
    page, before = Runbook(site, "bad-release", tier="web"), served(site)
    describe(site, "bad")
    site.succeed("corrente deploy")
    assert served(site) == "bad"
    assert "current" in page.follow("Check")
    page.follow("Action", "corrente rollback")
    assert served(site) == before
    assert "Nothing to change" in page.follow("Verification")


def test_interrupted_run(site):
    page, release = Runbook(site, "interrupted-run"), f"at-{time.time():.0f}"
    describe(site, release)
    site.command.kill_at("canary", "deploy")
    assert json.loads(page.follow("Check", "lock.json"))["run"]
    page.follow("Action")
    assert not json.loads(site.on_host("cat /srv/platform/journal/lock.json || true") or "{}").get("run")
    assert "nothing was open" in page.follow("Action")
    site.succeed("corrente deploy")
    page.follow("Verification")
    assert served(site) == release


def test_site_down(site):
    page = Runbook(site, "site-down", tier="web")
    site.on_host("docker ps --quiet --filter label=novacorrente.tier=web | xargs docker stop --time 1")
    assert site.visit("/env")[0] != 200
    assert "Not healthy: web" in page.diagnose()
    page.follow("Action", "deploy")
    page.follow("Verification")
    assert site.visit("/env")[0] == 200


def test_probes_missing(site):
    page, unit = Runbook(site, "alerts/ProbesMissing"), "prometheus-blackbox-exporter"
    site.on_host(f"systemctl stop {unit}")
    assert "Active: " in page.diagnose()
    page.follow("Action")
    assert state_of(site, unit) == "active"


def test_job_failed(site):
    page, unit = Runbook(site, "alerts/JobFailed"), "platform-job-report"
    site.on_host(f"systemctl start --no-block {unit}")
    support.wait_for("the job is killed", lambda: site.on_host("docker kill report-job-app"), 60)
    support.wait_for("its unit fails", lambda: state_of(site, unit) == "failed", 120)
    assert job_metric(site, "last_success") == 0
    assert "Failed" in page.follow("Check")
    page.follow("Action")
    assert job_metric(site, "last_success") == 1


def test_job_missed(site):
    page, timer, began = Runbook(site, "alerts/JobMissed"), "platform-job-report.timer", time.time()
    site.on_host(f"systemctl stop {timer}")
    assert timer in page.follow("Check")
    page.follow("Action")
    assert state_of(site, timer) == "active" and job_metric(site, "last_end") > began


def test_backup_late(site):
    """Without waiting for the alert's limit."""
    page, timer = Runbook(site, "alerts/BackupLate", tier="postgresql"), "platform-backup@postgresql.timer"
    site.on_host(f"systemctl stop {timer}")
    assert "any second from" in page.follow("Check")
    began = time.time()
    page.follow("Action")
    assert backup_state(site)["recovery_point"] > began
    site.on_host(f"systemctl start {timer}")


def test_backup_unchecked(site):
    page = Runbook(site, "alerts/BackupUnchecked", tier="postgresql")
    site.on_host("rm -f /srv/platform/backup/sets/postgresql.kept.json")
    assert "checked" not in backup_state(site)
    assert "platform-backup-prune.timer" in page.follow("Check")
    page.follow("Action")
    assert "checked" in backup_state(site)


def test_postgresql_failover_disabled(site):
    page = Runbook(site, "alerts/PostgresqlFailoverDisabled")
    site.on_host(f"docker exec {SERVER} patronictl pause --wait")
    assert "PG_PAUSED" in page.diagnose()
    page.follow("Action")
    site.succeed("corrente playbook gate -e tier=postgresql")


def test_recover_single_items(site):
    good = lose_rows(site)
    page = Runbook(site, "recover-single-items", tier="postgresql", time=good)
    spans = re.findall(r"any second from (\S+) to (\S+)", page.follow("Check"))
    assert any(first <= good <= last for first, last in spans)
    assert "psql --host=" in page.follow("Action", "restore_tier")
    assert sql(site, "SELECT count(*) FROM orders", RESTORED) == "100"
    assert sql(site, "SELECT count(*) FROM orders") == "0"
    page.follow("Action", "restore_end")
    assert RESTORED not in site.on_host("docker ps")


def test_data_lost(site):
    page = Runbook(site, "data-lost", database="web", time=lose_rows(site))
    assert "any second from" in page.follow("Check")
    page.follow("Action", "postgresql")
    assert sql(site, "SELECT count(*) FROM orders") == "100"
    cluster = Runbook(site, "postgresql-recovery")
    assert "Leader" in cluster.follow("Check")
    cluster.follow("Verification")


def test_registry_full(site):
    page, listing = Runbook(site, "registry-full"), f"ls {REGISTRY}/docker/registry/v2/repositories"
    images = site.on_host(listing)
    site.on_host(f"fallocate --length 50M {REGISTRY}/old-images")
    assert REGISTRY in page.follow("Check")
    assert "Images removed from" in page.follow("Action", "clean")
    page.follow("Action", "systemctl")
    site.on_host(f"mv {REGISTRY} $(mktemp -d -p /var/tmp)")
    page.follow("Action", "deploy")
    assert state_of(site, "docker-registry") == "active" and site.on_host(listing) == images
    assert "old-images" not in site.on_host(f"ls {REGISTRY}")
