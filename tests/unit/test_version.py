# SPDX-License-Identifier: GPL-3.0-or-later
"""galaxy.yml has the version, and every other place agrees with it."""

from __future__ import annotations

import pathlib
import re
import tomllib

import pytest
import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]


def text_of(name):
    return (ROOT / name).read_text(encoding="utf-8")


VERSION = yaml.safe_load(text_of("galaxy.yml"))["version"]
RELEASES = set(yaml.safe_load(text_of("changelogs/changelog.yaml"))["releases"])


def test_the_python_package_reads_the_same_version():
    package = tomllib.loads(text_of("pyproject.toml"))
    source = package["tool"]["hatch"]["version"]
    assert "version" in package["project"]["dynamic"]
    assert re.search(source["pattern"], text_of(source["path"]))["version"] == VERSION


def test_the_changelog_ends_with_this_version_or_has_its_fragments():
    assert max(RELEASES | {VERSION}, key=lambda version: tuple(map(int, version.split(".")))) == VERSION
    if VERSION in RELEASES:
        assert f"## v{VERSION}\n" in text_of("CHANGELOG.md").replace("\\", "")
    else:
        assert list(ROOT.glob("changelogs/fragments/*.yml"))


@pytest.mark.parametrize("pattern", ["plugins/*/*.py", "plugins/*/*.yml", "roles/*/meta/argument_specs.yml"])
def test_version_added_names_a_release(pattern):
    places = {}
    for path in ROOT.glob(pattern):
        for version in re.findall(r"version_added: ['\"]?([\d.]+)", text_of(path)):
            places[version] = path
    assert places
    assert set(places) <= RELEASES | {VERSION}, places


def test_a_new_project_installs_no_other_release():
    defaults = yaml.safe_load(text_of("roles/init/defaults/main.yml"))
    assert defaults["init_collection_version"] in ("main", f"v{VERSION}")


def test_the_execution_environment_leaves_the_version_to_the_project():
    definition = yaml.safe_load(text_of("execution-environment.yml"))
    assert "galaxy" not in definition["dependencies"] and "novacorrente" not in str(definition)
