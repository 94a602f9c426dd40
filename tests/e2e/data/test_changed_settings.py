# SPDX-License-Identifier: GPL-3.0-or-later
"""No change of settings hides data or takes an account from a release that still serves."""

import contextlib

import pytest

from harness import user_project, visitors

pytestmark = pytest.mark.long


@contextlib.contextmanager
def undone(notes, name="apps.yml"):
    file = notes.project.inventory() / "group_vars/all" / name
    before = file.read_text()
    try:
        yield
    finally:
        file.write_text(before)


def rename(apps):
    apps["shop"] = apps.pop("web")
    apps["worker"]["volumes"]["files"]["from"] = "shop"


def test_editing_only_the_name_is_refused_before_any_change(notes):
    before = notes.containers()
    with undone(notes), undone(notes, "images.lock.yml"):
        notes.edit(rename)
        shown = notes.refused("deploy")
    assert "APP_DATA_LEFT" in shown and "data_name: web" in shown and "--leave-data shop" in shown, shown
    assert notes.containers() == before


def test_a_setting_of_redis_that_hides_keys_is_refused(notes):
    with undone(notes, "main.yml"):
        notes.project.edit("group_vars/all/main.yml", lambda main: main.update(redis_separate_databases=False))
        assert "uses.redis: {instance: queue, database: other}" in notes.refused("plan")


def test_a_release_that_leaves_its_data_replaces_one_that_keeps_its_rights(notes):
    uses = {"postgresql": {"database": "second"}, "redis": {"database": "second"}}
    notes.edit(lambda apps: apps["other"].update(uses=uses))
    # Redis restarts for the new rights, while both applications write to it.
    with notes.restarting_redis("other data"), visitors.traffic(notes.count, 2) as counts:
        notes.corrente("deploy", "--leave-data", "other")
    counts.assert_none_failed("other data")
    assert {answer.split()[0] for answer in counts.answers.values()} == {"other", "second"}
    assert "No application has the database other of PostgreSQL" in notes.corrente("status").stdout.decode()


def test_a_rename_under_load_keeps_all_rows_keys_and_files(notes):
    with notes.unnoticed("a rename"):
        shown = notes.corrente("rename", "web", "shop").stdout.decode()
    assert "## Succeeded" in shown and "| shop |" in shown, shown
    assert notes.site.container_of("shop") and not notes.site.container_of("web")
    assert "web" not in "".join(notes.ownerless())


def test_a_removed_application_answers_until_its_route_is_gone(notes):
    redis = "docker ps --quiet --filter label=novacorrente.tier=redis"
    before = notes.site.on_host(redis)
    notes.edit(lambda apps: apps.pop("other"))
    with notes.unnoticed("a removal"):
        with visitors.traffic(notes.count, 2) as counts:
            shown = notes.corrente("deploy").stdout.decode()
        # The site then has the path, and does not know it.
        assert counts.answers and all(": 404 " in each for each in counts.failures), counts.failures[:10]
    assert "| other |" in shown, shown
    assert notes.site.on_host(redis) == before and not notes.site.container_of("other")
    assert "the database second of PostgreSQL" in "".join(notes.ownerless())
    assert "Nothing to change" in notes.corrente("plan").stdout.decode()


def test_forgotten_data_leave_the_status(notes):
    with notes.restarting_redis("forgetting data"):
        notes.corrente("deploy", "--forget-data", "other")
    assert not notes.ownerless()


def test_the_probe_measures_a_change_of_the_domain(notes):
    domain = f"new.{user_project.DOMAIN}"
    notes.project.edit("group_vars/all/main.yml", lambda main: main.update(platform_domain=domain))
    shown = notes.corrente("deploy").stdout.decode()
    assert "## Succeeded" in shown and "failed before the first change" not in shown, shown
