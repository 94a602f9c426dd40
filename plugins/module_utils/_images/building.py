# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds one image with this machine's Docker. The machine is the controller or a host."""

from __future__ import annotations

import collections
import contextlib
import dataclasses
import os
import pathlib
import re
import secrets
import subprocess
import threading
import typing as t

from .._base import docker
from .._base.files import Json, text_of
from .._base.inert import hide_secrets
from . import build_secrets, kept, layers
from .errors import ImageError

TIMEOUT = 3600
# Begins a line of output that the user has to see.
WARNING = "Build warning: "
OMITTED = (
    "Docker has omitted a layer of the image, as it can with containerd's image store. On the machine that builds, "
    "remove the base image with `docker rmi`, and run `docker builder prune --all`. Or build elsewhere, with --build-on"
)
Show = t.Callable[[str], None]


@dataclasses.dataclass(frozen=True)
class Job:
    """A ``fresh`` build pulls its base images and uses no cache. ``known`` has the layers of earlier builds.

    With ``records``, a directory for the module `kept`, the image stays in the engine.
    ``locked`` is the manifest of the image that this one is to replace.
    """

    name: str
    context: str
    dockerfile: str
    architecture: str
    target: str = ""
    args: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    secrets: t.Mapping[str, str] = dataclasses.field(default_factory=dict, repr=False)
    fresh: bool = False
    known: t.Mapping[str, Json] = dataclasses.field(default_factory=dict)
    records: str = ""
    locked: Json = dataclasses.field(default_factory=dict)


def hide(_line: str) -> None:
    """Shows nothing."""


def run(
    words: t.Sequence[str],
    show: Show = hide,
    variables: t.Mapping[str, str] | None = None,
    given: str = os.devnull,
) -> None:
    """``given`` is the file that it reads. The values of the ``variables`` are secret, and masked in the output."""
    environment = {**os.environ, **variables, "DOCKER_BUILDKIT": "1"} if variables else None
    with open(given, "rb") as stream:
        try:
            pipe, merged = subprocess.PIPE, subprocess.STDOUT
            process = subprocess.Popen(words, stdin=stream, stdout=pipe, stderr=merged, env=environment)
        except FileNotFoundError:
            raise ImageError(f"there is no program {words[0]}") from None
    timer = threading.Timer(TIMEOUT, process.terminate)
    last: collections.deque[str] = collections.deque(maxlen=15)
    try:
        timer.start()
        for line in process.stdout or ():
            if text := hide_secrets(line.decode(errors="replace").rstrip(), (variables or {}).values()):
                last.append(text)
                show(text)
        process.wait()
        if timer.finished.is_set():
            raise ImageError(f"{words[0]} {words[1]} took longer than {TIMEOUT} s")
    finally:
        timer.cancel()
        process.kill()
        process.wait()
        t.cast(t.IO[bytes], process.stdout).close()
    if process.returncode:
        raise ImageError(f"{words[0]} {words[1]} failed: " + "\n".join(last))


def bases_of(dockerfile: str, args: t.Mapping[str, str]) -> list[str]:
    """The tags after FROM in the text of a Dockerfile."""
    values = {**dict(re.findall(r"""(?im)^\s*ARG\s+(\w+)=["']?([^\s"']*)""", dockerfile)), **args}
    stages, found = {"scratch"}, []
    for written, stage in re.findall(r"(?im)^\s*FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?\s*$", dockerfile):
        name = re.sub(r"\$(?:\{(\w+)\}|(\w+))", lambda used: values.get(used[1] or used[2], "$"), written)
        if name.lower() not in stages and re.fullmatch(r"\w[\w./:-]*", name) and name not in found:
            found.append(name)
        stages.add(stage.lower())
    return found


def pull_bases(job: Job, show: Show) -> None:
    """Not `docker build --pull`, which fails for a base that only this machine has. The build pulls what is absent."""
    for base in bases_of(text_of(job.dockerfile), job.args):
        origins = docker.run("image", "inspect", "--format={{range .RepoDigests}}{{.}}{{end}}", base, timeout=60)
        if origins.code == 0 and origins.out.strip():
            try:
                run(docker.command("pull", f"--platform=linux/{job.architecture}", base), show)
            except ImageError as error:
                show(f"{WARNING}{base} stays as it is, since {error}")


def new_tag(name: str) -> str:
    return f"novacorrente-build/{name}:{secrets.token_hex(4)}"


def run_build(job: Job, show: Show, *more: str) -> None:
    options = [f"--file={job.dockerfile}", *(f"--build-arg={name}={value}" for name, value in job.args.items())]
    options += [f"--target={job.target}"] if job.target else []
    mounts, variables = build_secrets.handed_over(job.secrets)
    options += [*mounts, f"--platform=linux/{job.architecture}"]
    run(docker.command("build", *more, *options, job.context), show, variables)


def save_if_new(job: Job, image: str, id_file: pathlib.Path, archive: str) -> bool:
    """Saves an image unless it is the locked one. Its ID tells that, except in containerd's image store.

    A build with secrets is always saved, since the locked image may not have been searched for these.
    """
    if job.locked and not job.secrets and job.locked["config"]["digest"] == text_of(str(id_file)).strip():
        return False
    run(docker.command("save", f"--output={archive}", image))
    return True


def save(job: Job, archive: str, show: Show) -> bool:
    """Builds the image, and writes it to the ``archive``. Returns whether that was needed."""
    docker.route_pulls([*re.split(r"""[\s="']+""", text_of(job.dockerfile)), *job.args.values()], not job.fresh)
    if job.fresh:
        pull_bases(job, show)
    options = ["--no-cache"] if job.fresh else []
    if job.records and kept.is_useful():
        record = kept.new_record(job.records, job.name)
        run_build(job, show, f"--iidfile={record}", *options)
        return save_if_new(job, text_of(str(record)).strip(), record, archive)
    tag, id_file = new_tag(job.name), pathlib.Path(f"{archive}.id")
    run_build(job, show, f"--tag={tag}", f"--iidfile={id_file}", *options)
    try:
        return save_if_new(job, tag, id_file, archive)
    finally:
        with contextlib.suppress(ImageError):
            run(docker.command("rmi", "--no-prune", tag))


def export(job: Job, archive: str, show: Show) -> None:
    """Has BuildKit write the ``archive`` from its cache, which only containerd's image store allows.

    That store does not download a layer that it has unpacked already, and `docker save` then omits it
    (moby/moby#49784). BuildKit's exporter asks for each layer.
    """
    show("Exporting the image again, because docker save has omitted a layer")
    try:
        run_build(job, show, "--provenance=false", f"--output=type=docker,dest={archive}")
    except ImageError as error:
        raise ImageError(f"{OMITTED}\n{error}") from None
    if layers.omitted(archive, job.known):
        raise ImageError(OMITTED)


def build(job: Job, layout: pathlib.Path, show: Show) -> Json:
    """Builds the image, and does what `layers.pack` does. For the locked image it only returns the manifest.

    The ``layout`` is in a temporary directory.
    """
    try:
        return build_and_pack(job, layout, show)
    except BaseException:
        # The image may have a secret, or the disk may be full.
        if job.records:
            kept.remove(pathlib.Path(job.records, job.name))
        raise


def build_and_pack(job: Job, layout: pathlib.Path, show: Show) -> Json:
    archive = f"{layout}.tar"
    if not save(job, archive, show):
        return job.locked
    if layers.omitted(archive, job.known):
        export(job, archive, show)
    if leaked := build_secrets.stored_in(archive, job.secrets):
        raise ImageError(
            f"the image contains the value of build.secrets.{leaked}, so it was not stored. Keep that value out of "
            "copied files and of the files that RUN leaves, and clear Docker's build cache"
        )
    show("Compressing the new layers")
    return layers.pack(archive, job.known, layout)
