# SPDX-License-Identifier: GPL-3.0-or-later
"""Which file the module app_command runs, how often, and what it says of a failure."""

import pathlib

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker

KEYS = ("before_deploy", "smoke_test", "after_deploy", "before_rollback", "after_restore")


class Host:
    """The releases `one` and `two` have all commands. `plain` has none, and a role has made `role`."""

    def __init__(self, root, run_module):
        self.root, self.run_module, self.started, self.status = root, run_module, [], 0
        files = [f"{release}/{key}.yml" for release in ("one", "two") for key in KEYS]
        files += ["role/compose.yml", *(f"{release}/config/launch.sh" for release in ("one", "two", "plain"))]
        write_files(root / "web/releases", dict.fromkeys(files, ""))

    def docker(self, *words, **_options):
        if words[0] == "compose" and "run" in words:
            file = pathlib.Path(words[words.index("--file") + 1])
            self.started.append(f"{file.parent.name} {file.stem}")
        return docker.Answer(0, {"wait": f"{self.status}\n", "logs": "no such table\n"}.get(words[0], ""), "")

    def run(self, release, **more):
        more = {"key": "before_deploy", "timeout": 1800, **more}
        return self.run_module("app_command", tier="web", root=str(self.root), release=release, **more)


@pytest.fixture
def host(tmp_path, monkeypatch, run_module):
    found = Host(tmp_path, run_module)
    monkeypatch.setattr(docker, "run", found.docker)
    return found


@pytest.mark.parametrize("key", KEYS)
def test_only_a_migration_is_not_repeated_for_the_same_release(host, key):
    changed = [host.run(release, key=key)["changed"] for release in ("one", "one", "two", "one")]
    assert changed == [True, key not in ("before_deploy", "after_deploy"), True, True]
    assert (len(host.started), set(host.started)) == (sum(changed), {f"one {key}", f"two {key}"})


def test_each_migration_has_its_own_record(host):
    host.run("one")
    host.run("one", key="after_deploy")
    assert host.started == ["one before_deploy", "one after_deploy"]


@pytest.mark.parametrize(
    ("key", "effect"),
    [
        ("before_deploy", "No member of web was changed"),
        ("smoke_test", "does not work"),
        ("after_deploy", "the next run repeats"),
        ("before_rollback", "nothing was rolled back"),
        ("after_restore", "corrente run web"),
    ],
)
def test_a_failure_names_the_key_and_its_effect_and_is_not_recorded(host, key, effect):
    host.status = 3
    answer = host.run("one", key=key)
    assert answer["failed"] and answer["msg"].startswith(f"{key} ended with code 3.")
    assert effect in answer["msg"] and "no such table" in answer["msg"]
    host.status = 0
    assert host.run("one", key=key)["changed"]


@pytest.mark.parametrize("key", KEYS[1:])
def test_nothing_runs_for_a_release_without_the_command_or_in_a_dry_run(host, key):
    lacking, dry = host.run("plain", key=key), host.run("one", key=key, _ansible_check_mode=True)
    assert (lacking["rc"], lacking["changed"], dry["changed"], host.started) == (0, False, True, [])


def test_a_rollback_to_the_release_of_a_role_is_refused(host):
    answer = host.run("role", key="before_rollback")
    assert answer["failed"] and "before its role became a preset" in answer["msg"] and host.started == []
