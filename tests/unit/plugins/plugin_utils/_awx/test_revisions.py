# SPDX-License-Identifier: GPL-3.0-or-later
"""Laptops with real repositories, and jobs that have only the hash of their commit."""

import shutil
import subprocess

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._awx import revisions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.inventory.inputs import Inputs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import checkout


class Run:
    """The real admission of a run, with given variables."""

    admission, inventory_directory, catalog, raw = Inputs.admission, Inputs.inventory_directory, {}, {}

    def __init__(self, variables, overwrites):
        self.variables, self.flag = variables, {"deploy_overwrite": overwrites}.get


class World:
    def __init__(self, folder, monkeypatch):
        self.laptop, self.project, self.monkeypatch, self.deployed = folder / "laptop", folder / "job", monkeypatch, {}
        (self.laptop / "inventories/prod").mkdir(parents=True)
        (self.project / "inventories/prod").mkdir(parents=True)
        self.git("init")

    def git(self, *words):
        command = ["git", "-C", self.laptop, "-c", "user.name=Ana", "-c", "user.email=ana@example.org", *words]
        return subprocess.run(command, check=True, capture_output=True, text=True).stdout.strip()

    def commit(self, text):
        (self.laptop / "inventories/prod/hosts.yml").write_text(text)
        self.git("add", "--all")
        self.git("commit", f"--message={text}")
        return self.git("rev-parse", "HEAD")

    def deploy(self, project, overwrites=False):
        """Returns the refusal."""
        variables = {"inventory_dir": str(project / "inventories/prod"), "awx_user_name": "Ana"}
        if project == self.project:
            variables["platform_inventory_source"] = f"{variables['inventory_dir']}/hosts.yml"
        answer = revisions.admission(Run(variables, overwrites))(self.deployed)
        self.deployed = answer.get("checkout", self.deployed)
        return answer.get("refusal", "")

    def job(self, revision, overwrites=False):
        with self.monkeypatch.context() as patch:
            patch.setenv("AWX_PRIVATE_DATA_DIR", "/runner")
            patch.setenv("PROJECT_REVISION", revision)
            return self.deploy(self.project, overwrites)


@pytest.fixture
def world(tmp_path, monkeypatch):
    monkeypatch.delenv("CI", raising=False)
    return World(tmp_path, monkeypatch)


def test_a_job_that_is_behind_the_laptop_is_refused_unless_it_is_told_to_overwrite(world):
    never_deployed, newest = world.commit("1"), world.commit("2")
    assert not world.deploy(world.laptop)
    assert f"Ana deployed the commit {newest[:12]}" in world.job(never_deployed)
    assert not world.job(newest)
    assert world.job(never_deployed)
    assert not world.job(never_deployed, overwrites=True)
    assert not world.job(never_deployed)
    assert not world.job(newest)


def test_a_job_that_is_behind_another_job_is_refused(world):
    commits = [world.commit(text) for text in "123"]
    assert [world.job(commit) for commit in commits] == ["", "", ""]
    assert [bool(world.job(commit)) for commit in commits] == [True, True, False]


def test_a_laptop_needs_the_commit_of_the_last_job(world, tmp_path):
    world.commit("1")
    stale = shutil.copytree(world.laptop, tmp_path / "stale")
    assert not world.job(world.commit("2"))
    assert "Run `git pull`" in world.deploy(stale)
    assert not world.deploy(world.laptop)


def test_uncommitted_changes_stay_until_a_job_has_a_later_commit(world):
    first = world.commit("1")
    (world.laptop / "inventories/prod/hosts.yml").write_text("2")
    assert not world.deploy(world.laptop)
    assert "uncommitted changes of inventories/prod/hosts.yml" in world.job(first)
    assert not world.job(world.commit("edited again"))


def test_a_later_commit_may_remove_an_application_but_not_an_update(world):
    world.commit("1")
    assert not world.deploy(world.laptop)
    world.deployed["applications"] = ["old"]
    assert not world.job(world.commit("2"))
    world.deployed["update"] = f"web@sha256:{'a' * 64}"
    assert "An update deployed web@" in world.job(world.commit("3"))


def test_a_project_that_is_not_from_git_has_no_revision_to_compare(world):
    world.commit("1")
    assert not world.deploy(world.laptop)
    assert not world.job("")


@pytest.mark.parametrize(
    ("file", "is_refused"),
    [("group_vars/all/vault.yml", True), ("host_vars/a.yml", True), (checkout.LOCK_FILE, False), ("README.md", False)],
)
def test_a_schedule_does_not_apply_a_commit_that_was_not_deployed(world, monkeypatch, file, is_refused):
    for project in (world.laptop, world.project):
        write_files(project / "inventories/prod", {"group_vars/all/vault.yml": "password: old"})
    world.commit("1")
    assert not world.deploy(world.laptop)
    write_files(world.project / "inventories/prod", {file: "password: new"})
    own = checkout.admit(str(world.project / "inventories/prod"), [], "Ana", False, world.deployed)["checkout"]
    assert bool(checkout.undeployed(world.deployed, own)) == is_refused
    monkeypatch.setattr(Run, "raw", {"__update": {"image": f"web@sha256:{'a' * 64}"}})
    assert ("has changed since the last deployment" in world.job(world.commit("2"))) == is_refused
