# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Protections that new projects have and an inventory has not decided on. Each is reported once.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.places import HIDDEN
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings

CODE = "PROTECTION_OFF"


class Notice(t.NamedTuple):
    """An inventory that sets `variable` or one of `others`, to any value, has decided."""

    variable: str
    others: tuple[str, ...]
    default: str
    message: str
    fix: str


NOTICES = (
    Notice(
        "platform_security_profile",
        ("host_hardening", "edge_waf_mode"),
        "basic",
        "The web application firewall and the hardening of hosts are off.",
        "Set it to standard (docs/guides/protect-the-edge.md).",
    ),
    Notice(
        "platform_observability",
        ("platform_small_monitoring", "platform_self_healing", "platform_service_metrics", "platform_central_logs"),
        "false",
        "Self-healing, uptime, central logs and most alerts of the databases are off.",
        "Set it to true, or platform_small_monitoring on one host. Both need the group prometheus (docs/guides/monitoring.md).",
    ),
)


def marker(inventory: str, variable: str) -> pathlib.Path:
    return pathlib.Path(inventory, HIDDEN, "notices", variable)


def check_protections(findings: Findings, stated: t.Container[str], inventory: str) -> None:
    """`stated` has the names of the variables that the inventory sets, and `inventory` is its directory."""
    for notice in NOTICES:
        if any(name in stated for name in (notice.variable, *notice.others)):
            continue
        if inventory and os.path.exists(marker(inventory, notice.variable)):
            continue
        fix = f"{notice.fix} To keep them off, set it to {notice.default}. This is shown once in each checkout."
        findings.add(CODE, notice.message, variable=notice.variable, value="not set", fix=fix)


def check_missing_images(findings: Findings, waiting: t.Iterable[t.Mapping[str, t.Any]], inventory: str) -> None:
    """`waiting` has the tiers that would run if platform_images had their images."""
    for entry in waiting:
        names = entry["images"]
        variable = f"platform_images.{names[0]}"
        if not (inventory and os.path.exists(marker(inventory, variable))):
            message = f"Without {' and '.join(names)} in platform_images, {entry['title']} and its page are off."
            fix = f"Add what is missing, or with a lock file run playbooks/images.yml -e images_update={names[0]}."
            findings.add(CODE, message, variable=variable, value="not set", fix=f"{fix} This is shown once.")


def remember(shown: t.Iterable[Finding], inventory: str) -> None:
    """An inventory that cannot be written to gets the notice again."""
    for finding in shown:
        if inventory and finding.code == CODE:
            path = marker(inventory, str(finding.variable))
            with contextlib.suppress(OSError):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.touch()
