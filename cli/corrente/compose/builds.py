# SPDX-License-Identifier: GPL-3.0-or-later
"""What the Dockerfile and the source code of a service tell about it."""

from __future__ import annotations

import contextlib
import fnmatch
import functools
import json
import os
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.dockerfile import (
    instructions_of,
    sources_of,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import project_files
from corrente.compose.model import Service, listed

SETTINGS = re.compile(r"(?!.*compose|.*lock\b)([^.]+|.*\.(conf|cfg|ini|toml|ya?ml|properties|template|json|sh|html))")
CODE = {".py", ".js", ".jsx", ".ts", ".tsx", ".vue", ".rb", ".php", ".go", ".rs", ".java", ".cs", ".ex"}
SKIPPED = re.compile(r"\..*|node_modules|vendor|venv|inventories|playbooks|tests?|docs?|dist|target")
PROXIES = re.compile(r"(nginx|caddy|httpd|haproxy|openresty|envoy|frankenphp)[\w-]*")
MOST_FILES, LARGEST = 2000, 100_000


def context_of(service: Service, root: pathlib.Path) -> pathlib.Path | None:
    """Once its entry has `build`."""
    return root / build.context if (build := build_of(service)) else None


def build_of(service: Service) -> Build | None:
    """Once its entry has `build`."""
    return Build(**service.entry["build"]) if "build" in service.entry else None


@functools.cache
def has_code(directory: pathlib.Path) -> bool:
    return any(os.path.splitext(name)[1] in CODE for name in project_files(".", str(directory)))


def dockerfile_of(options: t.Mapping[str, t.Any], directory: pathlib.Path) -> str:
    """With its continued lines joined. Empty if there is none."""
    file = directory / options.get("context", ".") / options.get("dockerfile", "Dockerfile")
    if not options or not file.is_file():
        return ""
    return "".join(f"{word} {rest}\n" for word, rest in instructions_of(file.read_text("utf-8", "replace")))


def declared_variables(dockerfile: str) -> list[tuple[str, str, str]]:
    """ARG or ENV, the name and the value, in all stages."""
    found = []
    for word, rest in re.findall(r"(?mi)^[ \t]*(ARG|ENV)[ \t]+(\S.*)", dockerfile):
        pairs = re.findall(r"(?<!\S)(\w+)=(\S*)", rest) or re.findall(r"^(\w+)\s*(.*)", rest)
        found += [(word.upper(), name, value) for name, value in pairs]
    return found


def instructions(service: Service) -> list[tuple[str, str]]:
    """Of the stage that is built, after those of the stages that it begins with. Empty without a Dockerfile."""
    options, text = service.rest.get("build") or {}, service.dockerfile
    stages: dict[str, list[tuple[str, str]]] = {}
    stage: list[tuple[str, str]] = []
    for word, rest in re.findall(r"(?m)^[ \t]*([A-Za-z]+)[ \t]+(?:--platform\S+\s+)?(\S.*)", text):
        if word.upper() == "FROM":
            words = rest.lower().split()
            stage = list(stages.get(words[0], [("FROM", words[0])]))
            stages[words[2] if words[2:] else ""] = stage
        else:
            stage.append((word.upper(), rest))
    return stages.get(options["target"].lower(), stage) if options.get("target") else stage


def arguments(service: Service, *words: str) -> list[str]:
    return [rest for word, rest in service.instructions if word in words]


def program_of(service: Service) -> str:
    """Its entrypoint and command, or else those of its Dockerfile."""
    words = []
    for key in ("entrypoint", "command"):
        words += listed(service.rest.get(key) or service.entry.get(key))
    return " ".join(words) or re.sub(r'[][",]', "", " ".join(arguments(service, "ENTRYPOINT", "CMD")))


def scripts(service: Service, directory: pathlib.Path) -> list[str]:
    """The texts of the shell scripts, and of the script of package.json, that it starts."""
    program, found = program_of(service), []
    names = set(re.findall(r"[\w.-]+\.sh\b", " ".join([program, *arguments(service, "ENTRYPOINT")])))
    if names:
        found += [re.sub(r"(?m)^\s*#.*", "", text) for file, text in sources(directory).items() if file.name in names]
    if script := re.search(r"\b(?:npm|yarn|pnpm) (?:run )?([\w:-]+)", program):
        with contextlib.suppress(OSError, ValueError, LookupError, TypeError):
            found.append(str(json.loads((directory / "package.json").read_bytes())["scripts"][script[1]]))
    return found


def exposed(service: Service) -> list[int]:
    return [int(port) for port in re.findall(r"(?<!\S)(\d+)(?:/tcp)?(?!\S)", " ".join(arguments(service, "EXPOSE")))]


@functools.cache
def sources(context: pathlib.Path) -> dict[pathlib.Path, str]:
    """The files that may name another service, with their texts."""
    found: dict[pathlib.Path, str] = {}
    for parent, folders, names in os.walk(context):
        folders[:] = sorted(name for name in folders if not SKIPPED.fullmatch(name) and len(found) < MOST_FILES)
        for file in (pathlib.Path(parent, name) for name in sorted(names)):
            is_wanted = file.suffix in CODE or SETTINGS.fullmatch(file.name)
            if is_wanted and file.is_file() and os.access(file, os.R_OK) and file.stat().st_size < LARGEST:
                found[file] = file.read_text("utf-8", "replace")
    return found


def own_sources(service: Service, root: pathlib.Path) -> t.Iterator[tuple[str, str]]:
    """Yields the names and texts of the `sources` that it copies or mounts. Builds often share one context."""
    if not (build := build_of(service)):
        return
    patterns = [] if service.source_mounts else sources_of(service.dockerfile, build.args, build.target)
    for file, text in sources(root / build.context).items():
        name = os.path.relpath(file, root / build.context)
        if any(each == "." or fnmatch.fnmatchcase(f"{name}/", f"{each}/*") for each in patterns or ["."]):
            yield name, text
