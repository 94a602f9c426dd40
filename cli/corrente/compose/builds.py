# SPDX-License-Identifier: GPL-3.0-or-later
"""What the Dockerfile and the source code of a service tell about it."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t

from corrente.compose.model import Service, Stack

SETTINGS = re.compile(r"(?!.*compose|.*lock\b).*(\.(conf|cfg|ini|toml|ya?ml|properties|template|json|sh)|file)")
CODE = {".py", ".js", ".jsx", ".ts", ".tsx", ".vue", ".rb", ".php", ".go", ".rs", ".java", ".cs", ".ex"}
SKIPPED = re.compile(r"\..*|node_modules|vendor|venv|inventories|playbooks|tests?|docs?|dist|target")
MOST_FILES, LARGEST = 2000, 100_000


def options_of(service: Service) -> dict[str, t.Any]:
    given = service.rest.get("build")
    return {"context": given} if isinstance(given, str) else {"context": ".", **given} if given else {}


def instructions(service: Service, stack: Stack) -> list[tuple[str, str]]:
    """Of the stage that is built, after those of the stages that it begins with. Empty without a Dockerfile."""
    options = options_of(service)
    file = stack.directory / options.get("context", ".") / options.get("dockerfile", "Dockerfile")
    if not options or not file.is_file():
        return []
    text = re.sub(r"\\[ \t]*\n", " ", file.read_text("utf-8-sig", "replace"))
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


def exposed(service: Service) -> list[int]:
    return [int(port) for port in re.findall(r"(?<!\S)(\d+)(?:/tcp)?(?!\S)", " ".join(arguments(service, "EXPOSE")))]


def sources(context: pathlib.Path) -> t.Iterator[str]:
    """The texts of the files that may name another service."""
    count = 0
    for parent, folders, names in os.walk(context):
        folders[:] = sorted(name for name in folders if not SKIPPED.fullmatch(name))
        for file in (pathlib.Path(parent, name) for name in sorted(names)):
            is_wanted = file.suffix in CODE or SETTINGS.fullmatch(file.name)
            if is_wanted and file.is_file() and os.access(file, os.R_OK) and file.stat().st_size < LARGEST:
                yield file.read_text("utf-8", "replace")
                count += 1
        if count > MOST_FILES:
            return
