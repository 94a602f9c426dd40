# SPDX-License-Identifier: GPL-3.0-or-later
"""Which checkout may replace a deployment, with real repositories."""

import itertools
import os
import shutil
import subprocess
import time

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import checkout

APPS, LOCK = "inventories/prod/apps.yml", "inventories/prod/group_vars/all/images.lock.yml"
SECONDS = itertools.count(int(time.time()) + 86400)


def lock(app="1", redis="1"):
    return f"registry_locked:\n app-web: {{source: 'build:.', content: '{app}'}}\n redis: {{digest: '{redis}'}}\n"


class Clone:
    def __init__(self, path, host):
        self.path, self.host = path, host

    def git(self, *words):
        dates = dict.fromkeys(("GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"), f"@{next(SECONDS)} +0000")
        subprocess.run(["git", "-C", self.path, *words], check=True, capture_output=True, env=os.environ | dates)

    def named(self):
        self.git("config", "user.name", self.path.name)
        self.git("config", "user.email", f"{self.path.name}@example.org")
        return self

    def write(self, name, text):
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        (self.path / name).write_text(text)

    def commit(self, name, text, *options):
        self.write(name, text)
        self.git("add", "--all")
        self.git("commit", f"--message=Change {name}", *options)

    def clone(self, name, *options):
        self.git("clone", *options, f"file://{self.path}", f"../{name}")
        return Clone(self.path.with_name(name), self.host).named()

    def deploy(self, apps=("web",), overwrites=False):
        """Returns the refusal."""
        os.chdir(self.path)
        answer = checkout.admit("inventories/prod", apps, self.path.name, overwrites, self.host)
        self.host.update(answer.get("checkout", {}))
        return answer.get("refusal", "")


@pytest.fixture
def ana(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("CI", raising=False)
    made = Clone(tmp_path / "ana", {})
    for name, text in {APPS: "1", LOCK: lock(), "inventories/staging/apps.yml": "1"}.items():
        made.write(name, text)
    made.git("init", "--initial-branch=main")
    made.named().commit("app.py", "1")
    assert not made.deploy()
    return made


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_a_clone_that_is_behind_is_refused_until_it_pulls(ana, options):
    bea = ana.clone("bea", *options)
    ana.commit("app.py", "2")
    assert not ana.deploy()
    assert '("Change app.py" by ana, 20' in bea.deploy()
    bea.git("fetch")
    assert "ana deployed the commit" in bea.deploy()
    bea.git("pull")
    assert not bea.deploy()


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_a_later_commit_on_an_old_base_is_refused_unless_it_is_asked_for(ana, options):
    bea = ana.clone("bea", *options)
    ana.commit("app.py", "2")
    ana.deploy()
    bea.commit("other.py", "1")
    assert bea.deploy()
    assert not bea.deploy(overwrites=True)
    assert "bea deployed" in ana.deploy()


def test_rewritten_commits_count_and_an_older_one_does_not(ana):
    ana.commit("app.py", "2")
    ana.deploy()
    ana.commit("app.py", "3", "--amend")
    assert not ana.deploy()
    ana.git("reset", "--soft", "HEAD~")
    ana.git("commit", "--message=Squashed")
    assert not ana.deploy()
    ana.git("reset", "--hard", "HEAD~")
    assert ana.deploy()


@pytest.mark.parametrize(
    ("name", "text", "counts"),
    [
        (APPS, "2", True),
        ("inventories/prod/a new file é.yml", "2", True),
        ("app.py", "2", True),
        (LOCK, lock(redis="2"), True),
        (LOCK, lock(app="2"), False),
        ("notes.txt", "2", False),
        ("inventories/prod/.known_hosts", "2", False),
        ("inventories/staging/apps.yml", "2", False),
    ],
)
def test_uncommitted_changes(ana, name, text, counts):
    bea = ana.clone("bea")
    ana.write(name, text)
    assert not ana.deploy()
    assert (f"uncommitted changes of {name}" in bea.deploy()) == counts
    ana.commit(name, f"{text}\n# Edited again.")
    bea.git("pull")
    assert not bea.deploy()


@pytest.mark.parametrize("name", [APPS, "inventories/prod/a new file é.yml"])
def test_a_later_commit_in_a_shallow_clone_does_not_stand_for_uncommitted_changes(ana, monkeypatch, name):
    bea = ana.clone("bea")
    ana.write(name, "2")
    assert not ana.deploy()
    monkeypatch.setenv("CI", "true")
    bea.commit("app.py", "3")
    assert f"uncommitted changes of {name}" in bea.clone("early", "--depth=1").deploy()
    ana.commit(name, "2\n# Edited again.")
    assert not ana.clone("late", "--depth=1").deploy()


def test_the_newest_commit_with_an_old_lock_file_has_to_be_built(ana):
    ana.commit("app.py", "2")
    bea = ana.clone("bea")
    ana.write(LOCK, lock(app="2"))
    ana.deploy()
    assert "a newer build of app-web" in bea.deploy()
    bea.write(LOCK, lock(app="2"))
    assert not bea.deploy()


def test_an_own_commit_of_the_file_does_not_stand_for_theirs(ana):
    bea = ana.clone("bea")
    ana.write(APPS, "2")
    ana.deploy()
    bea.commit(APPS, "3")
    assert bea.deploy()
    ana.write(APPS, "1")
    assert not ana.deploy()


@pytest.mark.parametrize("options", [(), ("--depth=1",)])
def test_an_old_job_replaces_neither_a_person_nor_a_newer_job(ana, monkeypatch, options):
    older = ana.clone("older", *options)
    ana.commit("app.py", "2")
    ana.deploy()
    ana.commit("app.py", "3")
    monkeypatch.setenv("CI", "true")
    assert older.deploy()
    newer = ana.clone("newer", *options)
    assert not newer.deploy() and not newer.deploy()
    assert "which is newer than this job's" in older.deploy()
    older.git("fetch")
    assert "which is newer than this job's" in older.deploy()
    assert not older.deploy(overwrites=True)
    assert not newer.deploy()


def test_a_job_follows_another_with_a_commit_of_the_same_second_or_a_job_of_awx(ana, monkeypatch):
    monkeypatch.setenv("CI", "true")
    job = ana.clone("job", "--depth=1")
    assert not job.deploy()
    job.host.update(commit="0" * 40)
    assert not job.deploy()
    job.host.update(commit="0" * 40, author="AWX", committed=next(SECONDS))
    assert not job.deploy()


def test_without_git_only_the_copy_that_has_deployed_an_application_removes_it(ana):
    bea = ana.clone("bea")
    for each in (ana, bea):
        shutil.rmtree(each.path / ".git")
    assert not ana.deploy(["web", "api"])
    assert "ana deployed api at" in bea.deploy()
    assert not ana.deploy()


def test_an_author_whose_address_is_in_the_environment_may_change_a_deployed_file(ana, monkeypatch):
    monkeypatch.setenv("GIT_AUTHOR_EMAIL", "ana@work.example.org")
    ana.write(APPS, "2")
    assert not ana.deploy()
    ana.commit(APPS, "3")
    assert not ana.clone("bea").deploy()
