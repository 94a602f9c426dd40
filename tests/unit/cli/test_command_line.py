# SPDX-License-Identifier: GPL-3.0-or-later
"""The command's help, and the package that brings it."""

import tomllib

import pytest
from click.testing import CliRunner
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements
from corrente import main


@pytest.mark.parametrize("verb", main.VERBS)
def test_the_help_of_each_verb_has_an_example(verb):
    shown = CliRunner().invoke(main.corrente, [verb, "--help"])
    assert shown.exit_code == 0 and f"corrente {verb}" in shown.output.partition("\n")[2]
    assert f"`{verb}" in (REPOSITORY / "docs/reference/corrente.md").read_text()


def test_the_package_brings_what_the_roles_need():
    stated = tomllib.loads((REPOSITORY / "pyproject.toml").read_text())["project"]["dependencies"]
    needed = requirements.needs_of(map(str, (REPOSITORY / "roles").iterdir()))["python"]
    assert set(needed) <= {each.partition(",")[0] for each in stated}
