# SPDX-License-Identifier: GPL-3.0-or-later
"""Every job template and the workflow as AWX runs them, with default answers and with all answers filled in.

The platform is one host with MongoDB and backups. With E2E_KEEP=1 it stays, and each test can be run again by itself.
"""

from __future__ import annotations

import re
import shutil
import time
import uuid

import advisories
import pymongo
import pytest
import yaml
from awx_answers import filled, required
from awx_jobs import TEMPLATES, Awx
from plays import write_files

from harness import lab_hosts, support, user_project

pytestmark = pytest.mark.long

HOSTS = {"awx1": 79, "awx2": 78}
VAULT_PASSWORD = ".config/novacorrente/platform/vault-password"
# These refuse here, and say why. operations/test_survey_answers.py and postgresql/test_major_upgrade.py have their tiers.
WITHOUT_SUBJECT = {"contract": "example API", "neo4j_rebuild": "Nothing was changed", "postgresql_upgrade": "has no PostgreSQL"}
WITHOUT_SUBJECT["alert_test"] = "No alert channel is set"
WITHOUT_SUBJECT["minio_grow"] = "The group minio has no host"
WITHOUT_SUBJECT["rollback_with_data"] = "Nothing was changed"
RESTORING = ("restore", "rebuild", "disaster_recovery")
MOVING = ("move", "move_cancel", "move_finish")
WITH_OWN_TEST = {*RESTORING, *MOVING, "restore_beside", "restore_drill", "mongodb_finalize"}
WITH_OWN_TEST |= {"rollback", "scan_images", "stop", "ca_rotation", "db_import", "remove_host", "test_release", "preview"}
# status wants a backup.
PLAIN = sorted((name for name in TEMPLATES if name not in WITH_OWN_TEST), key=lambda name: name != "backup")
CASES = [(name, required) for name in PLAIN] + [(name, filled) for name in PLAIN if filled(name) != required(name)]


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def write_project(project):
    machine = project.machine
    project.init(project.addresses[:1], "go-httpbin:2.17.1", services=["mongodb"])
    write_files(machine.project, {"greeting.txt": "first"})
    file = project.inventory() / "group_vars/all/apps.yml"
    apps = yaml.safe_load(file.read_text())
    # The keys are not sorted, and a value comes from a file of the project.
    greeting = "{{ greeting | default(lookup('file', inventory_dir ~ '/../../greeting.txt')) }}"
    apps["platform_apps"]["web"]["env"].update(ZONE="south", HTTPBIN_ENV_GREETING=greeting)
    file.write_text(yaml.safe_dump(apps, sort_keys=False, width=1000))
    reason = "A container has the kernel, the resolver and the packages that it was given."
    more = {"host_audit_exceptions": [{"check": "lynis *-*", "reason": reason}], "image_scan_update_database": False}
    more |= {"image_scan_database": str(machine.home / "advisories")}
    project.edit("group_vars/all/main.yml", lambda settings: settings.update(more))
    secrets = yaml.safe_load(machine.succeed("ansible-vault", "view", "inventories/prod/group_vars/all/vault.yml"))
    words = ["playbooks/secrets.yml", "-i", "inventories/prod", "-e", "secrets_singly=true"]
    project.run("ansible-playbook", *words, PLATFORM_VAULT_PASSWORD_FILE=str(machine.home / VAULT_PASSWORD))
    write_files(machine.home, {"mongodb-password": secrets["mongodb_admin_password"]})


class Jobs(Awx):
    def __init__(self, project):
        super().__init__(project.machine, "prod", project.machine.home / VAULT_PASSWORD, "operator")
        self.project = project

    def launch(self, template, **answers):
        code, shown = super().launch(template, **answers)
        write_files(support.OUTPUT, {f"install-awx-job-{self.jobs}-{template}.log": shown})
        assert not re.search("is undefined|Traceback", shown), shown[-3000:]
        return code, shown

    def expect(self, template, answers, refusal=""):
        code, shown = self.launch(template, **answers)
        assert bool(code) == bool(refusal) and refusal in " ".join(shown.split()), shown[-3000:]

    def environment(self):
        status, body = self.project.ask(self.project.addresses[0], "/env")
        assert status == 200, body
        return body

    def database(self):
        login = {"username": "admin", "password": (self.machine.home / "mongodb-password").read_text()}
        trust = {"tls": True, "tlsCAFile": str(self.project.ca_file())}
        return pymongo.MongoClient(self.project.addresses[0], directConnection=True, **login, **trust)

    def order(self, batch, when):
        with self.database() as client:
            client.web.orders.insert_one({"batch": batch, "when": when})

    def orders(self, batch):
        with self.database() as client:
            return {order["when"] for order in client.web.orders.find({"batch": batch})}

    def history(self):
        """A batch of orders, and a point in time between the first two, which are backed up."""
        batch = uuid.uuid4().hex
        self.expect("backup", {})
        self.order(batch, "before")
        time.sleep(2)
        moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        time.sleep(2)
        self.order(batch, "after")
        # A backup takes what is some seconds old.
        time.sleep(5)
        self.expect("backup", {})
        return batch, moment


@pytest.fixture(scope="module")
def jobs():
    with user_project.project("install-awx", 2, names=HOSTS, resumable=True) as project:
        if not (project.machine.home / "mongodb-password").exists():
            write_project(project)
        # A job has no built images, so the registry is filled from here.
        project.play()
        yield Jobs(project)


def test_a_job_after_a_run_from_the_shell_replaces_no_container(jobs):
    before = lab_hosts.release_containers("awx1")
    jobs.expect("site", {})
    assert before and lab_hosts.release_containers("awx1") == before and "first" in jobs.environment()


@pytest.mark.parametrize(("template", "answers"), CASES)
def test_a_template_runs(jobs, template, answers):
    jobs.expect(template, answers(template), WITHOUT_SUBJECT.get(template, ""))


@pytest.mark.parametrize("template", MOVING)
def test_a_move_needs_another_server(jobs, template):
    jobs.expect(template, {"move_from": jobs.project.addresses[0]}, refusal="Accepted is the old server")


def test_only_the_scheduled_scan_depends_on_the_image_gate(jobs):
    database = jobs.machine.home / "advisories"
    shutil.rmtree(database, ignore_errors=True)
    jobs.expect("scan_images", filled("scan_images"))
    jobs.expect("scan_images", {}, refusal="database")
    invented = {name: [advisories.advisory("TEST-1", name, "absent", advisories.CRITICAL)] for name in ("Debian", "Go", "PyPI")}
    advisories.write_database(database, invented)
    jobs.expect("scan_images", {})


@pytest.mark.parametrize("answers", [required("db_import"), filled("db_import") | {"db_import_from": "web"}], ids=["required", "filled"])
def test_a_dump_is_imported(jobs, answers):
    batch = uuid.uuid4().hex
    dump = jobs.machine.home / f"{batch}.dump"
    jobs.order(batch, "before")
    jobs.project.run("sh", "-c", f"{support.REPO}/tools/corrente db dump web >{dump}")
    jobs.order(batch, "after")
    lab_hosts.docker("cp", str(dump), f"{support.LAB}-awx1:{answers['db_import_file']}")
    jobs.expect("db_import", answers)
    assert jobs.orders(batch) == {"before"}


def test_a_host_is_added_and_removed(jobs):
    def synced(change):
        jobs.project.edit("hosts.yml", lambda content: change(content["all"]))
        return Jobs(jobs.project)

    synced(lambda hosts: hosts["hosts"].update(node2={"ansible_host": jobs.project.addresses[1]}))
    synced(lambda hosts: hosts["children"]["app"]["hosts"].update(node2={})).expect("site", {})
    assert lab_hosts.release_containers("awx2")
    synced(lambda hosts: hosts["children"]["app"]["hosts"].pop("node2")).expect("remove_host", {"remove_host": "node2"})
    synced(lambda hosts: hosts["hosts"].pop("node2")).expect("site", {})
    assert not lab_hosts.release_containers("awx2") and "first" in jobs.environment()


@pytest.mark.parametrize(("answers", "greeting"), [(required, "1.10"), (filled, "2.20")])
def test_a_release_is_rolled_back(jobs, answers, greeting):
    jobs.expect("rolling_update", {"tier": "web", "greeting": greeting})
    assert f'"{greeting}"' in jobs.environment()
    jobs.expect("rollback", filled("rollback"), refusal="Accepted is a release that is kept")
    jobs.expect("rollback", {name: value for name, value in answers("rollback").items() if name != "rollback_to"})
    assert f'"{greeting}"' not in jobs.environment()


@pytest.mark.parametrize("answers", [required, filled])
def test_the_workflow_deploys_both_stages(jobs, answers):
    ran = jobs.workflow(production=answers("site"))
    assert {step: code for step, (code, _shown) in ran.items()} == {"staging": 0, "production": 0}


def test_the_workflow_keeps_a_good_release_after_a_refusal(jobs):
    ran = jobs.workflow(production={"rollout_policy": "forced"})
    assert "rollout_forced_because is empty" in " ".join(ran["production"][1].split())
    assert "Nothing was rolled back" in " ".join(ran["rollback"][1].split())


def test_the_record_of_a_drill_reaches_later_jobs(jobs):
    jobs.expect("backup", {})
    jobs.expect("restore_drill", {})
    jobs.expect("mongodb_finalize", required("mongodb_finalize"), refusal="must have been in use for 604800 s")
    jobs.expect("mongodb_finalize", filled("mongodb_finalize"))


def test_a_point_in_time_is_restored_beside_the_platform(jobs):
    _batch, moment = jobs.history()
    jobs.expect("restore_drill", {"restore_to": moment})
    jobs.expect("restore_beside", {}, refusal="restore_tier is")
    jobs.expect("restore_beside", filled("restore_beside") | {"restore_to": moment})
    jobs.expect("restore_beside", {"restore_end": "true"})


def test_a_release_is_tested_and_previews_are_listed(jobs):
    jobs.expect("backup", {})
    jobs.expect("test_release", required("test_release"))
    jobs.expect("preview", {})
    jobs.expect("preview", filled("preview") | {"preview_action": "down"})
    jobs.expect("preview", filled("preview"), refusal="platform_preview_domain")


def test_a_rebuild_to_a_time_without_a_backup_stops_nothing(jobs):
    jobs.expect("backup", {})
    before = lab_hosts.release_containers("awx1")
    jobs.expect("rebuild", filled("rebuild") | {"restore_to": "2020-01-01T00:00:00Z"}, refusal="OUT_OF_REACH")
    assert lab_hosts.release_containers("awx1") == before


@pytest.mark.parametrize("template", RESTORING)
def test_a_point_in_time_is_restored(jobs, template):
    batch, moment = jobs.history()
    jobs.expect(template, filled(template) | {"restore_to": moment})
    assert jobs.orders(batch) == {"before"}


@pytest.mark.parametrize("template", RESTORING)
def test_the_newest_backup_is_restored(jobs, template):
    batch = uuid.uuid4().hex
    jobs.order(batch, "before")
    time.sleep(5)
    jobs.expect("backup", {})
    if template == "rebuild":
        jobs.expect("stop", filled("stop"))
    jobs.expect(template, required(template) | {"restore_to": "newest"})
    assert jobs.orders(batch) == {"before"}


def test_the_shell_gets_the_ca_that_jobs_have_rotated(jobs):
    before = jobs.project.ca_file().read_text()
    jobs.expect("ca_rotation", filled("ca_rotation"))
    jobs.expect("ca_rotation", {})
    jobs.project.play("playbooks/drift.yml")
    assert "first" in jobs.environment() and jobs.project.ca_file().read_text() != before
