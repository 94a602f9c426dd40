# SPDX-License-Identifier: GPL-3.0-or-later
"""A switch that is now always on may still be true, and is refused by name if it is false."""

import re

import pytest
from owner_system import prod
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.clusters import check_unused_groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.former_switches import ALWAYS_ON


def test_the_value_that_init_has_written_is_accepted(tmp_path):
    assert prod(tmp_path, **dict.fromkeys(ALWAYS_ON, True)).findings() == []


def test_the_old_mode_is_refused_with_its_step(tmp_path):
    found = prod(tmp_path, **dict.fromkeys(ALWAYS_ON, "no")).findings()
    assert {(each.code, each.level) for each in found} == {("VARIABLE_REMOVED", "error")}
    assert {each.variable: each.fix for each in found} == ALWAYS_ON


def test_no_role_reads_them():
    """They have no default, so a template would fail in a new project."""
    names = re.compile(rf"\b({'|'.join(ALWAYS_ON)})\b")
    files = [*REPOSITORY.glob("roles/**/*.yml"), *REPOSITORY.glob("roles/**/*.j2")]
    assert [file for file in files if names.search(file.read_text())] == []


@pytest.mark.parametrize(("switch", "codes"), [(None, ["GROUP_UNUSED"]), (False, [])])
def test_a_tier_of_the_users_may_still_have_a_switch(switch, codes):
    known = {"cache": {"title": "the cache", "enabled": {"variable": "with_cache", "default": False}}}
    check_unused_groups(findings := Findings(), {"cache": ["a"]}, known, lambda _host, _name: switch)
    assert findings.codes() == codes
