# SPDX-License-Identifier: GPL-3.0-or-later
"""The report for a person."""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report


def test_the_report_is_for_a_person() -> None:
    findings = Findings()
    findings.add("ZONE_UNKNOWN", "data1 is in zone 'd'.", ["data1"], variable="platform_zone", value="'d'", accepted="one of a, b", fix="Correct it.")
    findings.add("CA_EXPIRES_SOON", "soon", ["data1", "data2"])
    text = report(findings.sorted(), ["data1", "data2"])
    assert text.splitlines()[0] == "Validation: 1 error and 1 warning."
    assert "ERROR ZONE_UNKNOWN on data1" in text and "accepted: one of a, b" in text and "WARNING CA_EXPIRES_SOON on all hosts" in text
