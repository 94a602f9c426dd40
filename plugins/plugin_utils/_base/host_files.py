# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders a role's trees of files, and makes the options of the module files, for its action and for the engine."""

from __future__ import annotations

import dataclasses
import hmac
import json
import os
import typing as t

from ...module_utils._base.tree import TreeFile
from . import programs
from .render import pack, read_extra, read_variable, render_files

# Part of each request, so that the module runs once for trees that it wrote before it registered certificates.
FORMAT = 3
MODE = "0644"
# The options that say how a tree is rendered. The host does not get them.
RENDERING = ("mode", "modes", "extra_files", "files_from", "program", "tree")
TREE = {
    "tree": {"type": "str", "default": "files"},
    "name": {"type": "str"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str", "default": MODE},
    "modes": {"type": "dict", "default": {}},
    "extra_files": {"type": "list", "elements": "dict", "default": []},
    "files_from": {"type": "str"},
    "program": {"type": "str", "choices": list(programs.PROGRAMS)},
    "absent": {"type": "list", "elements": "str", "default": []},
    "directories": {"type": "list", "elements": "dict", "default": []},
    "validate": {"type": "dict", "default": {}},
    "reactions": {"type": "list", "elements": "dict", "default": []},
}
ARGUMENTS = {**TREE, "before": {"type": "list", "elements": "dict", "default": [], "options": TREE}}
Options = dict[str, t.Any]


def options_of(given: t.Mapping[str, t.Any], files: t.Sequence[TreeFile], key: str) -> dict[str, t.Any]:
    """Adds the `payload`, and the `request` that the host keeps. With the ``key``, that gives away no secret."""
    options = {name: value for name, value in given.items() if name not in RENDERING}
    text = json.dumps([FORMAT, options, [(item.path, item.mode, item.digest) for item in files]], sort_keys=True)
    return {**options, "payload": pack(files), "request": hmac.new(key.encode(), text.encode(), "sha256").hexdigest()}


@dataclasses.dataclass
class Renderer:
    """Renders the trees of the role in the directory ``role``. Templates get the ``typed`` form of the variables."""

    role: str
    loader: t.Any
    templar: t.Any
    variables: t.Mapping[str, t.Any]
    typed: t.Callable[[], dict[str, t.Any]]

    def call(self, given: Options, valid: Options, is_intact: t.Callable[[str, str], bool]) -> Options:
        """Returns the module's options, or nothing if each tree ``is_intact`` by its name and request.

        ``valid`` is ``given`` with the types and defaults of ARGUMENTS.
        """
        own = dict(given)
        pairs = [*zip(own.pop("before", ()), valid["before"], strict=True), (own, valid)]
        trees = [self.tree(*pair) for pair in pairs]
        due = [tree for tree in trees if not is_intact(tree["name"], tree["request"])]
        return {**due[-1], "before": due[:-1]} if due else {}

    def tree(self, given: Options, valid: Options) -> Options:
        def mode_of(path: str) -> str:
            return str(valid["modes"].get(path, valid["mode"]))

        base = os.path.join(self.role, "templates", valid["tree"])
        files = programs.files_of(valid["program"]) if valid["program"] else []
        files += render_files(self.loader, self.templar, base, self.typed, mode_of)
        files += read_extra(valid["extra_files"], mode_of)
        files += read_variable(self.templar, valid["files_from"], self.variables, mode_of)
        key = str(self.templar.template(self.variables.get("platform_ca_passphrase", "")))
        return options_of({"name": os.path.basename(self.role), **given}, files, key)
