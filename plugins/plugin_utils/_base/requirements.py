# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller lacks. A role names what it needs there in meta/controller.yml.

Private to this collection.
"""

from __future__ import annotations

import importlib.metadata
import importlib.util
import os
import re
import shlex
import shutil
import sys
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import read_yaml

KINDS = ("python", "programs", "collections")
Needs = t.Mapping[str, t.Sequence[str]]


def needs_of(roles: t.Iterable[str]) -> Needs:
    """``roles`` are directories."""
    files = [read_yaml(path) for role in roles if os.path.isfile(path := os.path.join(role, "meta", "controller.yml"))]
    return {kind: sorted({item for file in files for item in file.get(kind, ())}) for kind in KINDS}


def numbers(version: str) -> list[int]:
    return [int(part) for part in re.findall(r"\d+", version)]


def has_package(requirement: str) -> bool:
    name, _sign, least = requirement.partition(">=")
    try:
        return numbers(importlib.metadata.version(name)) >= numbers(least)
    except importlib.metadata.PackageNotFoundError:
        return False


def has_collection(name: str) -> bool:
    try:
        return importlib.util.find_spec(f"ansible_collections.{name}") is not None
    except ImportError:
        return False


def commands(needs: Needs) -> list[str]:
    """The commands that install all that is missing."""
    ways: dict[str, tuple[t.Callable[[str], object], list[str]]] = {
        "python": (has_package, [sys.executable, "-m", "pip", "install"]),
        "programs": (shutil.which, ["brew", "install"] if sys.platform == "darwin" else ["sudo", "apt", "install"]),
        "collections": (has_collection, ["ansible-galaxy", "collection", "install"]),
    }
    missing = {kind: [item for item in needs.get(kind, ()) if not present(item)] for kind, (present, _command) in ways.items()}
    return [shlex.join([*ways[kind][1], *items]) for kind, items in missing.items() if items]
