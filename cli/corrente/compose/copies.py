# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells from a Dockerfile's COPY lines which files of the project its image has, and where."""

from __future__ import annotations

import fnmatch
import functools
import os
import posixpath
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import build_context, mounted_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.dockerfile import words_of
from corrente.compose import builds
from corrente.compose.model import Stage

# The WORKDIR of official images that have one.
DIRECTORIES = {r"php:.*(apache|fpm).*|wordpress.*": "/var/www/html", r"golang(:.*)?": "/go"}
VARIABLE = re.compile(r"\$(?:\{(\w+)\}|(\w+))")


def copied(pattern: str, destination: str, origin: t.Mapping[str, str]) -> dict[str, str]:
    """``origin`` has absolute paths. A ``destination`` that is a directory ends with a slash."""
    found, wanted = {}, [part for part in posixpath.normpath(f"/{pattern.lstrip('/')}").split("/") if part]
    for path, name in origin.items():
        parts = path.split("/")[1:]
        if len(parts) < len(wanted) or not all(map(fnmatch.fnmatchcase, parts, wanted)):
            continue
        # A directory gives its contents, and a file itself.
        inside = parts[len(wanted) :] or (parts[-1:] if destination.endswith("/") else [])
        found[posixpath.normpath(posixpath.join(destination, *inside))] = name
    return found


def copy_into(stage: Stage, text: str, context: t.Mapping[str, str], stages: t.Mapping[str, Stage]) -> None:
    options = t.cast(re.Match[str], re.match(r"(--\S+\s+)*", text))[0]
    *patterns, last = words_of(text.removeprefix(options)) or [""]
    origin = context
    if earlier := re.search(r"--from=(\S+)", options):
        origin = stages.get(earlier[1].lower(), Stage()).files
    destination = posixpath.normpath(posixpath.join(stage.directory, last))
    is_directory = last.endswith(("/", ".")) or destination == stage.directory or len(patterns) > 1
    is_directory = is_directory or any(path.startswith(f"{destination}/") for path in stage.files)
    for pattern in patterns:
        stage.files.update(copied(pattern, destination.rstrip("/") + "/" * is_directory or "/", origin))


def first_stage(base: str) -> Stage:
    product = base.rpartition("/")[2]
    return Stage(next((path for images, path in DIRECTORIES.items() if re.fullmatch(images, product)), "/"))


@functools.cache
def context_files(folder: str, dockerfile: str, root: str) -> dict[str, str]:
    """Raises ImageError."""
    context, found = os.path.join(root, folder), {}
    rules = build_context.rules_for(context, os.path.join(context, dockerfile))
    for name in mounted_files.project_files(folder, root):
        if not build_context.is_ignored(name, rules):
            found[f"/{name}"] = name
    return found


def image_of(dockerfile: str, build: Build, root: str) -> Stage:
    """What RUN creates or moves is not known. Raises ImageError."""
    context, stage, stages = context_files(build.context, build.dockerfile, root), Stage(), dict[str, Stage]()
    values = {name: value.strip("\"'") for _word, name, value in builds.declared_variables(dockerfile)}
    values.update(build.args)
    count = 0
    for word, text in re.findall(r"(?m)^[ \t]*([A-Za-z]+)[ \t]+(?:--platform\S+\s+)?(\S.*)", dockerfile):
        # A value may name other variables.
        for _depth in range(3):
            text = VARIABLE.sub(lambda used: values.get(used[1] or used[2], used[0]), text.strip())
        if word.upper() == "FROM":
            base, *name = text.lower().split() or [""]
            before = stages.get(base) or first_stage(base)
            stage = stages[str(count)] = Stage(before.directory, dict(before.files))
            stages.update(dict.fromkeys(name[1:], stage))
            count += 1
        elif word.upper() == "WORKDIR":
            stage.directory = posixpath.normpath(posixpath.join(stage.directory, text.strip("\"'")))
        elif word.upper() in ("COPY", "ADD"):
            copy_into(stage, text, context, stages)
    return stages.get(build.target.lower(), stage)
