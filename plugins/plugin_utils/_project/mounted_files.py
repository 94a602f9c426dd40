# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares an image's files with what a mount of Compose gave the container, and with what a volume covers."""

from __future__ import annotations

import itertools
import json
import os
import posixpath
import re
import typing as t

from .._apps.build import Build
from . import build_context
from .image_files import is_below, resolved

# No application needs these from a mount. The importer has its own notes on dependencies and on .env.
UNNEEDED = re.compile(
    r"(?i)\.(?!htaccess$).*|node_modules|vendor|venv|__pycache__|tests?|__tests__|docs?|coverage|logs?"
    r"|(.*\.)?dockerfile.*|(docker-)?compose.*\.ya?ml|makefile|(readme|licen[cs]e|changelog)(\.\w+)?|.*\.(pyc|log|env)"
)
# What `init` writes into the project's directory.
OF_THE_PLATFORM = re.compile(
    r"inventories|playbooks|collections|site\.yml|ansible\.cfg"
    r"|tools/(vault-password(-[\w-]+)?|ci|ci_decide\.py|requirements\.txt)"
)
MOST_FILES, MOST_NAMED, MOST_LINES = 50_000, 5, 2


class SourceMount(t.NamedTuple):
    """``source`` is relative to the project. ``covered`` are the container's paths that other mounts supply."""

    source: str
    path: str
    covered: t.Sequence[str] = ()


def project_files(source: str, root: str) -> list[str]:
    """The files that an application may need below a directory, relative to it."""

    def walked() -> t.Iterator[str]:
        top = os.path.join(root, source)
        for parent, folders, names in os.walk(top):
            place, inside = os.path.relpath(parent, root), os.path.relpath(parent, top)
            for listed in (folders, names):
                kept = [name for name in listed if not OF_THE_PLATFORM.fullmatch(os.path.normpath(f"{place}/{name}"))]
                listed[:] = sorted(name for name in kept if not UNNEEDED.fullmatch(name))
            yield from (os.path.normpath(f"{inside}/{name}") for name in names)

    return list(itertools.islice(walked(), MOST_FILES))


def named(names: t.Iterable[str]) -> str:
    found = list(dict.fromkeys(names))
    return ", ".join(found[:MOST_NAMED]) + (f" and {len(found) - MOST_NAMED} more" if found[MOST_NAMED:] else "")


def tops(names: t.Iterable[str]) -> list[str]:
    return list(dict.fromkeys(name.partition("/")[0] for name in names))


def copy_line(source: str, path: str) -> str:
    words = [os.path.normpath(source), posixpath.normpath(path)]
    return f"`COPY {json.dumps(words, ensure_ascii=False) if ' ' in ''.join(words) else ' '.join(words)}`"


def dockerfile_of(build: Build) -> str:
    """Where a line has to be added."""
    file = os.path.normpath(os.path.join(build.context, build.dockerfile))
    return f"the stage {build.target} of {file}" if build.target else file


def fix_for(missing: t.Sequence[str], is_all: bool, mount: SourceMount, build: Build) -> str:
    place, inside = dockerfile_of(build), os.path.relpath(mount.source, build.context)
    if inside.split("/")[0] == "..":
        common = os.path.commonpath([os.path.abspath(mount.source), os.path.abspath(build.context)])
        context, file = os.path.relpath(common), os.path.join(build.context, build.dockerfile)
        keys = f"`context: {context}` and `dockerfile: {os.path.relpath(file, context)}`"
        line = copy_line(os.path.relpath(mount.source, context), mount.path)
        advice = f"Set {keys} in build. In {place}, correct the paths and add {line}."
        return f"That is outside the build's context. {advice}"
    if is_all or len(tops(missing)) > MOST_LINES:
        return f"Add {copy_line(inside, mount.path)} to {place}."
    lines = [copy_line(f"{inside}/{name}", f"{mount.path}/{name}") for name in tops(missing)]
    return f"Add {' and '.join(lines)} to {place}."


def lacking(mount: SourceMount, build: Build, root: str, files: t.Mapping[str, str]) -> list[str]:
    """Says what the image with these ``files`` lacks of the mount, and how to add it. Raises ImageError."""
    context, path = os.path.join(root, build.context), resolved(mount.path, files)
    rules = build_context.rules_for(context, os.path.join(context, build.dockerfile))
    is_file = os.path.isfile(os.path.join(root, mount.source))
    given, missing, ignored = ["."] if is_file else project_files(mount.source, root), [], []
    for name in given:
        if posixpath.normpath(f"{path}/{name}") in files or is_below(f"{mount.path}/{name}", mount.covered):
            continue
        in_context = os.path.relpath(os.path.join(root, mount.source, name), context)
        if not in_context.startswith("../") and build_context.is_ignored(in_context, rules):
            ignored.append(in_context)
        else:
            missing.append(name)
    found, origin = [], f"which Compose mounted at {mount.path}"
    if missing:
        is_all = not any(posixpath.normpath(f"{path}/{name}") in files for name in given)
        what = os.path.basename(mount.source) if is_file else named(tops(missing))
        advice = fix_for(missing, is_all, mount, build)
        found.append(f"The image lacks {'the code: ' * is_all}{what}, {origin}. {advice}")
    if ignored:
        advice = "Remove from .dockerignore what the application needs. Data belongs into a volume."
        found.append(f"The image lacks {named(ignored)}, {origin}. {advice}")
    return found


def files_below(path: str, files: t.Mapping[str, str]) -> dict[str, str]:
    """By their names there. Empty and hidden files only keep a directory in Git, or come with a home directory."""
    prefix, found = resolved(path, files).rstrip("/") + "/", {}
    for name, content in files.items():
        below = name.removeprefix(prefix)
        if content and name.startswith(prefix) and not re.fullmatch(r"\.[^/]*|.*\.git(ignore|keep)", below):
            found[below] = content
    return found


def hidden_by(path: str, names: t.Iterable[str], is_declared: bool = False) -> str:
    """Says that a volume hides these files of the image. One that ``is_declared`` is a VOLUME of the image."""
    fix = "remove that VOLUME from the Dockerfile" if is_declared else "remove the volume"
    return (
        f"The volume at {path} hides the files that later releases have there, such as {named(tops(names))}: it is "
        f"filled only once. If they belong to the release, {fix}, or let the command write them at each start."
    )
