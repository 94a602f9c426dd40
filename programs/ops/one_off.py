# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an operator's command with an application's variables and secrets."""

from __future__ import annotations

import contextlib
import glob
import json
import os
import pathlib
import signal
import tempfile

from ...plugins.module_utils._base import docker as engine
from ...plugins.module_utils._base.times import wait_until
from ..ops_base.session import Refusal, audit, docker, ignore_signals
from . import releases
from .members import PROXY, members

LAUNCHER = ["/.platform/busybox", "sh", "/.platform/launch.sh"]
# With the ID of this process, it names a Compose project.
PROJECT = "platform-run-"
STOP_SECONDS = 5
# Without labels no rollout takes them for a part of the member. What a console shows is not logged.
OWN_APP = """
services:
  app:
    labels: !reset {}
    logging: {driver: none}
"""
# A proxy of its own outlives a rollout, and takes no requests.
OWN_PROXY = """
  proxy:
    labels: !reset {}
    ports: !reset []
    restart: "no"
    command: [haproxy, -db, -f, /etc/platform/proxy.cfg]
"""


def remove(project: str) -> None:
    label = f"--filter=label=com.docker.compose.project={project}"
    docker("stop", "-t", str(STOP_SECONDS), project, check=False)
    if containers := docker("ps", "--all", "--quiet", label).split():
        docker("rm", "--force", "--volumes", *containers, check=False)
    if networks := docker("network", "ls", "--quiet", label, check=False).split():
        docker("network", "rm", *networks, check=False)


def remove_abandoned() -> None:
    """What a power cut has left."""
    for network in docker("network", "ls", "--format={{json .Name}}", f"--filter=name=^{PROJECT}").splitlines():
        process = json.loads(network).removeprefix(PROJECT).removesuffix("_default")
        if process.isdecimal() and (int(process) == os.getpid() or not os.path.exists(f"/proc/{process}")):
            remove(f"{PROJECT}{process}")


def attached(words: list[str], mark: str) -> int:
    """Ends all processes that have ``mark`` in their environment afterwards. Compose is a child of `docker`."""
    name, _sign, value = mark.partition("=")
    try:
        return engine.start(*words, env={**os.environ, name: value}).wait()
    finally:
        ignore_signals()
        if signal_marked(mark, signal.SIGTERM):
            wait_until(lambda: not signal_marked(mark, 0), STOP_SECONDS)
        signal_marked(mark, signal.SIGKILL)


def signal_marked(mark: str, number: int) -> bool:
    found = False
    for path in map(pathlib.Path, glob.glob("/proc/[0-9]*/environ")):
        with contextlib.suppress(OSError):
            if mark.encode() in path.read_bytes().split(b"\0"):
                os.kill(int(path.parent.name), number)
                found = True
    return found


def new_mark() -> str:
    return f"PLATFORM_SESSION={os.urandom(8).hex()}"


def record(event: str, app: str, command: list[str]) -> None:
    audit(event, app=app, command=command)


def run(root: str, app: str, command: list[str], terminal: bool) -> int:
    """In a new container."""
    folder, project, mark = releases.current(root, app), f"{PROJECT}{os.getpid()}", new_mark()
    file = f"{folder}/job.yml" if os.path.exists(f"{folder}/job.yml") else f"{folder}/compose.yml"
    awaited = releases.services_in(file)["app"].get("depends_on", {}).get(PROXY, {})
    connects_through_proxy = awaited.get("condition") == "service_healthy"
    record("run", app, command)
    remove_abandoned()
    with tempfile.NamedTemporaryFile("w", suffix=".yml", dir="/run") as changes:
        changes.write(OWN_APP + (OWN_PROXY if connects_through_proxy else ""))
        changes.flush()
        compose = [
            "compose",
            "--progress=quiet",
            f"--project-name={project}",
            f"--file={file}",
            f"--file={changes.name}",
        ]
        options = [f"--name={project}", f"--env={mark}", f"--no-deps={not connects_through_proxy}"]
        try:
            return attached([*compose, "run", *options, *([] if terminal else ["-T"]), "app", *command], mark)
        finally:
            remove(project)


def execute(root: str, app: str, command: list[str], terminal: bool) -> int:
    """In a running container. The engine would let the command go on without the operator."""
    release, mark = os.path.basename(releases.current(root, app)), new_mark()
    for each in sorted(members(app), key=lambda each: (each["release"] != release, each["service"])):
        if each["service"] != PROXY and each["state"] in ("healthy", "starting", "unhealthy"):
            record("exec", app, command)
            options = ["--interactive", f"--tty={terminal}", f"--env={mark}"]
            return attached(["exec", *options, each["id"], *LAUNCHER, *command], mark)
    raise Refusal(f"No container of {app} runs here. Use `corrente run`, which starts one.")
