# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore by application, migrations that fail or destroy data, and changes of settings that would hide data."""

import re

import pytest

from harness import pages, visitors
from harness.refusals import undisturbed, wrong_secret

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("backed_up")]

DESTROYS = """
if __name__ == "__main__":
    sql("ALTER TABLE notes DROP COLUMN IF EXISTS {column}")
    redis.Redis.from_url(os.environ["REDIS_URL"]).rename("notes", "migrated")
    for file in pathlib.Path("/files").iterdir():
        file.unlink()
"""
ROLLBACK = pages.command("docs/guides/roll-back-with-data.md", "--with-data").replace("shop", "web")


def prepare(notes):
    """It only asks for the shared deployment. Until that has applied the short waits, each release runs site.yml."""


def state(notes):
    found = {store: sorted(names) for store, names in notes.stored().items()}
    found["table"] = notes.sql(b"COPY (SELECT to_json(notes) FROM notes ORDER BY name) TO STDOUT;")
    return {**found, "versions": [notes.version(), notes.version("worker")]}


def add_notes(notes):
    assert [notes.write(number)[0] for number in range(5)] == [200] * 5


def test_a_restore_takes_all_stores_of_an_application_to_one_moment_and_its_undo_is_exact(notes):
    with notes.unnoticed("the scheduled backup of one moment"):
        notes.site.on_host("systemctl start platform-backup-together.service")
        moment = notes.moment()
    listed = notes.said("backups", "--app", "web")
    assert "web, worker: postgresql, redis, volumes together" in listed and "not exact" not in listed.splitlines()[1]
    assert "redis stays as it is" in notes.refused("restore", "postgresql", "--to", moment)

    add_notes(notes)
    new = state(notes)
    with visitors.traffic(notes.count, 1) as visits:
        restore = pages.command("docs/runbooks/restore.md", "restore --app", application="web", time=moment)
        shown = notes.type(f"{restore} --yes")
    visits.assert_none_failed("the other application")
    assert "This returns the data of web, worker to" in shown and "The restored data are backed up." in shown
    stores = [set(names) for names in notes.stored().values()]
    assert len(set.union(*stores) - set.intersection(*stores)) <= 1 and set.union(*stores) < set(new["files"])

    (undo,) = re.findall(r"To undo it: (.*?), or", shown)
    notes.type(f"{undo} --yes")
    assert state(notes) == new


def test_a_rollback_brings_back_the_data_and_its_printed_command_the_newer_writes(notes):
    add_notes(notes)
    old, other = state(notes), notes.site.container_of("other")
    column = notes.site.python("worker", "import notes; print(notes.COLUMN)")
    version = notes.commit(more=DESTROYS.format(column=column))
    shown = notes.said("deploy", "worker")
    assert "web changes too, because it runs the migration" in shown
    assert re.search(r"web: recovery point \S+ of postgresql \(web\), redis .*web/files", shown)
    notes.acknowledged.clear()

    # Volumes are the last store that it replaces.
    with undisturbed(notes, "a refused rollback"), wrong_secret(notes, "platform-volumes", "password_digest"):
        code, shown = notes.run(f"{ROLLBACK} --yes")
    assert code != 0 and "Nothing was stopped or changed. REFUSED" in shown, shown

    add_notes(notes)
    new = state(notes)
    assert f'"{column}":1' in old["table"] and column not in new["table"]
    assert new["versions"] == [version, version] and not set(old["files"]) & set(new["files"])

    with visitors.traffic(notes.count, 1) as visits:
        shown = notes.type(f"{ROLLBACK} --yes")
    assert notes.read(0)[0] == 200 and state(notes) == old
    visits.assert_none_failed("the other application")
    assert int(notes.count(0)[1].split()[1]) > len(visits.answers) and notes.site.container_of("other") == other

    notes.type(re.search(r"corrente -e prod rollback .*", shown)[0] + " --yes")
    assert state(notes) == new
    notes.acknowledged = set(new["files"])


def test_a_changed_name_is_refused_and_a_rename_keeps_all_data(notes):
    def rename(apps):
        apps["shop"] = apps.pop("web")
        # It no longer shares a database with the worker.
        apps["shop"]["uses"] = {"postgresql": {}, "redis": {"channels": "shared"}}
        apps["worker"]["volumes"]["files"]["from"] = "shop"

    notes.commit()
    notes.machine.commit(notes.directory)
    before = notes.containers()
    notes.edit(rename)
    assert "APP_DATA_LEFT" in notes.refused("deploy") and notes.containers() == before
    notes.machine.succeed("git", "restore", "inventories")
    with notes.unnoticed("a rename"):
        notes.corrente("rename", "web", "shop")
    assert notes.site.container_of("shop") and not notes.site.container_of("web")
    assert notes.ownerless() == []


def test_a_lost_service_does_not_start_empty(notes):
    containers = "$(docker ps --all --quiet --filter label=novacorrente.tier=redis)"
    notes.site.on_host(f"docker rm --force {containers}; rm -r /srv/platform/redis")
    assert "redis would start empty" in notes.refused("deploy")
