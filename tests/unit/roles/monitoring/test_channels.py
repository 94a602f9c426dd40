# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether alerts reach anybody: the warnings, and what Alertmanager's counters say of a test alert."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.filter._status_report import status_report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import channels, delivery
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.prometheus import check_prometheus

URL = "https://example.org/hook"


@pytest.mark.parametrize(
    ("values", "warns"),
    [
        ({}, True),
        ({"prometheus_heartbeat_url": URL}, True),
        ({"platform_alert_email_to": ["a@example.org"]}, True),
        ({"platform_alert_email_to": ["a@example.org"], "platform_alert_smtp_host": "mail"}, False),
        ({"platform_alert_webhook_url": URL}, False),
        ({"prometheus_channels": [{"name": "team", "chat": URL}]}, False),
        ({"prometheus_oncall_people": [{"name": "ana", "ntfy": URL}]}, False),
    ],
)
def test_validation_and_the_status_warn_without_a_channel(values, warns):
    check_prometheus(findings := Findings(), "prometheus", None, ["ops1"], {"ops1": values})
    assert ("ALERTS_NO_CHANNEL" in findings.codes()) == warns
    report = status_report({}, {}, {}, alerting={**values, "group_names": ["prometheus"]})
    assert (channels.NO_CHANNEL in report["text"], report["ok"]) == (warns, True)


def test_without_prometheus_only_an_outside_alertmanager_sends_alerts():
    assert channels.warning_of({"platform_alert_webhook_url": URL}, False) == channels.NO_MONITORING
    assert channels.warning_of({"platform_alertmanager_urls": [URL]}, False) == ""


@pytest.mark.parametrize(
    ("counts", "outcome"),
    [
        pytest.param((0, 0, 0, 0), "", id="not begun"),
        pytest.param((1, 0, 1, 0), "", id="not resolved"),
        pytest.param((2, 0, 2, 0), "delivered", id="at once"),
        pytest.param((2, 0, 5, 3), "delivered", id="after retries"),
        pytest.param((3, 0, 2, 0), "", id="hangs beside two heartbeats"),
        pytest.param((3, 1, 6, 4), "failed by webhook", id="fails beside two heartbeats"),
    ],
)
def test_the_outcome_follows_from_the_counters(counts, outcome):
    names = ("notifications", "notifications_failed", "notification_requests", "notification_requests_failed")
    lines = ['alertmanager_notifications_failed_total{integration="email",reason="other"} 1']
    for name, count in zip(names, counts, strict=True):
        lines.append(f'alertmanager_{name}_total{{integration="webhook"}} {count}')
    assert delivery.outcome_of({"webhook": 1}, delivery.counts_of("\n".join(lines))) == outcome
