# SPDX-License-Identifier: GPL-3.0-or-later
"""What hosts answered."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.preflight import check_preflight_result
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import only


@pytest.mark.parametrize(
    ("text", "fix"),
    [
        ("ssh: connect to host 192.0.2.31 port 22: Connection timed out", "is up"),
        ("ssh: connect to host 192.0.2.31 port 22: Connection refused", "SSH server"),
        ("operator@192.0.2.31: Permission denied (publickey).", "authorized_keys"),
        ("Timeout (12s) waiting for privilege escalation prompt", "sudo.ws"),
        ("Host key verification failed.", "known_hosts"),
        ("Could not resolve hostname data1: Name or service not known", "resolvable"),
    ],
)
def test_unreachable_hosts(text: str, fix: str) -> None:
    findings = Findings()
    values = {"ansible_host": "192.0.2.31", "ansible_user": "operator", "ansible_port": 22}
    check_preflight_result(findings, "data1", values, {"unreachable": True, "msg": text})
    finding = only(findings, "HOST_UNREACHABLE")
    assert "operator at 192.0.2.31, port 22" in finding.message and text in finding.message and fix in str(finding.fix)


def test_answers_of_hosts_are_taken_over() -> None:
    findings = Findings()
    check_preflight_result(findings, "a", {}, {})
    check_preflight_result(findings, "b", {}, {"skipped": True})
    check_preflight_result(findings, "c", {}, {"failed": True, "msg": "MODULE FAILURE"})
    check_preflight_result(findings, "d", {}, {"findings": [{"code": "DISK_FULL", "level": "error", "message": "full", "hosts": []}]})
    assert [(finding.code, finding.hosts) for finding in findings.sorted()] == [("PREFLIGHT_FAILED", ["c"]), ("DISK_FULL", ["d"])]
