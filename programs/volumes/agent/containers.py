# SPDX-License-Identifier: GPL-3.0-or-later
"""The containers that use a volume, and the command that an application runs before a backup."""

from __future__ import annotations

import json
import pathlib
import subprocess
import typing as t

from ....plugins.module_utils._base.docker import command as docker_command
from ...backup_base.settings import Json, Problem
from . import freezer
from .host import Volume, run

BUSYBOX = "/.platform/busybox"
LABEL = "novacorrente.app"
# timeout signals one process. The engine makes it the leader of a process group, which has the command's children.
WITH_CHILDREN = 'trap "kill -KILL -$$" TERM; "$@" & wait $!'


def docker(*words: str) -> str:
    return run(*docker_command(*words))


def running(*filters: str) -> list[str]:
    """The newest first."""
    return docker("ps", "--quiet", "--no-trunc", *(f"--filter={each}" for each in filters)).split()


def release_of(member: pathlib.Path) -> Json:
    """What a copy needs to start the current release, without its secrets. Empty if there is none."""
    current = member / "current"
    if not current.exists():
        return {}
    labels = (f"{LABEL}={member.name}", f"novacorrente.release={current.resolve().name}", "com.docker.compose.service=app")
    found = docker("ps", "--all", "--quiet", *(f"--filter=label={label}" for label in labels)).split()
    if not found:
        return {}
    config = json.loads(docker("inspect", "--format={{json .Config}}", found[0]))
    return {
        "image": config["Image"],
        "command": config["Cmd"],
        "user": config["User"],
        "environment": dict(pair.partition("=")[::2] for pair in config["Env"]),
        "secrets": [file.name for file in current.glob("secrets/shared/env/*")],
        "since": current.lstat().st_mtime,
    }


def users_of(volumes: t.Iterable[Volume], members_only: bool = False) -> list[str]:
    """The run of a job or a migration has no label, and is no member."""
    paths = {path for volume in volumes for path in (volume.live, volume.live.resolve())}
    return running(*(f"volume={path}" for path in paths), *([f"label={LABEL}"] if members_only else []))


def controls_of(containers: t.Iterable[str]) -> list[pathlib.Path]:
    """The files by which the freezer pauses these containers. Raises Problem."""
    found = []
    for container in containers:
        process = docker("inspect", "--format={{.State.Pid}}", container).strip()
        if process != "0":
            found.append(freezer.control_of(pathlib.Path(f"/proc/{process}/cgroup").read_text(), container))
    return found


def stop(volumes: t.Sequence[Volume]) -> None:
    # A job may start while the others stop.
    while users := users_of(volumes):
        docker("stop", *users)


def start(containers: t.Iterable[str]) -> None:
    existing = docker("ps", "--all", "--quiet", "--no-trunc").split()
    wanted = [container for container in containers if container in existing]
    if wanted:
        docker("start", *wanted)


def before_backup(volume: Volume) -> None:
    """Its output may have secrets, so it stays on this host. Raises Problem."""
    words = volume.options["before_backup"]
    seconds, log = volume.options["before_backup_seconds"], volume.work / "before_backup.log"
    containers = running(f"label={LABEL}={volume.member}", "label=com.docker.compose.service=app")
    if not containers:
        raise Problem("COMMAND", f"before_backup cannot run, because {volume.member} is stopped.")
    limit = [BUSYBOX, "timeout", str(seconds), BUSYBOX, "sh", "-c", WITH_CHILDREN, "sh"]
    inside = [*limit, BUSYBOX, "sh", "/.platform/launch.sh", *words]
    command = ["timeout", "--signal=KILL", str(seconds + 10), *docker_command("exec", containers[0], *inside)]
    process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    with process, open(log, "wb") as file:
        subprocess.run(["tail", "--bytes=64K"], stdin=process.stdout, stdout=file, check=False)
    if process.returncode in (137, -9):
        limits = f"before_backup_seconds ({seconds}) or memory_mib"
        raise Problem("COMMAND", f"before_backup was killed: it may need more than {limits}. Its output is in {log}.")
    if process.returncode:
        raise Problem("COMMAND", f"before_backup ended with status {process.returncode}. Its output is in {log}.")
