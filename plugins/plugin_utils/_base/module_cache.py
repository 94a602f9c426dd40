# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the collection's modules from a copy that stays on the host (docs/design/rollouts.md, "The module cache").

Ansible packs, sends and compiles a module again for each task, which takes longer than most steps of a rollout.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import io
import json
import pathlib
import typing as t
import zipfile

import ansible.module_utils
from ansible import constants
from ansible.executor.module_common import _BuiltModule
from ansible.module_utils.common.json import Direction, get_module_encoder
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.release import __version__ as ansible_version

PLUGINS = pathlib.Path(__file__).resolve().parents[2]
LAUNCHER = PLUGINS / "plugin_utils" / "_base" / "module_launcher.py"
PACKAGE = "ansible_collections/novacorrente/platform/plugins"
PROFILE = "legacy"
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


class CachedModuleAction(ActionBase):
    """An action whose modules run from the host's copy. If the host cannot keep one, they run in the usual way."""

    # The interpreter, while a module runs from the copy, and the archive, while the host lacks it.
    _python = ""
    _archive = ""

    def _execute_module(self, *args: t.Any, **kwargs: t.Any) -> t.Any:
        self._python, self._archive = self._find_python(kwargs.get("task_vars") or {}), ""
        result = super()._execute_module(*args, **kwargs)
        if result.get("module_cache") == "missing":
            self._archive = archive()
            result = super()._execute_module(*args, **kwargs)
        self._python = ""
        return super()._execute_module(*args, **kwargs) if "module_cache" in result else result

    def _find_python(self, variables: t.Mapping[str, t.Any]) -> str:
        """The host's interpreter. Empty if the copy is not to be used, or Ansible has yet to discover one."""
        wanted = boolean(self._templar.template(variables.get("platform_module_cache", True)), strict=False)
        if not wanted or self._task.async_val or not self._is_pipelining_enabled("new"):
            return ""
        if self._task.delegate_to:
            variables = variables["ansible_delegated_vars"][self._task.delegate_to]
        python = str(self._templar.template(constants.config.get_config_value("INTERPRETER_PYTHON", variables=variables)))
        if python.startswith("auto"):
            return str(variables.get("ansible_facts", {}).get("discovered_interpreter_python", ""))
        return python.strip()

    def _configure_module(self, module_name: str, module_args: t.Any, task_vars: t.Any) -> t.Any:
        if not self._python:
            return super()._configure_module(module_name, module_args, task_vars)
        name = module_name.rpartition(".")[2]
        encoder = get_module_encoder(PROFILE, Direction.CONTROLLER_TO_MODULE)
        arguments = json.dumps({"ANSIBLE_MODULE_ARGS": module_args}, cls=encoder)
        call = (f"{PACKAGE.replace('/', '.')}.modules.{name}", arguments, version(), self._archive)
        text = f"{LAUNCHER.read_text(encoding='utf-8')}\nlaunch(*{call!a})\n"
        # Ansible's own class, since each version asks more of a packed module.
        packed = _BuiltModule(
            b_module_data=text.encode(),
            module_style="new",
            shebang=f"#!{self._python}",
            serialization_profile=PROFILE,
        )
        return packed, str(PLUGINS / "modules" / f"{name}.py")
