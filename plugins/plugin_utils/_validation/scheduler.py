# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of the preset scheduler, after pipeline/settings.py of the example. The workers read the same settings."""

from __future__ import annotations

import typing as t

from .._base.values import Hosts
from .findings import Findings
from .preset_settings import check_job_limits, check_not_null, refuse
from .tier import Tier


def check_scheduler(findings: Findings, _name: str, _tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    for host in members:
        check_job_limits(findings, host, hosts[host])
        check_not_null(findings, host, hosts[host], ["scheduler_sentinels"])
        url = str(hosts[host].get("platform_alert_webhook_url") or "")
        if url and not url.startswith(("https://", "http://")):
            accepted = "a URL that begins with https:// or http://"
            refuse(findings, host, "platform_alert_webhook_url", "is no URL", accepted)
