# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/upgrade-postgresql.md in a project from `init`, with one member and with three. The tests are its steps, in order."""

from __future__ import annotations

import contextlib
import itertools
import json
import re
import shlex
import subprocess

import pytest
from awx_jobs import survey_arguments
from postgresql_versions import CONTENT, NEW, OLD, SCHEMA, add_next_version

from harness import app_images, lab_hosts, support, user_project

pytestmark = pytest.mark.long

HOSTS = {"major1": 120, "major2": 121, "major3": 122}
PLAYBOOK, NAME = "playbooks/postgresql_upgrade.yml", "platform-prod"
DRY_RUN = survey_arguments("postgresql_upgrade", postgresql_upgrade_to=str(NEW))
# A test machine may be slow.
UPGRADE = survey_arguments("postgresql_upgrade", postgresql_upgrade_to=str(NEW), postgresql_upgrade_confirm=NAME, postgresql_upgrade_timeout=50)
# It has one connection, and ends with the first error.
WRITER = """
import os, time, psycopg2
connection = psycopg2.connect(os.environ["DATABASE_URL"])
connection.autocommit = True
cursor = connection.cursor()
cursor.execute("CREATE TABLE IF NOT EXISTS writes (number serial PRIMARY KEY)")
for _ in range(20000):
    cursor.execute("INSERT INTO writes DEFAULT VALUES RETURNING number")
    print(cursor.fetchone()[0], time.time(), flush=True)
    time.sleep(0.1)
"""


def on(host, *words):
    return lab_hosts.docker("exec", f"{support.LAB}-{host}", *words).strip()


class Site:
    def __init__(self, project):
        self.project, self.hosts = project, list(HOSTS)[: len(project.addresses)]
        self.content = self.rollback_time = ""

    def answers(self, statement, hosts=()):
        psql = ["docker", "exec", "postgresql-server-1", "psql", "-h", "/tmp", "-U", "postgres", "-d", "web", "-Atc"]
        return {on(host, *psql, statement) for host in hosts or self.hosts}

    def primary(self):
        (found,) = (host for host in self.hosts if self.answers("SELECT pg_is_in_recovery()", [host]) == {"f"})
        return found

    def sql(self, statement):
        return self.answers(statement, [self.primary()]).pop()

    def assert_runs(self, major):
        self.project.play("playbooks/gate.yml", "-e", "tier=postgresql", "-e", "gate_phase=final")
        assert self.answers("SELECT current_setting('server_version_num')::int / 10000") == {str(major)}
        assert self.answers(CONTENT) == {self.content}

    def refusal(self, *words):
        code, shown = self.project.machine.run("ansible-playbook", PLAYBOOK, "-i", "inventories/prod", *words)
        assert code != 0, shown
        return " ".join(shown.split())

    @contextlib.contextmanager
    def writes(self):
        """From the application's network, with its login."""
        host = self.hosts[0]
        names = on(host, "docker", "ps", "--quiet", "--filter=label=novacorrente.tier=web").split()
        server, *others = json.loads(on(host, "docker", "inspect", "postgresql-server-1", *names))
        app = next(each for each in others if each["Config"]["Labels"]["com.docker.compose.service"] != "proxy")
        options = ["--detach", "--name=writer", f"--network=container:{app['Id']}", "--env=DATABASE_URL"]
        start = shlex.join(["docker", "run", *options, server["Image"], "python3", "-c", WRITER])
        process = on(host, "pgrep", "--oldest", f"--parent={app['State']['Pid']}")
        on(host, "bash", "-c", f'export "$(grep -z ^DATABASE_URL= /proc/{process}/environ)"; {start}')

        def acknowledged():
            said = on(host, "sh", "-c", "docker logs writer 2>&1")
            assert "Traceback" not in said, said[-1000:]
            return [line.split() for line in said.splitlines()]

        try:
            support.wait_for("the first write", acknowledged, 60)
            yield
            count = len(acknowledged())
            support.wait_for("another write", lambda: len(acknowledged()) > count, 120)
            numbers, times = zip(*acknowledged(), strict=True)
        finally:
            on(host, "docker", "rm", "--force", "writer")
        gap = max(float(later) - float(earlier) for earlier, later in itertools.pairwise(times))
        print(f"{len(numbers)} writes, longest gap {gap:.1f} s")
        assert len(set(numbers)) == len(numbers) and set(numbers) <= set(self.sql("SELECT number FROM writes").split())


@pytest.fixture(scope="module", params=[1, 3], ids=["one", "three"], autouse=True)
def converged_lab(request):
    with user_project.project(f"major-{request.param}", request.param, names=HOSTS, resumable=True) as project:
        found = Site(project)
        if not project.inventory().exists():
            project.init(project.addresses, "go-httpbin:2.18.3", services=["postgresql"])
            project.leave_out_stores()
            uses = {"postgresql": {"pooling": "transaction"}}
            project.edit("group_vars/all/apps.yml", lambda apps: apps["platform_apps"]["web"].update(uses=uses))
            project.play()
            found.sql(SCHEMA)
        found.content = found.sql(CONTENT)
        yield found


@pytest.fixture
def site(converged_lab):
    return converged_lab


def test_an_image_without_the_version_is_refused(site):
    assert f"Accepted is a version that the running image has: {OLD}." in site.refusal(*UPGRADE)


def test_an_image_with_both_versions_runs_the_old_one(site):
    tag = add_next_version(app_images.build("postgresql:1"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(app_images, "build", lambda name: name)
        source = {"postgresql": f"oci:{app_images.layout(tag)}:image"}
    site.project.edit("group_vars/all/main.yml", lambda settings: settings["registry_sources"].update(source))
    site.project.play("playbooks/images.yml")
    assert "Run site.yml first" in site.refusal(*UPGRADE)
    site.project.play()
    site.assert_runs(OLD)


def test_the_dry_run_finds_what_the_check_of_pg_upgrade_does_not(site):
    """Version 18 has no such column."""
    site.sql("CREATE VIEW outdated AS SELECT wal_write FROM pg_stat_wal")
    try:
        shown = site.refusal(*UPGRADE)
    finally:
        site.sql("DROP VIEW outdated")
    assert "The dry run has failed" in shown and "wal_write" in shown, shown[-3000:]


def test_without_the_confirmation_no_server_stops(site):
    started = site.answers("SELECT pg_postmaster_start_time()")
    assert "The dry run has passed" in site.project.play(PLAYBOOK, *DRY_RUN).text
    assert site.answers("SELECT pg_postmaster_start_time()") == started


def test_an_upgrade_under_writes_loses_none_and_fails_none(site):
    with site.writes():
        shown = " ".join(site.project.play(PLAYBOOK, *UPGRADE).text.split())
    print(re.findall(r"queries waited.*?\)", shown)[0])
    site.rollback_time = re.findall(rf"PostgreSQL {OLD} reaches restore_to=(\S+Z)", shown)[-1]
    site.assert_runs(NEW)


def test_afterwards_nothing_is_left_to_change_and_a_drill_passes(site):
    assert site.project.play().changed() == {}
    assert site.project.play(PLAYBOOK, *UPGRADE).changed() == {}
    site.project.play("playbooks/backup.yml")
    site.project.play("playbooks/restore_drill.yml")


def test_a_restore_rolls_the_upgrade_back(site):
    options = {"restore_tier": "postgresql", "restore_to": site.rollback_time, "restore_confirm": NAME}
    site.project.play("playbooks/restore.yml", "-e", json.dumps(options))
    site.assert_runs(OLD)


def test_a_run_that_is_killed_during_the_pause_is_completed_by_the_next(site):
    machine, primary = site.project.machine, site.primary()
    data = "/srv/platform/postgresql/data/server"
    with site.writes(), (support.OUTPUT / "major-killed.log").open("w") as log:
        command = ["ansible-playbook", PLAYBOOK, "-i", "inventories/prod", *UPGRADE]
        streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
        process = subprocess.Popen(command, cwd=machine.project, env=machine.variables(), **streams)
        try:
            support.wait_for("the pause", lambda: on(primary, "sh", "-c", f"cat {data}/upgrade/plan || true"), 600)
        finally:
            support.kill(process)
        site.project.play(PLAYBOOK, *UPGRADE)
    site.assert_runs(NEW)
    assert [host for host in site.hosts if "upgrade" in on(host, "ls", data).split()] == []
