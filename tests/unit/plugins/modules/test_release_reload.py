# SPDX-License-Identifier: GPL-3.0-or-later
"""Releases that differ only in reloadable files, on the stand-in engine of test_release_slots.py. tests/e2e/edge has the real one."""

from __future__ import annotations

import dataclasses
import itertools
import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError, TreeFile, encode_payload
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import Converged
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

from .test_release_slots import Host, Killed

GIVEN = {"slots": None, "reloadable": ["server"], "reload": [{"service": "api", "command": ["reload"]}], "validate": [{"service": "api", "command": ["check"]}]}


class ReloadingHost(Host):
    """``read`` is the configuration that the server works with."""

    def compose(self, words, environment):
        folder = os.path.join(words[5], environment.get("PLATFORM_LOADED", "../../loaded"))

        def configuration():
            with open(f"{folder}/config/server/routes.conf") as stream:
                return stream.read()

        if words[8] in ("run", "exec") and "check" in words:
            return int(configuration() == "invalid"), "", ""
        if words[8] == "exec":
            if configuration() == "failing":
                return 1, "", "not loaded"
            self.read = configuration()
            return 0, "", ""
        if words[8] == "up" and self.containers.get("api", {}).get("release") != os.path.basename(words[5]):
            self.read = configuration()
        return super().compose(words, environment)

    def stage(self, content, compose="one", **params):
        files = [TreeFile("release/compose.yml", compose.encode(), "0444"), TreeFile("release/config/server/routes.conf", content.encode(), "0444")]
        return self.call("stage", payload=encode_payload(files), **{**GIVEN, **params})


@pytest.fixture
def host(tmp_path, monkeypatch):
    host = ReloadingHost(tmp_path)
    monkeypatch.setattr(os, "rename", host.before(os.rename))
    monkeypatch.setattr(os, "unlink", host.before(os.unlink))
    monkeypatch.setattr(os, "fsync", lambda _handle: None)
    monkeypatch.setattr(docker, "run", host.run_docker)
    assert host.roll("first") == "new"
    host.first = host.containers["api"]
    return host


def assert_runs(host, configuration):
    assert (host.read, host.stage(configuration)["state"]) == (configuration, "current")
    assert host.containers["api"] is host.first


def test_the_container_stays_and_so_does_the_release_that_it_mounts(host):
    for number in range(8):
        assert host.roll(f"routes {number}") == "reload"
        assert_runs(host, f"routes {number}")
    assert (host.root / "api/releases" / host.first["release"]).is_dir()
    assert len(list((host.root / "api/loaded").iterdir())) == 2


def test_any_other_file_restarts(host):
    assert host.roll("second", compose="two") == "changed"
    assert (host.read, host.containers["api"] is host.first) == ("second", False)


def test_a_release_without_reloadable_files_is_left_by_a_restart(host):
    assert [host.roll("first", reloadable=[]), host.roll("first")] == ["changed", "changed"]


@pytest.mark.parametrize(("configuration", "error"), [("invalid", "nothing was changed"), ("failing", "not loaded")])
def test_a_refused_configuration_is_not_left_in_place(host, configuration, error):
    with pytest.raises(TreeError, match=error):
        host.roll(configuration)
    assert_runs(host, "first")


def test_a_revert_and_a_rollback_reload(host):
    first = host.first["release"]
    host.roll("second")
    host.call("revert")
    assert_runs(host, "first")
    host.roll("second")
    assert host.call("activate", release=first)["state"] == "reload"
    assert_runs(host, "first")


def test_an_edit_on_the_host_is_undone(host):
    (host.root / "api/loaded/config/server/routes.conf").unlink()
    assert host.roll("first") == "reload"
    assert_runs(host, "first")


def test_an_idle_run_may_skip_a_reloaded_member_unless_its_files_were_edited(host, tmp_path):
    host.roll("second")
    host.call("record_known_good", set="1")
    converged = Converged(host, str(host.root), str(tmp_path / "state"))
    assert converged.member("api")
    (host.root / "api/loaded/config/server/routes.conf").unlink()
    assert converged.member("api") is None


def test_a_mounted_file_is_read_as_the_secret_that_was_staged(host):
    """A secret has another owner. Read as a plain file, it looks edited, and no run skips its member."""
    compose, mounted = TreeFile("compose.yml", b"two", "0444"), TreeFile("secrets/mounted/app.ini", b"x", "0444", True)
    payload = encode_payload(dataclasses.replace(item, path=f"release/{item.path}") for item in (compose, mounted))
    release = host.call("stage", payload=payload, slots=None)["release"]
    assert {*Releases(str(host.root), "api").files(release)} == {compose, mounted}


@pytest.mark.parametrize("goes_back", [False, True])
def test_a_run_that_is_killed_anywhere_is_finished_without_a_restart(host, goes_back):
    for lives in itertools.count():
        host.roll("first")
        host.lives = lives
        try:
            host.roll(f"second {lives}")
        except Killed:
            host.lives = -1
        else:
            break
        wanted = "first" if goes_back else f"second {lives}"
        assert host.roll(wanted) in ("reload", "current")
        assert_runs(host, wanted)
    assert lives > 10
