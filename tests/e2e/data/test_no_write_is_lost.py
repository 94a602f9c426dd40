# SPDX-License-Identifier: GPL-3.0-or-later
"""Later changes of a platform from `init`, under writes: migrations, a rename, a removal, and the loss of the host.

Each test goes on from the one before.
"""

import contextlib
import shutil

import pytest

from harness import lab_hosts, noting_site, support, user_project, visitors

pytestmark = pytest.mark.long
HOST = f"{support.LAB}-{next(iter(noting_site.HOSTS))}"
REPOSITORIES = "/srv/platform/backup/repositories"


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """It has a host of its own."""


@pytest.fixture(scope="module")
def notes():
    with user_project.project("notes", 1, "", noting_site.HOSTS, resumable=True) as project:
        made = noting_site.Notes(project)
        if not project.inventory().exists():
            made.init()
        made.commit()
        made.corrente("deploy")
        yield made


@contextlib.contextmanager
def undone(notes, name="apps.yml"):
    file = notes.project.inventory() / "group_vars/all" / name
    before = file.read_text()
    try:
        yield
    finally:
        file.write_text(before)


def test_a_failing_migration_leaves_the_site_and_its_worker_on_the_old_release(notes):
    before = notes.version()
    notes.commit(fails=True)
    with notes.unnoticed("a failing migration"):
        assert "division by zero" in notes.refused("deploy")
    assert (notes.version(), notes.version("worker")) == (before, before)


def test_another_application_is_deployed_without_repeating_that_migration(notes):
    other = {"build": "other", "hosts": "app", "entrypoint": ["sleep", "infinity"], "stop_seconds": 1}
    other["uses"] = ["postgresql", "redis"]
    (notes.directory / "other").mkdir(exist_ok=True)
    (notes.directory / "other/Dockerfile").write_text(f"FROM {notes.base}\n")
    notes.edit(lambda apps: apps.update(other=other))
    before = notes.version()
    notes.corrente("deploy", "other")
    assert notes.site.container_of("other") and (notes.version(), notes.version("worker")) == (before, before)


def test_a_good_migration_comes_before_the_worker(notes):
    version = notes.commit()
    with notes.unnoticed("a migration"):
        shown = notes.corrente("deploy", "worker").stdout.decode()
    assert "web changes too, because it runs the migration" in shown
    assert (notes.version(), notes.version("worker")) == (version, version)


def test_settings_that_hide_data_are_refused_before_any_change(notes):
    def rename(apps):
        apps["shop"] = apps.pop("web")
        apps["worker"]["volumes"]["files"]["from"] = "shop"

    before = notes.containers()
    with undone(notes), undone(notes, "images.lock.yml"):
        notes.edit(rename)
        shown = notes.refused("deploy")
    assert "APP_DATA_LEFT" in shown and "data_name: web" in shown and "--leave-data shop" in shown, shown
    with undone(notes):
        notes.edit(lambda apps: apps["other"].update(uses={"postgresql": {}, "redis": {"database": "shared"}}))
        assert "uses.redis: {instance: queue, database: other}" in notes.refused("plan")
    assert notes.containers() == before


def test_a_rename_under_load_keeps_all_rows_keys_and_files(notes):
    with notes.unnoticed("a rename"):
        shown = notes.corrente("rename", "web", "shop").stdout.decode()
    assert "## Succeeded" in shown and "| shop |" in shown, shown
    assert notes.site.container_of("shop") and not notes.site.container_of("web")
    assert "No application has" not in notes.corrente("status").stdout.decode()


def test_the_data_of_a_removed_application_are_listed_and_redis_runs_on(notes):
    redis = "docker ps --quiet --filter label=novacorrente.tier=redis"
    before = notes.site.on_host(redis)
    notes.edit(lambda apps: apps.pop("other"))
    with notes.unnoticed("a removal"):
        notes.corrente("deploy")
    assert notes.site.on_host(redis) == before and not notes.site.container_of("other")
    assert "No application has the database other of PostgreSQL" in notes.corrente("status").stdout.decode()
    assert "Nothing to change" in notes.corrente("plan").stdout.decode()


def test_visitors_get_the_maintenance_page_during_a_restore(notes):
    notes.corrente("backups", "--now")
    with visitors.traffic(notes.read, 1) as reads:
        shown = notes.corrente("restore", "postgresql", "volumes", "--to", "newest", "--yes").stdout.decode()
    assert reads.failures and all("Down for Maintenance" in each for each in reads.failures), reads.failures
    assert "Restored postgresql to" in shown and "To undo it: corrente restore volumes --to" in shown, shown
    with notes.unnoticed("after a restore"):
        notes.corrente("status")


def test_a_disaster_recovery_at_the_old_address_loses_no_write_that_it_acknowledged(notes, tmp_path):
    with notes.unnoticed("before the loss"):
        pass
    notes.corrente("backups", "--now")
    before = len(notes.acknowledged)
    lab_hosts.docker("cp", f"{HOST}:{REPOSITORIES}", str(tmp_path))
    lab_hosts.remove(noting_site.HOSTS)
    lab_hosts.add(noting_site.HOSTS, notes.machine.home / "lab")
    shutil.copy(notes.machine.home / "lab/.known_hosts", notes.project.inventory() / ".known_hosts")
    notes.site.on_host("mkdir -p /srv/platform/backup")
    lab_hosts.docker("cp", str(tmp_path / "repositories"), f"{HOST}:{REPOSITORIES}")
    with visitors.traffic(notes.write, 1) as writes:
        notes.corrente("playbook", "disaster_recovery", "-e", f"restore_confirm={notes.platform_name()}")
    assert any("Down for Maintenance" in each for each in writes.failures) and len(notes.acknowledged) > before
    notes.assert_none_lost("a disaster recovery")


def test_the_probe_measures_a_change_of_the_domain(notes):
    domain = f"new.{user_project.DOMAIN}"
    notes.project.edit("group_vars/all/main.yml", lambda main: main.update(platform_domain=domain))
    shown = notes.corrente("deploy").stdout.decode()
    assert "## Succeeded" in shown and "failed before the first change" not in shown, shown
