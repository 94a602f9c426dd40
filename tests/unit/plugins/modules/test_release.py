# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How live files are taken up by services."""

from __future__ import annotations

import json
import os
import pathlib
import signal
import subprocess
import sys
import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import Owner, TreeError, devices_of
from ansible_collections.novacorrente.platform.plugins.module_utils._release import data_directories, engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.member import Release
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Container


class Module:
    """As much of AnsibleModule as a reload uses: commands of the host run for real, those of Docker are only noted."""

    check_mode = False

    def __init__(self, root: pathlib.Path) -> None:
        self.params: dict[str, t.Any] = {"root": str(root), "tier": "demo", "restarted_since": None}
        self.docker: list[list[str]] = []
        self.answers: dict[str, str] = {}

    def run_docker(self, *words: str, environment: t.Any = None) -> docker.Answer:
        self.docker.append(list(words))
        return docker.Answer(0, next((answer for name, answer in self.answers.items() if name in words), ""), "")

    def run_command(self, words: list[str], cwd: str | None = None) -> tuple[int, str, str]:
        done = subprocess.run(words, cwd=cwd, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout, done.stderr


@pytest.fixture
def module(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Module:
    (tmp_path / "demo" / "releases" / "r1" / "config").mkdir(parents=True)
    (tmp_path / "demo" / "current").symlink_to("releases/r1")
    (tmp_path / "demo" / "reload-pending").touch()
    found = Module(tmp_path)
    monkeypatch.setattr(docker, "run", found.run_docker)
    return found


def reload(module: Module, **step: t.Any) -> None:
    Release(t.cast(t.Any, module), None).reload([{"service": "server", **step}])


def test_a_command_of_the_host_runs_in_the_current_release(module: Module, tmp_path: pathlib.Path):
    reload(module, host_command=[sys.executable, "-c", "import pathlib; pathlib.Path('config/told').write_text('x')"])
    assert (tmp_path / "demo/releases/r1/config/told").read_text() == "x"
    assert not (tmp_path / "demo/reload-pending").exists()
    assert module.docker == []


def test_a_command_of_the_host_that_fails_is_owed_to_the_next_run(module: Module, tmp_path: pathlib.Path):
    with pytest.raises(TreeError, match="reload of server failed and is repeated by the next run: not today"):
        reload(module, host_command=[sys.executable, "-c", "raise SystemExit('not today')"])
    assert (tmp_path / "demo/reload-pending").exists()


def test_commands_in_the_container_go_by_compose(module: Module):
    reload(module, command=["/bin/reload", "now"])
    assert module.docker[0][-5:] == ["exec", "-T", "server", "/bin/reload", "now"]


def test_a_signal_reaches_the_process_without_the_engine_taking_it_for_stopped(module: Module):
    # Who runs the tests under nohup hands down an ignored SIGHUP, which would never arrive.
    code = "import signal; signal.signal(signal.SIGHUP, signal.SIG_DFL); print(flush=True); print(signal.sigwait([signal.SIGHUP]))"
    process = subprocess.Popen([sys.executable, "-c", code], stdout=subprocess.PIPE)
    with process:
        assert process.stdout
        process.stdout.readline()
        module.answers = {"ps": "c1\n", "inspect": f"{process.pid}\n0\n"}
        reload(module, signal="HUP")
        process.wait(10)
    assert not any("kill" in words for words in module.docker)
    assert process.returncode in (0, -signal.SIGHUP)


def test_data_do_not_begin_anew_below_a_disk_that_is_not_mounted(module: Module, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch):
    disk, plain = tmp_path / "disk", tmp_path / "plain"
    disk.mkdir()
    mounts = {"/", str(disk)}
    monkeypatch.setattr("os.path.ismount", lambda path: str(path) in mounts)
    me = Owner(os.getuid(), os.getgid())
    monkeypatch.setattr(data_directories, "ROOT", me)
    directories = [{"path": str(path), "mode": "0750", "owner": None} for path in (disk, disk / "below", plain)]

    def make() -> bool:
        return Release(t.cast(t.Any, module), None).data.make(directories, me, check_mode=False)

    assert (make(), make()) == (True, False)
    # After a reboot the disk is missing, and its mount point is a directory like any other.
    mounts.remove(str(disk))
    (disk / "below").rmdir()
    with pytest.raises(TreeError, match=f"nothing is mounted on '{disk}'"):
        make()
    assert not (disk / "below").exists()
    # An empty disk is as good, and so is a directory that was never on one of its own and is gone.
    mounts.add(str(disk))
    plain.rmdir()
    assert make() and plain.is_dir() and (disk / "below").is_dir()


def test_a_disk_that_was_mounted_anew_is_not_seen_by_what_ran_before(module: Module, tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch):
    (tmp_path / "demo/mounts.json").write_text(json.dumps({"/disk1": "/disk1", "/disk2/data": "/disk2", "/plain": "/"}))
    monkeypatch.setattr(data_directories, "mount_of", lambda path: path[:6] if path.startswith("/disk") else "/")
    seen = {"self": {"/": "8:1", "/disk1": "8:16", "/disk2": "8:48"}, 7: {"/": "0:99", "/data1": "8:16", "/data2": "8:32", "/data3": "8:1"}, 0: {}}
    monkeypatch.setattr(engine, "devices_of", seen.get)
    volumes = [{"Source": source, "Destination": target} for source, target in {"/disk1": "/data1", "/disk2/data": "/data2", "/plain": "/data3"}.items()]
    module.answers = {"inspect": "".join(json.dumps([name, pid, volumes]) + "\n" for name, pid in {"/demo-server-1": 7, "/demo-stopped-1": 0}.items())}
    containers = [Container(f"demo-{name}-1", name, "running", "r1") for name in ("server", "stopped")]

    def blind() -> list[str]:
        member = Release(t.cast(t.Any, module), None)
        return [each.blind_to for each in member.engine.sighted(containers, member.data.disks())]

    assert blind() == ["/disk2/data", ""]
    seen["self"]["/disk2"] = "8:32"
    assert blind() == ["", ""]


def test_devices_are_those_of_the_file_systems():
    device = os.stat("/proc").st_dev
    assert devices_of(os.getpid())["/proc"] == devices_of("self")["/proc"] == f"{os.major(device)}:{os.minor(device)}"
    assert devices_of(0) == {}


def test_an_image_from_docker_hub_is_found_on_the_host(module: Module):
    module.answers["inspect"] = '[["redis@sha256:ab"], ["MONGO_VERSION=8.0.4"]]\n[null, null]\n'
    image = "docker.io/library/redis@sha256:ab"
    assert Release(t.cast(t.Any, module), None).engine.images_there([image, "192.0.2.20:5000/redis@sha256:ab"]) == {image: ["MONGO_VERSION=8.0.4"]}
