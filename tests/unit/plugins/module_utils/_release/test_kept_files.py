# SPDX-License-Identifier: GPL-3.0-or-later
"""Files outside volumes are kept, moved into a volume, and deleted in time. The layers are real directories."""

import datetime
import errno
import itertools
import json
import os
import pathlib
import shutil
import subprocess
import time
import types

import pytest
import yaml
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeError
from ansible_collections.novacorrente.platform.plugins.module_utils._release import kept_files
from ansible_collections.novacorrente.platform.plugins.module_utils._release.engine import Engine
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Container, Place
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import volumes
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.kept_files import report

UPLOADS = {"app/uploads/a.txt": "a", "app/uploads/ana/b.txt": "b"}


class Killed(BaseException):
    """Takes the place of SIGKILL."""


def content(directory):
    return {str(path.relative_to(directory)): path.read_text() for path in directory.rglob("*") if path.is_file()}


class Host:
    def __init__(self, home):
        self.home, self.root, self.image, self.volume = home, str(home / "platform"), home / "image", home / "volume"
        self.kept, self.numbers = kept_files.KeptFiles(f"{self.root}/web"), itertools.count()
        write_files(self.image, {"app/main.py": "pass", "app/logo.png": "logo", "app/uploads/.gitkeep": ""})
        os.utime(self.image / "app/logo.png", (1000, 1000))
        self.volume.mkdir()

    def container(self, files):
        """It has run for an hour."""
        name = f"{next(self.numbers):012}"
        self.upper = self.home / f"docker/overlay2/{name}/diff"
        self.upper.mkdir(parents=True)
        write_files(self.upper, files)
        began = datetime.datetime.fromtimestamp(time.time() - 3600, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        layers = {"Data": {"UpperDir": str(self.upper), "LowerDir": str(self.image)}}
        times = {"Created": began, "State": {"StartedAt": began}}
        return {"Id": name, "Driver": "overlay2", "GraphDriver": layers, "Mounts": [], **times}

    def release(self, files):
        self.kept.keep(self.container(files))
        shutil.rmtree(self.upper)

    def records(self):
        return kept_files.listed(self.root).get("web", [])

    def stored(self):
        return [content(pathlib.Path(each["directory"])) for each in self.records()]

    def said(self, hosts=1):
        return report("web", "one", self.records(), hosts, "corrente deploy")

    def hand_over(self):
        self.kept.hand_over({"/app/uploads": str(self.volume)})


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "sync", lambda: None)
    return Host(tmp_path)


def on_another_disk(monkeypatch, is_far):
    """Makes a link fail if ``is_far`` is true of its source and its folder."""
    link = os.link

    def limited(source, name, dst_dir_fd, **options):
        if not source.startswith("/proc/") and is_far(source, os.readlink(f"/proc/self/fd/{dst_dir_fd}")):
            raise OSError(errno.EXDEV, "Invalid cross-device link")
        link(source, name, dst_dir_fd=dst_dir_fd, **options)

    monkeypatch.setattr(os, "link", limited)


def test_caches_links_and_the_images_own_files_leave_nothing(host):
    container = host.container({"app/__pycache__/main.pyc": "x", "app/uploads/.keep": ""})
    shutil.copy2(host.image / "app/logo.png", host.upper / "app/logo.png")
    write_files(host.home, {"private/key.txt": "of the host"})
    (host.upper / "app/uploads/folder").symlink_to(host.home / "private")
    (host.upper / "app/uploads/file").symlink_to(host.home / "private/key.txt")
    os.mkfifo(host.upper / "app/uploads/pipe")
    host.kept.keep(container)
    assert not os.path.exists(host.root)


def test_files_are_kept_for_root_alone_and_outlast_the_application_but_not_their_time(host):
    host.release({**UPLOADS, "app/debug.log": "x"})
    Releases(host.root, "web").remove()
    kept_files.expire(host.root, time.time() + 13.9 * 86400)
    assert host.stored() == [UPLOADS] and host.kept.folder.stat().st_mode & 0o777 == 0o700
    assert "2 files in /app/uploads" in host.said(hosts=0) and "Add this" not in host.said(hosts=0)
    kept_files.expire(host.root, time.time() + 14.1 * 86400)
    assert not os.listdir(host.kept.base)


def test_they_stay_on_dockers_disk_if_that_is_another_one(host, monkeypatch):
    on_another_disk(monkeypatch, lambda _source, folder: "/docker/" not in folder)
    host.release(UPLOADS)
    assert host.stored() == [UPLOADS] and str(host.home / "docker/platform-kept-files") in host.said()
    host.hand_over()
    assert content(host.volume) == {"a.txt": "a", "ana/b.txt": "b"}
    assert not host.records() and not os.listdir(host.home / "docker/platform-kept-files")


@pytest.mark.parametrize("lives", range(20))
def test_a_killed_run_leaves_no_half_and_the_next_one_finishes(host, monkeypatch, lives):
    container, steps = host.container(UPLOADS), itertools.count()

    def mortal(function):
        def call(*arguments, **options):
            if next(steps) == lives:
                raise Killed
            return function(*arguments, **options)

        return call

    for name in ("link", "rename", "mkdir", "fchown"):
        monkeypatch.setattr(os, name, mortal(getattr(os, name)))
    with pytest.raises(Killed):
        host.kept.keep(container)
        container = None
        host.hand_over()
    if container:
        assert not host.records()
        host.kept.keep(container)
    host.hand_over()
    assert content(host.volume) == {"a.txt": "a", "ana/b.txt": "b"} and not host.records()
    assert (host.volume / "ana").stat().st_mode == (host.upper / "app/uploads/ana").stat().st_mode


def test_a_new_volume_gets_the_newest_database_and_no_log_of_an_older_one(host):
    old = {"app/uploads/a.db": "old", "app/uploads/a.db-wal": "log"}
    host.release(old)
    host.release({"app/uploads/a.db": "newer", "app/uploads/inner/x": "x"})
    host.kept.fill("/app/uploads", str(host.volume), ["/app/uploads", "/app/uploads/inner"])
    assert content(host.volume) == {"a.db": "newer"}
    host.hand_over()
    assert host.stored() == [old]


def test_the_printed_commands_add_the_rest_and_end_the_report(host):
    host.release(UPLOADS)
    write_files(host.volume, {"a.txt": "another"})
    host.volume.chmod(0o2770)
    host.hand_over()
    copy, delete = (line.partition("sudo ")[2] for line in host.said().splitlines() if "sudo " in line)
    subprocess.run(copy, shell=True, check=False)
    assert content(host.volume) == {"a.txt": "another", "ana/b.txt": "b"}
    assert host.volume.stat().st_mode & 0o7777 == 0o2770
    subprocess.run(delete, shell=True, check=True)
    assert not host.records()


def test_a_link_in_the_volume_is_not_followed(host):
    host.release(UPLOADS)
    (host.home / "elsewhere").mkdir()
    (host.volume / "ana").symlink_to(host.home / "elsewhere")
    host.hand_over()
    assert not os.listdir(host.home / "elsewhere") and host.stored() == [UPLOADS]


def test_without_room_nothing_is_dropped_and_the_next_release_is_refused(host, monkeypatch):
    host.release(UPLOADS)
    host.kept.check_room()
    on_another_disk(monkeypatch, lambda _source, _folder: True)
    monkeypatch.setattr(os, "statvfs", lambda _path: types.SimpleNamespace(f_bavail=1, f_frsize=512))
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(free=512))
    host.hand_over()
    with pytest.raises(TreeError, match="No space left"):
        host.kept.fill("/app/uploads", str(host.volume), [])
    with pytest.raises(TreeError, match=f"sudo rm -r {host.records()[0]['directory']}"):
        host.kept.check_room()
    assert host.stored() == [UPLOADS]


@pytest.mark.parametrize(
    ("mounted", "hosts", "line"),
    [
        ([], 1, "volumes: {uploads: /app/uploads, files: /srv/2027}"),
        (["image.data"], 1, "volumes: {uploads: /app/uploads, files: /srv/2027}"),
        (["uploads"], 1, "more-uploads: /app/uploads"),
        (["other"], 3, "uploads: {path: /app/uploads, per_host: true}"),
    ],
)
def test_the_advised_line_fits_the_entry(host, mounted, hosts, line):
    mounts = [{"Type": "bind", "RW": True, "Destination": "/x", "Source": f"/data/{name}"} for name in mounted]
    host.kept.keep({**host.container({**UPLOADS, "srv/2027/a": "a", "app/db.sqlite3": "rows"}), "Mounts": mounts})
    assert f"    {line}" in host.said(hosts).splitlines() and "/app cannot be a volume" in host.said(hosts)
    given = yaml.safe_load(line)
    assert "/app/uploads" in [volumes.volume(each)["path"] for each in given.get("volumes", given).values()]


def test_the_layer_is_found_in_containerds_image_store(host, monkeypatch):
    container = {**host.container(UPLOADS), "Driver": "overlayfs", "GraphDriver": None}
    printed = f"mount -t overlay overlay / -o index=off,workdir=/w,upperdir={host.upper},lowerdir=/l:{host.image}\n"
    monkeypatch.setattr(subprocess, "run", lambda *_words, **_options: types.SimpleNamespace(stdout=printed))
    host.kept.keep(container)
    assert host.stored() == [UPLOADS] and host.records()[0]["folders"] == {"/app/uploads": 2}


def test_a_storage_driver_without_layers_is_reported(host):
    host.kept.keep({**host.container(UPLOADS), "Driver": "vfs", "GraphDriver": {"Data": None}})
    assert "are lost, because Docker's storage driver" in host.said()


class Docker:
    """Has one running container of the release `old` in slot a. It finishes an upload when it is stopped."""

    def __init__(self, host, monkeypatch):
        self.host, self.commands = host, []
        self.inspected = {**host.container({}), "Name": "/web-app-1", "HostConfig": {"ReadonlyRootfs": False}}
        self.inspected["State"]["Running"] = True
        self.engine = Engine(Releases(host.root, "web"), False)
        self.engine.containers = lambda: [Container("web-app-1", "app", "running", "old", of_app=True)]
        monkeypatch.setattr(docker, "run", self.run)

    def run(self, command, *_words, **_options):
        self.commands.append(command)
        if command == "stop":
            write_files(self.host.upper, UPLOADS)
        elif command != "inspect":
            raise Killed
        return docker.Answer(0, json.dumps([self.inspected]), "")


REMOVALS = {
    "retired": lambda engine: engine.remove_others(Place("new", "b"), engine.containers()),
    "replaced": lambda engine: engine.start(Place("new", "a"), [], 1),
    "restarted": lambda engine: engine.start(Place("old", "a"), ["app"], 1),
    "removed": Engine.remove_all,
}


@pytest.mark.parametrize("way", REMOVALS)
def test_each_way_keeps_the_files_between_the_stop_and_the_removal(host, monkeypatch, way):
    with pytest.raises(Killed):
        REMOVALS[way](Docker(host, monkeypatch).engine)
    assert host.stored() == [UPLOADS]


@pytest.mark.parametrize("way", REMOVALS)
def test_a_container_stays_if_its_files_cannot_be_kept(host, monkeypatch, way):
    def full(*_arguments, **_options):
        raise OSError(errno.ENOSPC, "No space left on device")

    played = Docker(host, monkeypatch)
    monkeypatch.setattr(os, "link", full)
    with pytest.raises(TreeError, match=r"No space left.*docker rm web-app-1"):
        REMOVALS[way](played.engine)
    assert played.commands == ["inspect", "stop"] and not host.records()


@pytest.mark.parametrize("place", [Place("old", "a"), Place("new", "b")])
def test_a_container_that_stays_is_not_stopped(host, monkeypatch, place):
    played = Docker(host, monkeypatch)
    with pytest.raises(Killed):
        played.engine.start(place, [], 1)
    assert played.commands == ["compose"]
