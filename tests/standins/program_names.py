# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the tests find a module of programs/ for another process, in this checkout and in the released commits."""

from __future__ import annotations

import pathlib
import subprocess

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]
COLLECTIONS = REPOSITORY / ".ansible/collections"
PACKAGE = "ansible_collections.novacorrente.platform.programs"
# Up to 0.3.0 the programs were packages in this directory, with symbolic links into plugins/.
RELEASED = "roles/backup/files"
EARLIEST = {"b96ef1f": "roles/backup/templates/files/usr/local/lib/platform"}
RELEASED_NAMES = {"neo4j.client": "neo4j_member", "redis.copying": "redis_copy"}


def python_path(commit: str, folder: pathlib.Path) -> pathlib.Path:
    """A released commit is unpacked below ``folder``. An empty one stands for this checkout."""
    if not commit:
        return COLLECTIONS
    if subprocess.check_output(["git", "ls-tree", commit, "programs"], cwd=REPOSITORY):
        home = folder / commit / PACKAGE.rpartition(".")[0].replace(".", "/")
        if not home.exists():
            home.mkdir(parents=True)
            archive = subprocess.check_output(["git", "archive", commit, "programs", "plugins"], cwd=REPOSITORY)
            subprocess.run(["tar", "x", "-C", home], input=archive, check=True)
        return folder / commit
    packages = EARLIEST.get(commit, RELEASED)
    if not (folder / commit).exists():
        (folder / commit).mkdir()
        archive = subprocess.check_output(["git", "archive", commit, packages, "plugins"], cwd=REPOSITORY)
        subprocess.run(["tar", "x", "-C", folder / commit], input=archive, check=True)
    return folder / commit / packages


def module_in(path: str | pathlib.Path, name: str) -> str:
    """The full name of a module such as `backup.jobs`, for a ``path`` from python_path."""
    if pathlib.Path(path, "ansible_collections").exists():
        return f"{PACKAGE}.{name}"
    package, module = name.split(".")
    if package == "commands":
        return f"platform_{module}"
    if package not in ("backup", "backup_base"):
        module = RELEASED_NAMES.get(name, f"{package}_{module}".removesuffix("_backup"))
    return f"platform_backup.{module}"
