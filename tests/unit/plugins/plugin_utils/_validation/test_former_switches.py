# SPDX-License-Identifier: GPL-3.0-or-later
"""A switch that is now always on may still be true, and is refused by name if it is false."""

from owner_system import prod

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.former_switches import ALWAYS_ON


def test_the_value_that_init_has_written_is_accepted(tmp_path):
    assert prod(tmp_path, **dict.fromkeys(ALWAYS_ON, True)).findings() == []


def test_the_old_mode_is_refused_with_its_step(tmp_path):
    found = prod(tmp_path, **dict.fromkeys(ALWAYS_ON, "no")).findings()
    assert {(each.code, each.level) for each in found} == {("VARIABLE_REMOVED", "error")}
    assert {each.variable: each.fix for each in found} == ALWAYS_ON
