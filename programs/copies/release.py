# SPDX-License-Identifier: GPL-3.0-or-later
"""A release in a copy: its files, its container, and its commands."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import subprocess
import time

from ...plugins.module_utils._base import docker as engine
from ...plugins.module_utils._base.inert import inert
from ..backup_base.containers import docker
from ..backup_base.settings import Failure
from . import gateway, pages
from .place import CPU_SHARES, OOM_SCORE, UID, Place, has_room
from .recipe import SECRET_VARIABLES, Recipe, with_secrets

# A process without pages has started if it runs this long.
LASTING_SECONDS = 5
LINES = 15
LISTENING, LOOPBACKS = "0A", ("00007F", "0" * 24 + "01000000")


def open_ports(tables: str) -> set[int]:
    """From /proc/net/tcp. A server that still sets itself up listens only on the loopback."""
    found = set()
    for fields in map(str.split, tables.splitlines()):
        if fields[3:4] == [LISTENING] and not fields[1].partition(":")[0].endswith(LOOPBACKS):
            found.add(int(fields[1].partition(":")[2], 16))
    return found


class Release:
    """Its directory is laid out as on the application's host. Methods that return a text return what went wrong."""

    def __init__(self, place: Place, recipe: Recipe, name: str) -> None:
        self.place, self.recipe, self.name = place, recipe, name
        self.folder = place.home / "apps" / recipe.app / "releases" / name
        self.container = f"{place.inner}-{name}"
        self.socket = gateway.socket_of(place, name)
        self.files = {path: with_secrets(text, place.seed) for path, text in recipe.files.items()}

    def put(self, name: str, text: str) -> None:
        """Any user of the container may read it. On the host, only root can enter the directory of the copies."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.parent.chmod(0o755)
        path.write_text(text, encoding="utf-8", errors="surrogateescape")
        path.chmod(0o755 if name.endswith(".sh") else 0o644)

    def prepare(self) -> None:
        for name, text in {f"{SECRET_VARIABLES}/.keep": "", **self.files}.items():
            self.put(name, text)
        authorities = [pathlib.Path(self.place.settings.ca_file), *self.place.home.glob("ca.crt")]
        self.put("config/ca.crt", "\n".join(file.read_text() for file in authorities))
        options = [f"--name={self.container}", f"--network={self.place.inner}", "--entrypoint=none"]
        docker("create", *options, self.recipe.image)
        self.name_user()
        for volume, path in self.recipe.volumes.items():
            self.make_volume(self.place.home / "apps" / volume.replace("/", "/data/"), path)
        self.remove()

    def name_user(self) -> None:
        uid = self.recipe.service["user"].partition(":")[0]
        added = {"passwd": f"platform-app:x:{uid}:{UID}::/tmp:/bin/sh", "group": f"platform-app:x:{UID}:"}
        for name, line in added.items():
            original = self.folder / name
            with contextlib.suppress(Failure):
                docker("cp", "--follow-link", f"{self.container}:/etc/{name}", str(original))
            is_file = original.is_file() and not original.is_symlink()
            lines = original.read_text(errors="surrogateescape").splitlines() if is_file else []
            self.put(f".image/{name}", "\n".join([*lines, line, ""]))

    def make_volume(self, folder: pathlib.Path, path: str) -> None:
        """One that is in no backup begins with the image's files."""
        if folder.exists():
            return
        folder.mkdir(parents=True)
        with contextlib.suppress(Failure):
            docker("cp", "--follow-link", f"{self.container}:{path}/.", str(folder))
        for each in (folder, *folder.rglob("*")):
            if not each.is_symlink():
                os.chown(each, UID, UID)
                each.chmod(0o775)

    def launch(self, command: list[str]) -> None:
        service = {
            **self.recipe.service,
            "command": command,
            "container_name": self.container,
            "networks": {"default": {"aliases": [f"{self.name}.invalid", *self.recipe.names]}},
            # Older engines pass unknown names on to the host's name servers.
            "dns": ["127.0.0.1"],
            "cpu_shares": CPU_SHARES,
            "oom_score_adj": OOM_SCORE,
        }
        networks = {"default": {"name": self.place.inner, "external": True}}
        # A service's name is a host name too, so it is none that an application can have.
        project = {"services": {"release.invalid": service}, "networks": networks}
        self.put("compose.json", with_secrets(json.dumps(project, ensure_ascii=False), self.place.seed))
        docker("compose", f"--project-name={self.container}", f"--file={self.folder}/compose.json", "up", "--detach")

    def stop(self) -> None:
        with contextlib.suppress(Failure):
            # A newer version of a database may refuse the files of one that was killed.
            docker("stop", "-t", "60" if self.recipe.stops_first else "3", self.container)
        self.remove()

    def remove(self) -> None:
        docker("rm", "--force", "--volumes", self.container)

    def output(self) -> str:
        """Its last lines, without secrets."""
        text = engine.run("logs", f"--tail={LINES}", self.container, merged=True).out
        return self.redacted(text).strip()[-3000:]

    def redacted(self, text: str) -> str:
        secrets = [content for name, content in self.files.items() if name.startswith("secrets/shared/")]
        return inert(text, [self.place.password, *secrets])

    def exit_status(self, timeout: float) -> int | None:
        """None if it still runs after that time. Raises Failure before it has filled the disk."""
        if not has_room(self.place.home):
            raise Failure("FULL", "The copy was stopped, because the disk of the backup host is almost full.")
        try:
            return int(subprocess.check_output(engine.command("wait", self.container), timeout=timeout))
        except subprocess.TimeoutExpired:
            return None

    def run(self, command: list[str]) -> str:
        self.launch(command)
        status, deadline = None, time.monotonic() + self.recipe.command_seconds
        while status is None and time.monotonic() < deadline:
            status = self.exit_status(2)
        problem = f"ended with status {status}"
        if status is None:
            problem = f"did not end within {self.recipe.command_seconds} s (before_deploy_seconds)"
        problem = "" if status == 0 else f"{problem}\n{self.output()}"
        self.remove()
        return problem

    def execute(self, command: list[str]) -> str:
        """In the running container, where a command reaches the server."""
        words = [*self.recipe.service["entrypoint"], *(word.replace("$$", "$") for word in command)]
        code, out, _err = engine.run("exec", self.container, *words, merged=True, timeout=self.recipe.command_seconds)
        return f"ended with status {code}\n{self.redacted(out).strip()[-3000:]}" if code else ""

    def listens(self) -> bool:
        tables = engine.run("exec", self.container, "/.platform/busybox", "cat", "/proc/net/tcp", "/proc/net/tcp6").out
        return self.recipe.port in open_ports(tables)

    def is_ready(self, seconds: float) -> bool:
        if self.recipe.kind != "web":
            return self.listens() if self.recipe.port else seconds > LASTING_SECONDS
        request = {"host": self.recipe.host, "path": self.recipe.health or "/"}
        return not pages.ask(self.socket, {**request, "below": 300 if self.recipe.health else 600})["problem"]

    def start(self) -> str:
        self.launch(self.recipe.service["command"])
        began, pause = time.monotonic(), 0.1
        while not self.is_ready(time.monotonic() - began):
            if (status := self.exit_status(pause)) is not None:
                return f"ended with status {status}\n{self.output()}"
            if time.monotonic() - began > self.recipe.start_seconds:
                return f"was not healthy within {self.recipe.start_seconds} s (rollout_start_deadline)\n{self.output()}"
            pause = min(pause * 1.5, 2)
        return ""

    def answers(self) -> dict[str, pages.Answer]:
        found: dict[str, pages.Answer] = {}
        for request in self.recipe.requests:
            # Several entries may expect something of one page.
            if request["path"] not in found or not found[request["path"]]["problem"]:
                found[request["path"]] = pages.typical(self.socket, request)
        return found
