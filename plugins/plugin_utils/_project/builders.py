# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses where images are built: on the controller, or on a host."""

from __future__ import annotations

import functools
import pathlib
import subprocess

from ...module_utils._base import docker
from ...module_utils._base.files import Json
from ...module_utils._images import building
from ...module_utils._images.errors import ImageError
from . import host_build
from .images import BuildHost, Destination

START_DOCKER = "Start Docker; on Linux also run `sudo usermod --append --groups docker $USER`, and log in again"
EMULATION = (
    "Docker on this machine is {}, and builds for {} only with QEMU. Docker Desktop has it; on Linux install "
    "qemu-user-static. Or build on a host, with registry_build_on: server"
)
# The exit status of a host that lacks the engine, or BuildKit.
LACKS_DOCKER = 3
HOST_CHECK = f"docker version && DOCKER_BUILDKIT=1 docker build --help | grep -e --secret || exit {LACKS_DOCKER}"


class NeedsDocker(ImageError):
    """The role docker has to run on the ``host`` first."""

    def __init__(self, host: str) -> None:
        super().__init__(f"{host} has no running Docker with BuildKit. The playbook images installs it.")
        self.host = host


def own_architecture() -> str | None:
    """That of the controller's Docker. None if that does not answer, and empty if it does not tell, as Podman."""
    if (answer := docker.run("version", "--format={{.Server.Arch}}", timeout=60)).code == 0:
        return answer.out.strip()
    return "" if answer.code != docker.TIMED_OUT and docker.run("version", timeout=60).code == 0 else None


def suits(own: str | None, architecture: str) -> bool:
    return own in ("", architecture)


@functools.cache
def chosen(destination: Destination) -> BuildHost | None:
    """None stands for the controller. Raises ImageError."""
    host = destination.build_host
    own = None if host and host.is_demanded else own_architecture()
    if host is None and own is None:
        raise ImageError(f"Docker does not answer on this machine. {START_DOCKER}")
    if host is None or suits(own, destination.architecture):
        return None
    words = host_build.as_root(host, "sh", "-c", HOST_CHECK)
    try:
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, timeout=120, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        done = subprocess.CompletedProcess(words, 1, stderr=f"ssh has not ended ({type(error).__name__})".encode())
    if done.returncode == LACKS_DOCKER:
        raise NeedsDocker(host.name)
    if done.returncode and own is None:
        cause = done.stderr.decode(errors="replace").strip()
        raise ImageError(f"a build on {host.name} needs SSH, and sudo without a password: {cause}")
    # A controller that cannot reach the host may still have QEMU.
    return None if done.returncode else host


def docker_command(destination: Destination, *words: str) -> list[str]:
    host = chosen(destination)
    return host_build.as_root(host, *docker.command(*words)) if host else docker.command(*words)


def build(destination: Destination, job: building.Job, layout: pathlib.Path, show: building.Show) -> Json:
    if host := chosen(destination):
        return host_build.build(host, job, layout, show)
    try:
        return building.build(job, layout, show)
    except ImageError as error:
        if (own := own_architecture()) and own != job.architecture:
            raise ImageError(f"{error}\n{EMULATION.format(own, job.architecture)}") from None
        raise
