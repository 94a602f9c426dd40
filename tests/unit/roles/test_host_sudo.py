# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of people suit the sudo that the host has."""

import pytest
from templates import render


@pytest.mark.parametrize(("version", "expressions"), [("Sudo version 1.9.16p2", 2), ("sudo-rs 0.2.13", 0)])
def test_sudo_rs_gets_no_regular_expressions(version, expressions):
    given = {"__host_sudo": {"stdout": version}, "platform_people": [{"name": "ana", "role": "deployer"}]}
    rules = render("host", "etc/sudoers.d/61-platform-people", "people", **given)
    assert rules.count("^") == rules.count(", \\\n") == expressions
    assert "ana ALL=(root) NOPASSWD: PLATFORM_DEPLOYER" in rules.splitlines()
