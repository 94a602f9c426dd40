# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings for one host that are in the way on a platform of three or more.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from .._base import lock_hosts
from .._base.one_host_settings import Settings, first_edge_addresses, listed
from .findings import Findings
from .wording import listing, show


def check_superseded(findings: Findings, stated: Settings, three: t.Sequence[str]) -> None:
    """``stated`` has the inventory's variables, unrendered. ``three`` are the hosts that would keep the lock."""
    if len(three) < lock_hosts.COUNT:
        return

    def refuse(variable: str, message: str, fix: str) -> None:
        findings.add("SETTING_SUPERSEDED", message, variable=variable, value=show(stated[variable]), fix=fix)

    if 0 < len(listed(stated, "platform_state_hosts")) < lock_hosts.COUNT:
        fix = f"Set platform_state_hosts: [{', '.join(three)}]."
        if stated.get("platform_derive_settings") is True:
            fix = "Remove platform_state_hosts."
        refuse("platform_state_hosts", "While a host with a copy of the CA is off, nobody can deploy or roll back.", fix)
    if stated.get("rollout_keeper"):
        message = "One host keeps the lock. While it is off, nobody can deploy or roll back."
        refuse("rollout_keeper", message, f"Remove rollout_keeper. Then {listing(three)} keep the lock.")
    for name in first_edge_addresses(stated):
        refuse(name, f"{name} names the first edge host, also while that is off.", f"Remove {name}.")
