# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what a service lacks without the mounts of its source code, as far as the project's files tell."""

from __future__ import annotations

import contextlib
import os
import pathlib
import posixpath
import re

from ansible_collections.novacorrente.platform.plugins.module_utils._images.errors import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import mounted_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.dockerfile import words_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.image_files import is_below
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import SourceMount, named
from corrente import dotenv
from corrente.compose import builds, copies
from corrente.compose.model import Service, Stack, Target, Urgent
from corrente.errors import Failure
from corrente.user_text import read_text

# What applications write beside their code.
DATA = re.compile(
    r"(?i)[\w./-]*(?<![^/_-])(uploads?|media(files)?|storage|instance|data)|(?!\w*thumbs)[\w./*-]*\.(sqlite3?|db)"
)
# What a build makes, and a volume often shares with a proxy.
BUILDS_FILES = re.compile(r"collectstatic|assets:precompile|\b(npm run|yarn|pnpm)( run)? build")
BUILT_FILES = re.compile(r"static\w*|dist|build|public|assets")


def predict(service: Service, _stack: Stack, target: Target) -> None:
    """Sets what the Dockerfile tells of the image."""
    if service.dockerfile and (build := builds.build_of(service)):
        try:
            service.copied = copies.image_of(service.dockerfile, build, str(target.root))
        except ImageError as error:
            raise service.refusal("build", f"cannot be built: {error}", "Correct it.") from None


def note_stock_image(service: Service, target: Target) -> None:
    common = os.path.commonpath([os.path.abspath(target.root / mount.source) for mount in service.source_mounts])
    context, name = os.path.relpath(common, target.root), f"{service.app}.Dockerfile"
    lines = [f"`FROM {service.image}`"]
    lines += [
        mounted_files.copy_line(os.path.relpath(each.source, context), each.path) for each in service.source_mounts
    ]
    paths = ", ".join(mount.path for mount in service.source_mounts)
    cause = f"It needs an image with the code that Compose mounted at {paths}, and {service.image} is not built from"
    file, build = os.path.normpath(f"{context}/{name}"), f"`build: {{context: {context}, dockerfile: {name}}}`"
    service.note(
        Urgent(f"{cause} the project. Write {' and '.join(lines)} into {file}, and replace `image` with {build}.")
    )


def note_env_file(source: pathlib.Path, service: Service, stack: Stack, target: Target) -> None:
    """Laravel and the dotenv libraries read it through the mount."""
    file, names = source / ".env", []
    with contextlib.suppress(Failure):
        names = [line.name for line in dotenv.parse(read_text(file, comments=True), file.name)]
    shown = os.path.relpath(file, target.root)
    if unset := [name for name in names if name not in service.environment and name not in stack.interpolated]:
        advice = f"Run `corrente env import {shown} --app {service.app}`, and check the addresses in it."
        service.note(f"It could read {shown} through its mount, and now lacks {named(unset)}. {advice}")


def note_data(mount: SourceMount, source: pathlib.Path, service: Service) -> None:
    """Git ignores such files, so a new clone has only their names."""
    names = [str(path.relative_to(source)) for pattern in ("*", "*/*") for path in sorted(source.glob(pattern))]
    names = [name for name in filter(DATA.fullmatch, names) if not builds.has_code(source / name)]
    with contextlib.suppress(Failure):
        names += [line.strip().removesuffix("/*").strip("/") for line in read_text(source / ".gitignore").split("\n")]
    found: list[str] = []
    for name in filter(DATA.fullmatch, names):
        if not is_below(f"{mount.path}/{name}", mount.covered) and not builds.SKIPPED.fullmatch(name.split("/")[0]):
            found += [] if is_below(name, found) else [name]
    if found:
        effect = f"What it writes below {mount.path} is now lost at each release"
        service.note(Urgent(f"{effect}, and the project names {named(found)}. Add a volume for each with its data."))
    else:
        service.remark(f"What it writes below {mount.path} is now lost at each release, unless you add a volume.")


def note_directory(service: Service) -> None:
    """An entry has no key for it."""
    if not (directory := service.take("working_dir")):
        return
    if not service.copied or posixpath.normpath(directory) != service.copied.directory:
        build = builds.build_of(service)
        place = mounted_files.dockerfile_of(build) if build else "a Dockerfile for it"
        service.note(f"Its working_dir is left out. Add `WORKDIR {directory}` to {place}, or `cd` to its command.")
    else:
        service.has_directory = True


def note_mounts(service: Service, stack: Stack, target: Target) -> None:
    note_directory(service)
    if service.source_mounts and "build" not in service.entry:
        note_stock_image(service, target)
    for mount in service.source_mounts:
        if service.copied and (build := builds.build_of(service)):
            for text in mounted_files.lacking(mount, build, str(target.root), service.copied.files):
                service.note(Urgent(text))
        if (source := target.root / mount.source).is_dir():
            note_data(mount, source, service)
            if not service.product.startswith(("nginx", "caddy", "httpd")):
                note_env_file(source, service, stack, target)


def note_left_files(name: str, mount: SourceMount, service: Service, target: Target) -> None:
    """The files of a directory that has become a volume may be data, or part of the release."""
    copied = service.copied.files if service.copied else {}
    given = mounted_files.project_files(mount.source, str(target.root))
    if left := [each for each in given if posixpath.normpath(f"{mount.path}/{each}") not in copied]:
        build, what = builds.build_of(service), named(mounted_files.tops(left))
        fix = mounted_files.fix_for(left, True, mount, build) if build else "Add them to `files`."
        cause = f"The volume at {mount.path} starts without the files of {mount.source}: {what}."
        service.note(f"{cause} If they are data, copy them into it. If not, remove the volume {name}. {fix}")


def note_volumes(service: Service, _stack: Stack, target: Target) -> None:
    """After the volumes have their owners."""
    paths = {path: True for text in builds.arguments(service, "VOLUME") for path in words_of(text)}
    for name, volume in service.entry.get("volumes", {}).items():
        if isinstance(volume, str) or "from" not in volume:
            path = volume if isinstance(volume, str) else volume["path"]
            paths[path] = False
            if path in service.bound:
                note_left_files(name, SourceMount(service.bound[path], path), service, target)
    builds_files = BUILDS_FILES.search(" ".join(builds.arguments(service, "RUN")))
    for path, is_declared in paths.items():
        names = list(mounted_files.files_below(path, service.copied.files if service.copied else {}))
        if not names and builds_files and BUILT_FILES.fullmatch(posixpath.basename(path.rstrip("/"))):
            names = [f"those of `{builds_files[0]}`"]
        if names:
            service.note(Urgent(mounted_files.hidden_by(path, names, is_declared)))
