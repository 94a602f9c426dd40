# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a test alert to one destination, and reads from Alertmanager's counters whether it was delivered.

Alertmanager counts a notification when it begins, each request when it ends, and a failure when it gives up
(notify/notify.go, RetryStage). The counters name the kind of a destination only, so tests must run one at a time.

Private to this collection.
"""

from __future__ import annotations

import collections
import datetime
import re
import time
import typing as t
import uuid

from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.alerting import TEST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.receivers import Values, receiver

# By the counter's short name and the integration.
Counts = collections.Counter[tuple[str, str]]
# Takes a path, and a body or None.
Ask = t.Callable[[str, object], str]
COUNTER = re.compile(r'^alertmanager_(notification\w+)_total\{integration="(\w+)".*\} (\S+)$', re.MULTILINE)
DELIVERED = "delivered"
# In a cluster, each Alertmanager waits 15 s longer than the one before it, for each of the two messages.
TIMEOUT = 90


def messages_of(given: Values) -> dict[str, int]:
    """How many messages one alert makes, by integration."""
    configs = receiver("", given, urgent=False)
    return {key.removesuffix("_configs"): len(value) for key, value in configs.items() if key != "name"}


def counts_of(metrics: str) -> Counts:
    found: Counts = collections.Counter()
    for name, integration, value in COUNTER.findall(metrics):
        found[name, integration] += int(float(value))
    return found


def outcome_of(messages: t.Mapping[str, int], since: Counts) -> str:
    """Empty while messages are under way. Each is sent twice: firing and resolved."""
    failed = []
    for integration, number in messages.items():
        given_up = since["notifications_failed", integration]
        accepted = since["notification_requests", integration] - since["notification_requests_failed", integration]
        if accepted + given_up < since["notifications", integration]:
            return ""
        if given_up:
            failed.append(integration)
        elif accepted < 2 * number:
            return ""
    return f"failed by {' and '.join(failed)}" if failed else DELIVERED


def send(ask: Ask, platform: str, label: str, messages: t.Mapping[str, int]) -> str:
    """Returns the outcome. The alert of a killed run ends by itself after 5 minutes."""
    alert = {
        "labels": {"alertname": TEST, "severity": "info", "platform": platform, "to": label, "run": uuid.uuid4().hex},
        "annotations": {"summary": f"This is a test of {label}. No action is needed."},
    }
    before = counts_of(ask("/metrics", None))
    ask("/api/v2/alerts", [alert])
    deadline, is_firing = time.monotonic() + TIMEOUT, True
    while time.monotonic() < deadline:
        time.sleep(0.5)
        since = counts_of(ask("/metrics", None)) - before
        if is_firing and any(since["notifications", integration] for integration in messages):
            # In the past also for a host whose clock is behind.
            ended = datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=1)
            ask("/api/v2/alerts", [{**alert, "endsAt": ended.isoformat()}])
            is_firing = False
        if outcome := outcome_of(messages, since):
            return outcome
    return f"not confirmed within {TIMEOUT} s; check the silences"
