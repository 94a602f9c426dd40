# SPDX-License-Identifier: GPL-3.0-or-later
"""A migration destroys a column, files and keys. The tests go on from each other."""

import json
import re
import subprocess

import pytest
from plays import write_files

from harness import noting_site, support, user_project, visitors

pytestmark = pytest.mark.long

HOSTS = {"point1": 249}
DESTROYS = """
if __name__ == "__main__":
    sql("ALTER TABLE notes DROP COLUMN IF EXISTS body")
    redis.Redis.from_url(os.environ["REDIS_URL"]).rename("notes", "migrated")
    for file in pathlib.Path("/files").iterdir():
        file.unlink()
"""
ROLLBACK = ("rollback", "web", "--with-data")


class Notes(noting_site.Notes):
    def release(self, column, more=""):
        version = self.commit()
        tasks = noting_site.TASKS.format(column=column, migration=f"ALTER TABLE notes ADD IF NOT EXISTS {column} int")
        write_files(self.directory, {"notes.py": tasks + more})
        self.machine.commit(self.directory)
        return version

    def state(self):
        stored = json.loads(self.site.python("worker", noting_site.STORED))
        found = {store: sorted(names) for store, names in stored.items()}
        found["table"] = self.sql(b"COPY (SELECT to_json(notes) FROM notes ORDER BY name) TO STDOUT;")
        return {**found, "versions": [self.version(), self.version("worker")]}

    def add_notes(self):
        assert [self.write(number)[0] for number in range(5)] == [200] * 5

    def shown(self, *words):
        done = self.corrente(*words)
        return (done.stdout + done.stderr).decode()


@pytest.fixture(scope="module")
def notes():
    with user_project.project("point", 1, "", HOSTS, resumable=True) as project:
        made = Notes(project, HOSTS)
        if not project.inventory().exists():
            made.init()
        made.edit(lambda apps: apps.setdefault("other", made.counter()))
        made.release("body")
        made.corrente("deploy")
        made.corrente("backups", "--now")
        made.add_notes()
        made.old = made.state()
        version = made.release("title", DESTROYS)
        assert re.search(r"web: recovery point \S+ of postgresql \(web\), redis .*web/files", made.shown("deploy"))
        made.add_notes()
        made.new = made.state()
        assert made.new["versions"] == [version] * 2 and not set(made.old["files"]) & set(made.new["files"])
        assert '"body":1' in made.old["table"] and "body" not in made.new["table"]
        yield made


def test_it_says_what_it_would_set_aside_and_asks(notes):
    running = notes.site.container_of("web")
    shown = notes.refused(*ROLLBACK)
    assert re.search(r"from 20\S+Z until now are set aside", shown) and "Add --yes" in shown
    assert "web, worker" in shown and "other" not in shown and notes.site.container_of("web") == running


def test_one_command_brings_back_the_release_and_its_data_and_another_application_keeps_its_own(notes):
    other = notes.site.container_of("other")
    with visitors.traffic(notes.count, 1) as visits:
        shown = notes.shown(*ROLLBACK, "--yes")
    notes.undo = re.search(r"corrente -e prod (rollback .*)", shown)[1].split()
    notes.beside = re.search(r"corrente -e prod (playbook .*)", shown)[1].split()
    assert notes.read(0)[0] == 200 and notes.state() == notes.old
    visits.assert_none_failed("the other application")
    rows = notes.corrente("db", "shell", "other", "postgresql", given=b"COPY (SELECT count(*) FROM visits) TO STDOUT;")
    assert min(int(rows.stdout), int(notes.count(0)[1].split()[1])) >= len(visits.answers)
    assert notes.site.container_of("other") == other
    assert "already" in notes.shown(*ROLLBACK, "--yes")


def test_the_printed_command_brings_back_the_newer_writes_even_if_it_is_killed(notes):
    def last_point():
        return json.loads(notes.site.on_host("cat /srv/platform/backup/recovery-points.json"))["points"][0]["name"]

    with notes.started(*notes.undo, "--yes", stdout=subprocess.DEVNULL) as process:
        support.wait_for("the exchange", lambda: process.poll() or last_point() != notes.undo[-1], 600, 1)
        assert process.poll() is None
        support.kill(process)
    first_attempt = last_point()
    assert notes.read(0)[0] == 503
    assert f"--point {first_attempt}" in notes.shown(*notes.undo, "--yes")
    assert notes.state() == notes.new
    notes.add_notes()


def test_the_other_printed_command_shows_the_newer_files_beside_the_platform(notes):
    folder = re.search(r"the directory\s+(/\S+),", notes.shown(*notes.beside))[1]
    assert sorted(notes.site.on_host(f"ls {folder}/web/files/*").split()) == notes.new["files"]


def test_playbooks_undo_a_migration_that_has_failed_half_way_twice(notes):
    before = notes.state()
    notes.edit(lambda apps: apps["web"].update(before_deploy=["sh", "-c", "rm -f /files/*; exit 1"]))
    assert "web: recovery point" in notes.refused("playbook", "tier", "-e", "tier=web")
    assert "web: recovery point" in notes.refused("deploy")
    notes.edit(lambda apps: apps["web"].update(before_deploy="python notes.py"))
    assert before["files"] and not notes.state()["files"]
    notes.corrente("playbook", "rollback_with_data", "-e", f"rollback_app=web restore_confirm={notes.platform_name()}")
    assert notes.state() == before
