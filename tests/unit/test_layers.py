# SPDX-License-Identifier: GPL-3.0-or-later
"""A package imports only from the layers below it. docs/design/code.md lists them."""

from __future__ import annotations

import ast
import re

import pytest
from plays import REPOSITORY

PLUGINS = REPOSITORY / "plugins"
PREFIX = "ansible_collections.novacorrente.platform.plugins."
SIDES = ("module_utils", "plugin_utils")


def documented_layers():
    """The layer of each package, counted from the bottom. The controller's packages are above those of the hosts."""
    layers = {}
    page = (REPOSITORY / "docs/design/code.md").read_text(encoding="utf-8")
    for side, section in re.findall(r"(?ms)^## `plugins/(\w+)`(.*?)(?=^## |\Z)", page):
        for number, package in re.findall(r"(?m)^\| (\d+) \| `(\w+)`", section):
            layers[f"{side}.{package}"] = (SIDES.index(side), int(number))
    return layers


LAYERS = documented_layers()


def imports_of(text):
    """The packages of the collection that a file imports, also inside functions."""
    names = []
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            assert not node.level, "a relative import hides its package"
            names += [f"{node.module}.{alias.name}" for alias in node.names]
    return {".".join(name.removeprefix(PREFIX).split(".")[:2]) for name in names if name.startswith(PREFIX)}


def forbidden(package, text):
    others = imports_of(text) - {package}
    return sorted(other for other in others if other not in LAYERS or LAYERS[other] >= LAYERS[package])


def test_the_page_lists_every_package_and_no_file_is_outside_of_one():
    found = set()
    for side in SIDES:
        for file in (PLUGINS / side).rglob("*.py"):
            found.add(".".join(file.relative_to(PLUGINS).parts[:2]))
    assert found == set(LAYERS)


@pytest.mark.parametrize("package", LAYERS)
def test_no_import_leads_upward_or_sideways(package):
    found = {file.name: forbidden(package, file.read_text(encoding="utf-8")) for file in PLUGINS.joinpath(*package.split(".")).glob("*.py")}
    assert found and {name: others for name, others in found.items() if others} == {}


def test_no_plugin_imports_another():
    for file in PLUGINS.glob("*/*.py"):
        assert imports_of(file.read_text(encoding="utf-8")) <= set(LAYERS), file


@pytest.mark.parametrize(
    ("package", "imported", "allowed"),
    [
        ("plugin_utils._apps", "plugin_utils._base.sizes", True),
        ("plugin_utils._base", "module_utils._redis.gate", True),
        ("plugin_utils._base", "plugin_utils._apps.spec", False),
        ("module_utils._redis", "module_utils._mongodb.gate", False),
        ("module_utils._redis", "plugin_utils._base.sizes", False),
        ("plugin_utils._apps", "filter.addresses", False),
    ],
)
def test_the_check_itself(package, imported, allowed):
    assert (not forbidden(package, f"def late():\n    from {PREFIX}{imported} import name")) == allowed
