# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that a host gets of programs/ (docs/design/code.md, "Delivery"). Private to this collection."""

from __future__ import annotations

import ast
import functools
import pathlib
import typing as t

from ...module_utils._base.tree import TreeFile

COLLECTION = pathlib.Path(__file__).absolute().parents[3]
PROBE = "programs/probe/run.py"
PROBE_HERE = str(COLLECTION / PROBE)
LIBRARY = "usr/local/lib/platform/programs"
# Not a shell script: validation recognizes a service on its port by the name of this file.
LAUNCHER = """#!/usr/bin/python3 -I
# Managed by Ansible, collection novacorrente.platform: changes made here are overwritten.
import runpy
import sys

sys.path.insert(0, "/{library}")
runpy.run_module("{module}", run_name="__main__")
"""


class Program(t.NamedTuple):
    """``commands`` has a module for each path below /usr/local. ``by_name`` has the files that no import names."""

    commands: t.Mapping[str, str]
    by_name: t.Sequence[str] = ()


PROGRAMS = {
    "backup": Program(
        {
            "sbin/platform-backup": "commands.backup",
            "sbin/platform-copy": "commands.copies",
            "lib/platform/platform-backup-wal": "postgresql.collector",
        }
    ),
    "certificates": Program({"lib/platform/platform-certificates": "commands.certificates"}),
    "halt": Program({"lib/platform/docker-halt": "commands.docker_halt"}),
    "job": Program({"lib/platform/platform-job": "commands.job"}),
    "move": Program({"sbin/platform-move": "commands.move"}, ["*/moved.py"]),
    "neo4j": Program({"sbin/platform-neo4j": "commands.neo4j"}),
    "ops": Program(
        {"lib/platform/platform-run": "commands.run", "lib/platform/platform-view": "commands.view"},
        ["ops/*.py", "*/db.py"],
    ),
    "registry_copy": Program({"lib/platform/registry-copy": "commands.registry_copy"}),
    "registry_route": Program({"lib/platform/registry-route": "commands.registry_route"}),
    "volumes": Program({"sbin/platform-volumes": "commands.volumes"}),
    "watch": Program({"bin/platform-watch": "commands.watch"}, ["watch/*.py"]),
}


@functools.cache
def imported_by(file: pathlib.Path) -> list[pathlib.Path]:
    """The files that its relative imports name, also those inside functions."""
    found = []
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.ImportFrom) and node.level:
            source = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
            found += [source / each.name for each in node.names] if source.is_dir() else [source]
    return [path.with_suffix(".py") for path in found]


def sources_of(patterns: t.Iterable[str]) -> list[pathlib.Path]:
    """These files of programs/ and all that they import, relative to the collection."""
    pending = [file for pattern in patterns for file in COLLECTION.glob(f"programs/{pattern}")]
    found = set()
    while pending:
        file = pending.pop()
        if file not in found:
            found.add(file)
            pending += imported_by(file)
    return sorted(file.relative_to(COLLECTION) for file in found)


def files_of(name: str) -> list[TreeFile]:
    """The commands come last, so that none is installed before what it imports."""
    program, package, files = PROGRAMS[name], f"platform_{name}", []
    entries = [f"{module.replace('.', '/')}.py" for module in program.commands.values()]
    for path in sources_of([*entries, *program.by_name]):
        files.append(TreeFile(f"{LIBRARY}/{package}/{path}", (COLLECTION / path).read_bytes()))
    for command, module in program.commands.items():
        text = LAUNCHER.format(library=LIBRARY, module=f"{package}.programs.{module}")
        files.append(TreeFile(f"usr/local/{command}", text.encode(), "0755"))
    return files
