# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's platform from AWX's jobs, in the built execution environment, and from the laptop in between."""

import json
import re
import shutil

import pytest
import yaml
from awx_jobs import Awx, Container
from plays import write_files
from projects import Machine

from harness import demo, lab_images, leaks, load, pages, prod_copy, rollouts, stores, support

pytestmark = pytest.mark.long

PROD = "inventories/prod"
KEY = support.REPO / ".lab/ssh/id_ed25519"
USER = "operator"
TRUSTED = demo.DEMO.access_folder / ".known_hosts"


def type_on(laptop, command, **environment):
    return laptop.succeed("sh", "-c", command, timeout=rollouts.ALL_TIERS, **environment)


@pytest.fixture(scope="module")
def laptop(platform, tmp_path_factory):
    """A clone whose inventories/prod is the deployed one. The login is the laptop's, and not in the inventory."""
    login = {"ANSIBLE_REMOTE_USER": USER, "ANSIBLE_PRIVATE_KEY_FILE": str(KEY)}
    login["ANSIBLE_SSH_COMMON_ARGS"] = f"-o UserKnownHostsFile={TRUSTED} -o IdentitiesOnly=yes"
    home = tmp_path_factory.mktemp("owner")
    machine = Machine(home, home / "project/.ansible/collections", {**login, **demo.DEMO.environment()})
    demo.shorten_waits()
    machine.source().rename(home / "project")
    shutil.copytree(demo.DEMO.inventory, machine.project / PROD, dirs_exist_ok=True)
    overlay = yaml.safe_load((machine.project / PROD / prod_copy.OVERLAY).read_text())
    settings = {name: value for name, value in overlay.items() if not name.startswith("ansible_")}
    write_files(machine.project / PROD, {prod_copy.OVERLAY: settings})
    return machine


@pytest.fixture(scope="module")
def awx(laptop):
    """The laptop deploys, and then prepares the project for AWX."""
    laptop.commit(laptop.project)
    type_on(laptop, demo.DEPLOY)
    type_on(laptop, pages.command("docs/awx.md", "secrets_singly=true"))
    shutil.copy(TRUSTED, laptop.project / PROD)
    laptop.commit(laptop.project)
    return Awx(laptop, "prod", support.VAULT_PASSWORD, USER, Container(lab_images.execution_environment(), KEY))


def launch(awx, template, succeeds=True, **answers):
    code, shown = awx.launch(template, **answers)
    (support.OUTPUT / f"awx-{awx.jobs}-{template}.log").write_text(shown)
    assert (code == 0) == succeeds, shown[-4000:]
    return support.Run(code, shown, 0)


def commit_origin(laptop, name):
    write_files(laptop.project / PROD, {"group_vars/all/origins.yml": {"api_cors_origins": [origin(name)]}})
    laptop.commit(laptop.project)


def origin(name):
    return f"https://{name}.example.org"


def is_allowed(name):
    headers = support.fetch("/api/v1/tables", {"Origin": origin(name)})[1]
    return origin(name) in headers.values()


def test_the_first_page_shows_a_secret_of_the_converted_vault(laptop, awx):
    assert support.secrets()["api_admin_password"] in type_on(laptop, demo.SHOW_PASSWORD)


def test_site_changes_nothing_although_the_hosts_are_in_another_order(awx):
    assert '"prometheus": {"hosts": ["node1", "node3"]}' in awx.inventory
    assert '"minio": {"hosts": ["node3", "node2", "node1"]}' in awx.inventory
    before = support.started_at()
    run = launch(awx, "site")
    assert (sorted(run.recap()), run.changed()) == (support.hosts(), {})
    assert support.started_at() == before


def test_site_releases_a_setting_of_the_api_and_no_request_fails(laptop, awx):
    before = rollouts.running()
    commit_origin(laptop, "job")
    awx.sync()
    with load.Load(load.token(), pause=1) as clients:
        launch(awx, "site")
    print(f"{len(clients.failures)} of {clients.requests} requests failed")
    assert (clients.failures, clients.lost()) == ([], [])
    assert is_allowed("job") and {tier for tier, _host in rollouts.restarted_since(before)} == {"api"}
    report = awx.artifacts["platform_report"]
    measured = report["files"][f"{report['rollout']['run']}/report.json"]
    assert report["rollout"]["outcome"] == "succeeded" and measured["ok"]
    assert sum(kind["requests"] for kind in measured["kinds"]) > 0 == sum(kind["failed"] for kind in measured["kinds"])


def test_the_daily_jobs_succeed_with_the_defaults_of_their_surveys(awx):
    launch(awx, "rollback")
    assert not is_allowed("job") and awx.artifacts["platform_report"]["rollout"]["outcome"] == "rolled_back"
    launch(awx, "run_pipeline")
    assert awx.artifacts["platform_report"]["pipeline"]["status"] == "succeeded"
    launch(awx, "backup")
    launch(awx, "restore_drill")
    assert "mongodb" in awx.artifacts["platform_report"]["files"]["restore-drill/latest.md"].lower()
    drill = json.loads(support.ssh(stores.keeper(), "ls /srv/platform/backup/reports/*.json | tail -n 1 | xargs cat"))
    assert (set(drill["systems"]), drill["wrong"]) == (stores.backed_up(), [])
    assert drill["systems"]["minio"]["tables"] > 0 and "graph" in drill["systems"]["mongodb"]["phases"]
    launch(awx, "status")
    assert awx.artifacts["platform_status"]["ok"]


def test_the_laptop_deploys_after_a_job_and_an_old_job_does_not_replace_that(laptop, awx):
    commit_origin(laptop, "laptop")
    type_on(laptop, demo.DEPLOY)
    refused = launch(awx, "site", succeeds=False)
    assert re.search(r"newer\s+than\s+this\s+job's\s+commit", refused.text) and is_allowed("laptop")


def test_no_secret_is_in_the_output_the_events_or_the_artifacts(awx):
    assert awx.kept and all('"playbook_on_stats"' in text for text in awx.kept.values())
    assert leaks.search(awx.kept) == {}
    credentials = [support.VAULT_PASSWORD.read_text().strip(), *KEY.read_text().splitlines()[2:-2]]
    assert [job for job, text in awx.kept.items() if any(secret in text for secret in credentials)] == []
