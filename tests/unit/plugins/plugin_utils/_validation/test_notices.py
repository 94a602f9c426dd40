# SPDX-License-Identifier: GPL-3.0-or-later
"""An inventory is told once what it lacks."""

from __future__ import annotations

import pytest
from ansible import constants

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import notices
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings

LACKING = ["platform_observability"]


def shown(stated, directory):
    notices.check_protections(findings := Findings(), stated, str(directory))
    notices.remember(findings.sorted(), str(directory))
    return [finding.variable for finding in findings.sorted()]


@pytest.mark.parametrize(("stated", "lacking"), [([], LACKING), (["platform_self_healing"], []), (LACKING, [])])
def test_what_is_undecided_is_shown_once(tmp_path, stated, lacking):
    assert [shown(stated, tmp_path), shown(stated, tmp_path)] == [lacking, []]


def test_an_inventory_that_cannot_be_written_to_is_told_again(tmp_path):
    (tmp_path / ".platform").touch()
    assert shown([], tmp_path) == shown([], tmp_path) == LACKING


def test_the_empty_marker_of_an_earlier_release_is_read(tmp_path):
    (tmp_path / ".platform/notices").mkdir(parents=True)
    (tmp_path / ".platform/notices" / LACKING[0]).touch()
    assert shown([], tmp_path) == []


@pytest.mark.parametrize(("short", "heading"), [(True, []), (False, ["Validation: 0 errors and 1 warning."])])
def test_a_warning_is_shown_in_full_once_and_then_in_one_line(tmp_path, monkeypatch, short, heading):
    def validated(run, days=30, hosts=("a",)):
        (tmp_path / run).mkdir(exist_ok=True)
        monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path / run))
        findings = [Finding("CA_EXPIRES", "warning", f"It expires in {days} days.", list(hosts), fix="Replace it.")]
        # The order of the two does not matter.
        notices.remember(findings, str(tmp_path))
        return notices.warnings_text(findings, str(tmp_path), short).splitlines()

    assert "Replace it." in validated("first")[-1]
    assert validated("first") == heading
    assert validated("second", days=29) == [*heading, "Warnings: CA_EXPIRES. `corrente doctor` explains them."]
    assert validated("second") == heading
    assert "Replace it." in validated("third", hosts=["a", "b"])[-1]
