# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the fault of a runbook, and runs the page's commands for that fault as written."""

import json

import pytest

from harness import support
from harness.runbook import Runbook

pytestmark = pytest.mark.long

JOB = {"image": "{{ platform_images.haproxy }}", "hosts": "app", "entrypoint": ["sleep", "8"], "schedule": "0 0 1 1 *"}
SERVER = "postgresql-server-1"


def state_of(notes, unit):
    return notes.site.on_host(f"systemctl show --value --property=ActiveState {unit}").strip()


def job_metric(notes, name):
    return int(
        notes.site.on_host(f"grep ^platform_job_{name} /var/lib/platform-exporter/metrics/report.prom").split()[1]
    )


def prepare(notes):
    notes.edit(lambda apps: apps.update(report=JOB))


def test_interrupted_run(notes):
    page = Runbook(notes, "outages#A run was interrupted")
    notes.edit(lambda apps: apps["other"]["env"].update(RELEASE="bad"))
    notes.kill_at("canary", "deploy")
    page.values["run"] = json.loads(page.follow("Check", "lock.json"))["run"]
    # The run was on this machine, so its lock need not be broken.
    repair, breaking = page.commands("Action", "playbook repair")
    assert page.values["run"] and breaking.endswith(page.values["run"])
    notes.type(repair)
    assert not json.loads(notes.site.on_host("cat /srv/platform/journal/lock.json || true") or "{}").get("run")
    notes.corrente("deploy")
    page.follow("Verification")
    assert notes.site.run_in("other", "printenv", "RELEASE") == (0, "bad")


def test_bad_release(notes):
    page = Runbook(notes, "outages#A release is bad", tier="other")
    assert "current" in page.follow("Check")
    page.follow("Action", "corrente rollback")
    assert notes.site.run_in("other", "printenv", "RELEASE") == (1, "")
    assert "Nothing to change" in page.follow("Verification")


def test_site_down(notes):
    page = Runbook(notes, "outages#The site is down", tier="web")
    notes.site.on_host("docker ps --quiet --filter label=novacorrente.tier=web | xargs docker stop --time 1")
    assert notes.read(0)[0] != 200
    assert "Not healthy: web" in page.diagnose()
    page.follow("Action", "deploy")
    page.follow("Verification")
    assert notes.read(0)[0] == 200


def test_job_failed(notes):
    page, unit = Runbook(notes, "alerts#JobFailed"), "platform-job-report"
    notes.site.on_host(f"systemctl start --no-block {unit}")
    support.wait_for("the job is killed", lambda: notes.site.on_host("docker kill report-job-app"), 60)
    support.wait_for("its unit fails", lambda: state_of(notes, unit) == "failed", 120)
    assert job_metric(notes, "last_success") == 0
    assert "Failed" in page.follow("Check")
    page.follow("Action")
    assert job_metric(notes, "last_success") == 1


def test_postgresql_failover_disabled(notes):
    page = Runbook(notes, "alerts#PostgresqlFailoverDisabled")
    notes.site.on_host(f"docker exec {SERVER} patronictl pause --wait")
    assert "PG_PAUSED" in page.diagnose()
    page.follow("Action")
    notes.type("corrente playbook gate -e tier=postgresql")
