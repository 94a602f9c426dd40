# SPDX-License-Identifier: GPL-3.0-or-later
"""Mail settings that only some senders can use."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.mail import PREFIX, check_mail

USUAL = {"host": "mail.example.org", "port": 587, "security": "starttls", "username": "ana", "password": "canary"}


@pytest.mark.parametrize(
    ("changes", "has_alertmanager", "named"),
    [
        ({}, True, []),
        ({"port": "465", "security": "tls"}, True, []),
        ({"port": 465}, False, ["security"]),
        ({"port": 465, "host": ""}, True, []),
        ({"port": 2465, "security": "tls"}, True, ["security"]),
        ({"port": 2465, "security": "tls"}, False, []),
        ({"security": "none"}, True, ["security"]),
        ({"security": "none", "host": "localhost"}, True, []),
        ({"security": "none", "username": ""}, True, []),
        ({"password": "canary-ç"}, True, ["password"]),
    ],
)
def test_a_setting_that_loses_mail_is_refused(changes, has_alertmanager, named):
    findings, values = Findings(), {PREFIX + name: value for name, value in (USUAL | changes).items()}
    check_mail(findings, {"ops1": values}, has_alertmanager)
    assert [(each.level, each.variable) for each in findings.sorted()] == [("error", PREFIX + name) for name in named]
    assert "canary" not in str(findings.sorted())
