# SPDX-License-Identifier: GPL-3.0-or-later
"""The command, the package, the scripts and CI accept the same versions of Python and ansible-core."""

import pathlib
import re
import sys
import tomllib

import pytest
import yaml
from packaging.requirements import Requirement
from packaging.specifiers import SpecifierSet

from corrente import main, python_version
from corrente.errors import Failure
from corrente.python_version import NEWEST, OLDEST

ROOT = pathlib.Path(__file__).resolve().parents[2]
ACCEPTED = [f"3.{minor}" for minor in range(OLDEST[1], NEWEST[1] + 1)]


def text_of(name):
    return (ROOT / name).read_text()


def core_in(name, python):
    """Returns the versions of ansible-core that a file of requirements allows with a version of Python."""
    environment = {"python_version": python, "python_full_version": f"{python}.0"}
    found = map(Requirement, re.findall(r"(?m)^ansible-core\b.*", text_of(name)))
    (only,) = [each for each in found if each.marker.evaluate(environment)]
    return only.specifier


@pytest.mark.parametrize("version", [(3, OLDEST[1] - 1), (3, NEWEST[1] + 1), (4, 0)])
def test_the_command_stops_on_another_python_and_says_how_to_install(monkeypatch, version):
    monkeypatch.setattr(sys, "version_info", (*version, 0, "final", 0))
    with pytest.raises(Failure, match=rf"(?s)This is Python {version[0]}.{version[1]}\..*--python {ACCEPTED[-1]} "):
        main.prepare()


def test_the_package_and_the_scripts_accept_what_the_command_does():
    required = SpecifierSet(tomllib.loads(text_of("pyproject.toml"))["project"]["requires-python"])
    assert [f"3.{minor}" for minor in range(30) if f"3.{minor}.1" in required] == ACCEPTED
    assert [f"3.{minor}" for minor in range(30) if not python_version.refusal((3, minor))] == ACCEPTED
    for name in ("tools/find-python", "tools/python_packages.py", "roles/init/files/ci"):
        assert f"{OLDEST} <= sys.version_info[:2] <= {NEWEST}" in text_of(name), name


def test_ci_has_the_oldest_and_the_newest_versions_that_are_accepted():
    rows = yaml.safe_load(text_of(".github/workflows/ci.yml"))["jobs"]["checks"]["strategy"]["matrix"]["include"]
    required = SpecifierSet(yaml.safe_load(text_of("meta/runtime.yml"))["requires_ansible"])
    cores = [f"2.{minor}" for minor in range(40) if f"2.{minor}.1" in required]
    assert rows[0] == {"core": cores[0], "python": ACCEPTED[0]}
    assert rows[-1] == {"core": cores[-1], "python": ACCEPTED[-1]}
    for row in rows:
        locked = str(core_in("requirements.txt", row["python"])).removeprefix("==")
        of_projects = core_in("roles/init/files/requirements.txt.j2", row["python"])
        assert locked.startswith(f"{row['core']}.") and locked in of_projects
        assert all(f"2.{minor}.1" in required for minor in range(40) if f"2.{minor}.1" in of_projects)
