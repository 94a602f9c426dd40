# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory is told once what it lacks."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import notices
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

BOTH = ["platform_observability", "platform_security_profile"]


def shown(stated, directory):
    notices.check_protections(findings := Findings(), stated, str(directory))
    notices.remember(findings.sorted(), str(directory))
    return [finding.variable for finding in findings.sorted()]


@pytest.mark.parametrize(("stated", "lacking"), [([], BOTH), (["edge_waf_mode"], BOTH[:1]), (BOTH, [])])
def test_what_is_undecided_is_shown_once(tmp_path, stated, lacking):
    assert [shown(stated, tmp_path), shown(stated, tmp_path)] == [lacking, []]


def test_an_inventory_that_cannot_be_written_to_is_told_again(tmp_path):
    (tmp_path / ".platform").touch()
    assert shown([], tmp_path) == shown([], tmp_path) == BOTH
