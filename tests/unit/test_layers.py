# SPDX-License-Identifier: GPL-3.0-or-later
"""A package imports only from the layers below it. docs/design/code.md lists them."""

from __future__ import annotations

import ast
import functools
import graphlib
import re

import pytest
from plays import REPOSITORY

PREFIXES = {"ansible_collections.novacorrente.platform.": "", "corrente.": "cli.corrente."}
MODULES, CONTROLLER, PROGRAMS = SIDES = ("plugins.module_utils", "plugins.plugin_utils", "programs")
COMMAND = "cli.corrente"


def documented_layers():
    """The side of each package, and its layer there, counted from the bottom."""
    layers = {}
    page = (REPOSITORY / "docs/design/code.md").read_text(encoding="utf-8")
    for folder, section in re.findall(r"(?ms)^## `([\w/]+)`(.*?)(?=^## |\Z)", page):
        side = folder.replace("/", ".")
        for number, packages in re.findall(r"(?m)^\| (\d+) \| (.+?) \|", section):
            layers.update({f"{side}.{package}": (side, int(number)) for package in re.findall(r"`(\w+)`", packages)})
    return layers


LAYERS = documented_layers()


@functools.cache
def sources():
    """The syntax tree of each module, by its dotted path in the repository."""
    found = {}
    for folder in ("plugins", "programs", "cli"):
        for file in (REPOSITORY / folder).rglob("*.py"):
            found[".".join(file.relative_to(REPOSITORY).with_suffix("").parts)] = ast.parse(file.read_bytes())
    return found


def modules_in(*packages):
    return [name for name in sources() if name.startswith(tuple(f"{package}." for package in packages))]


def imports_of(module, tree=None):
    """Our modules that it imports, also inside functions and for type checks."""
    names = []
    for node in ast.walk(tree or sources()[module]):
        if isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            source = ".".join(filter(None, [*module.split(".")[: -node.level], node.module]))
            names += [source, *(f"{source}.{alias.name}" for alias in node.names)]
    for prefix, folder in PREFIXES.items():
        names = [folder + name.removeprefix(prefix) if name.startswith(prefix) else name for name in names]
    return set(names) & sources().keys()


def package_of(module):
    return next((package for package in LAYERS if module.startswith(f"{package}.")), "")


def is_allowed(package, module):
    other = package_of(module)
    if other in ("", package):
        return other == package
    (side, layer), (other_side, other_layer) = LAYERS[package], LAYERS[other]
    return other_layer < layer if side == other_side else other_side == MODULES


def test_the_page_lists_every_package_and_no_file_is_outside_of_one():
    assert {package_of(module) or module for module in modules_in(*SIDES)} == set(LAYERS)


@pytest.mark.parametrize("package", LAYERS)
def test_no_import_leads_upward_or_sideways(package):
    for module in modules_in(package):
        assert [other for other in imports_of(module) if not is_allowed(package, other)] == [], module


def test_plugins_and_the_command_import_no_plugin_and_no_program():
    for module in sources().keys() - modules_in(*SIDES):
        allowed = (MODULES, CONTROLLER, *([COMMAND] if module.startswith(COMMAND) else []))
        assert [other for other in imports_of(module) if not other.startswith(allowed)] == [], module


def test_only_verbs_import_verbs():
    verbs = set(modules_in(f"{COMMAND}.commands"))
    assert [module for module in modules_in(COMMAND) if module not in verbs and imports_of(module) & verbs] == []


def test_no_files_import_each_other_in_a_circle():
    graph = {module: imports_of(module) for module in sources()}
    assert f"{COMMAND}.project" in graph[f"{COMMAND}.inventory"]
    assert set(graphlib.TopologicalSorter(graph).static_order()) == set(graph)


def test_one_module_on_the_hosts_addresses_docker():
    naming = re.compile(r"(?<!get_bin_path)[\[(]'docker'|docker\.sock")
    on_hosts = modules_in(MODULES, PROGRAMS, "plugins.modules")
    assert [name for name in on_hosts if naming.search(ast.unparse(sources()[name]))] == [f"{MODULES}._base.docker"]


def test_only_the_clients_open_http_connections():
    """S3 keeps a connection for each thread."""
    opening = {name for name, tree in sources().items() if re.search(r"client\.HTTPS?Connection\(", ast.unparse(tree))}
    assert opening == {f"{MODULES}._base.web", f"{MODULES}._base.https", f"{PROGRAMS}.minio.s3"}


def test_roles_have_python_only_for_releases_and_new_projects():
    files = [str(file.relative_to(REPOSITORY)) for file in REPOSITORY.glob("roles/**/*.py")]
    assert [file for file in files if not re.match(r"roles/(init/|\w+/templates/release/)", file)] == []


@pytest.mark.parametrize(
    ("package", "imported", "allowed"),
    [
        (f"{CONTROLLER}._apps", ".._base.sizes", True),
        (f"{CONTROLLER}._base", "...module_utils._redis.gate", True),
        (f"{CONTROLLER}._base", f"ansible_collections.novacorrente.platform.{CONTROLLER}._apps.spec", False),
        (f"{MODULES}._redis", ".._mongodb.gate", False),
        (f"{MODULES}._redis", "...plugin_utils._base.sizes", False),
        (f"{CONTROLLER}._apps", "...filter.core", False),
        ("programs.backup", "...plugins.module_utils._base.docker", True),
        ("programs.backup", "...plugins.plugin_utils._base.sizes", False),
        ("programs.backup", "..copies.drill", False),
        ("programs.backup", "corrente.text", False),
    ],
)
def test_the_check_itself(package, imported, allowed):
    (found,) = imports_of(f"{package}.file", ast.parse(f"def late():\n    from {imported} import name"))
    assert is_allowed(package, found) == allowed
