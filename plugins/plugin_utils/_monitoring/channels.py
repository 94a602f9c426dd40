# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who gets alerts. Pure.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring.receivers import KINDS, Values

NO_CHANNEL = "No alert channel is set, so alerts reach nobody."
NO_MONITORING = "The group prometheus has no host, so there are no alerts."
FIX = "Set prometheus_channels (docs/guides/monitoring.md). After site.yml, test them with playbooks/alert_test.yml."


def is_set(values: Values, name: str) -> bool:
    try:
        return bool(values.get(name))
    except Exception:  # a template may need defaults that only a role has
        return True


def has_channel(values: Values) -> bool:
    """Tells whether alerts reach somebody. The heartbeat gets none."""
    if is_set(values, "platform_alert_smtp_host") and is_set(values, "platform_alert_email_to"):
        return True
    names = ("prometheus_channels", "prometheus_oncall_people", "platform_alert_webhook_url")
    return any(is_set(values, name) for name in names)


def warning_of(values: Values, has_prometheus: bool) -> str:
    """The channels of an Alertmanager outside the platform are not known."""
    if has_prometheus:
        return "" if has_channel(values) else f"{NO_CHANNEL} {FIX}"
    return "" if is_set(values, "platform_alertmanager_urls") else NO_MONITORING


def destinations(channels: t.Sequence[Values], people: t.Sequence[Values]) -> dict[str, Values]:
    """By the label `to` of their test alert. A channel and a person may have the same name."""
    found = {f"channel/{channel['name']}": channel for channel in channels if any(map(channel.get, KINDS))}
    return found | {f"person/{person['name']}": person for person in people}
