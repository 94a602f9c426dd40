# SPDX-License-Identifier: GPL-3.0-or-later
"""The main promise, on every commit: from the first deployment to a restore, no request fails and no write is lost.

One host, the installed `corrente`, and the defaults of `init`. Each test goes on from the one before.
With E2E_CONTAINERD_STORE=1 a host of its own builds the images, in containerd's image store.
"""

import contextlib
import json
import re

import pytest
from plays import write_files

from harness import containerd_store, notes_site, one_host, runner_host, support, user_project, visitors
from harness.installed import WITHOUT_PLAYBOOKS
from harness.notes_program import BREAK_THE_WRITES, LOSE_THE_PAGES

pytestmark = pytest.mark.long


@contextlib.contextmanager
def on_the_runner():
    with runner_host.project("journey") as project:
        made = notes_site.Notes(project, [], runner_host.RunnerSite)
        made.init()
        one_host.deploy_first(made)
        yield made


def platform():
    """By default its first deployment is the one that the other tests on one host share."""
    if containerd_store.IS_WANTED:
        return containerd_store.deployed()
    if runner_host.address():
        return on_the_runner()
    if not support.KEEP:
        one_host.remove()
    return one_host.running()


@pytest.fixture(scope="module")
def journey():
    with platform() as site:
        site.queues_writes = True
        yield site


def test_the_first_deployment_serves(journey):
    with journey.unnoticed("the first deployment"):
        journey.corrente("status")


def test_the_first_deployment_has_printed_at_most_25_lines(journey):
    shown = one_host.first_output(journey).read_text()
    assert "Deployed." in shown and "PLAY RECAP" not in shown and len(shown.splitlines()) <= 25, shown


def test_the_first_deployment_has_asked_its_routes(journey):
    asked = json.loads((journey.project.inventory() / ".platform/asked-routes.json").read_text())
    assert {app for app, _url in asked} == {"web", "other"}
    assert "Warning: https://" not in one_host.first_output(journey).read_text()


def test_a_release_of_the_site_and_its_worker(journey):
    version = journey.commit()
    with journey.unnoticed("a release"):
        shown = journey.said("deploy", **WITHOUT_PLAYBOOKS)
    # A recovery point reports every 15 s, so the number of those lines depends on the machine.
    assert len([line for line in shown.splitlines() if " s so far" not in line]) <= 12, shown
    assert "Failed requests: 0 of" in shown, shown
    assert re.search(r"Visitors: [1-9]\d+ requests, 0 with 5xx, 0 with 4xx", shown), shown
    assert (journey.version(), journey.version("worker")) == (version, version)


def test_the_plan_needs_no_playbook(journey):
    done = journey.corrente("plan", "--json", **WITHOUT_PLAYBOOKS)
    assert json.loads(done.stdout)["plan"]["changes"] == 0, done.stderr


def test_the_maintenance_page_is_a_switch_and_outlasts_a_commit_that_changes_no_image(journey):
    containers = journey.containers()
    journey.corrente("maintenance", "other", "on", **WITHOUT_PLAYBOOKS)
    assert (journey.count(0)[0], journey.read(0)[0]) == (503, 200)
    write_files(journey.directory, {"README.md": "Notes"})
    journey.machine.commit(journey.directory)
    shown = journey.said("deploy", **WITHOUT_PLAYBOOKS)
    assert "Nothing to change" in shown and journey.count(0)[0] == 503, shown
    journey.corrente("maintenance", "other", "off", **WITHOUT_PLAYBOOKS)
    assert journey.count(0)[0] == 200 and journey.containers() == containers


def test_a_further_application_with_a_host_name_needs_no_role(journey):
    host = f"wiki.{user_project.DOMAIN}"
    wiki = {"build": "other", "hosts": "app", "port": 8000, "stop_seconds": 1, "command": "python -m http.server"}
    journey.edit(lambda apps: apps.update(wiki={**wiki, "routes": [{"host": host}]}))
    journey.machine.commit(journey.directory)
    with journey.unnoticed("a further application"):
        journey.corrente("deploy", **WITHOUT_PLAYBOOKS)
    assert journey.site.visit("/", host)[0] == 200


def test_a_release_that_fails_only_writes_is_rolled_back_by_the_canary(journey):
    """The edge repeats no POST, so the writes that show the fault do fail."""
    before = journey.version()
    journey.commit(BREAK_THE_WRITES)
    with journey.visited() as (reads, writes):
        shown = journey.refused("deploy", "web")
    reads.assert_none_failed("a failed canary, reads")
    print(f"a failed canary, writes: {len(writes.failures)} of {len(writes.failures) + len(writes.answers)} failed")
    assert "APP_CANARY_ERRORS" in shown and writes.failures, shown
    assert [failure for failure in writes.failures if ": 500 " not in failure] == []
    with journey.unnoticed("after a failed canary"):
        assert journey.version() == before


def test_a_release_that_answers_404_reaches_no_visitor(journey):
    before = journey.version()
    journey.commit(LOSE_THE_PAGES)
    with journey.unnoticed("a release that has lost its pages"):
        shown = journey.refused("deploy", "web")
    assert "Failed and rolled back" in shown and "GET /: status 404" in shown and "changed_pages: [" in shown, shown
    assert journey.version() == before


def test_the_next_run_finishes_what_a_killed_controller_began(journey):
    version = journey.commit()
    with journey.unnoticed("a killed controller"):
        journey.kill_at("drain", "deploy", "web")
        journey.corrente("deploy", "web")
    assert journey.version() == version
    assert journey.site.on_host("ls /srv/platform/journal/open") == ""
    finished, killed = journey.releases("web")[:2]
    assert (killed["outcome"], killed["name"]) == ("interrupted", "web")
    assert (killed["image"], killed["commit"]) == (finished["image"], finished["commit"])


def test_a_rollback(journey):
    before = journey.version()
    with journey.unnoticed("a rollback"):
        journey.corrente("rollback", "web")
    assert journey.version() == journey.version("worker") != before


def test_a_backup_brings_back_every_write_that_was_deleted(journey):
    with journey.unnoticed("a backup"):
        journey.corrente("backups", "--now")
    moment = journey.moment()
    journey.sql(b"DELETE FROM notes;")
    assert journey.stored()["rows"] == []
    journey.corrente("backups", "postgresql", "--now")
    with visitors.traffic(journey.read, 1) as reads:
        journey.corrente("restore", "postgresql", "--to", moment, "--yes")
    assert reads.failures and all("Down for Maintenance" in each for each in reads.failures), reads.failures
    with journey.unnoticed("after a restore"):
        journey.corrente("status")
