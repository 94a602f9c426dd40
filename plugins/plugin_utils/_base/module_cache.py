# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs the copy of the collection's modules that stays on each host, and from which sessions run them."""

from __future__ import annotations

import base64
import functools
import hashlib
import io
import pathlib
import zipfile

import ansible.module_utils
from ansible.release import __version__ as ansible_version

PLUGINS = pathlib.Path(__file__).resolve().parents[2]
LAUNCHER = PLUGINS / "plugin_utils" / "_base" / "module_launcher.py"
PACKAGE = "ansible_collections/novacorrente/platform/plugins"
# A driver's answer if the connection has failed. The call may have been made.
LOST = {"failed": True, "lost": True, "msg": "It cannot be reached any more."}


def python_files(folder: pathlib.Path, name: str) -> dict[str, bytes]:
    return {f"{name}/{path.relative_to(folder)}": path.read_bytes() for path in sorted(folder.rglob("*.py"))}


def own_files() -> dict[str, bytes]:
    modules = python_files(PLUGINS / "modules", f"{PACKAGE}/modules")
    return modules | python_files(PLUGINS / "module_utils", f"{PACKAGE}/module_utils")


@functools.cache
def version() -> str:
    """The name of the copy. It changes with any of its files."""
    digest = hashlib.sha256(ansible_version.encode())
    for name, content in own_files().items():
        digest.update(name.encode() + hashlib.sha256(content).digest())
    return digest.hexdigest()[:24]


def archive() -> str:
    """The modules and all that they import, as a ZIP file in base64."""
    library = python_files(pathlib.Path(ansible.module_utils.__path__[0]), "ansible/module_utils")
    files = own_files() | {name: text for name, text in library.items() if "/facts/" not in name}
    for name in list(files):
        for folder in pathlib.PurePosixPath(name).parents[:-1]:
            files.setdefault(f"{folder}/__init__.py", b"")
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as output:
        for name, content in files.items():
            output.writestr(name, content)
    return base64.b64encode(packed.getvalue()).decode()
