# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings for one host that are in the way on a platform of three or more.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from .._base import lock_hosts
from .._base.values import Values
from .._catalog.catalog import Catalog
from .findings import Findings
from .risks import few_member_codes
from .wording import listing, show


def listed(settings: Values, name: str) -> list[t.Any]:
    """Returns the items of a list, and none of a template, which is the user's own."""
    value = settings.get(name)
    return list(value) if isinstance(value, (list, tuple)) else []


def check_superseded(findings: Findings, stated: Values, catalog: Catalog, three: t.Sequence[str]) -> None:
    """``stated`` has the inventory's variables, unrendered. ``three`` are the hosts that would keep the lock.

    It runs after the checks of the clusters, whose findings show which risks are still taken.
    """
    if len(three) < lock_hosts.COUNT:
        return

    def warn(variable: str, message: str, fix: str) -> None:
        findings.add("SETTING_SUPERSEDED", message, variable=variable, value=show(stated[variable]), fix=fix)

    if 0 < len(listed(stated, "platform_state_hosts")) < lock_hosts.COUNT:
        message = "While a host with a copy of the CA is off, nobody can deploy or roll back."
        warn("platform_state_hosts", message, "Remove platform_state_hosts.")
    if stated.get("rollout_keeper"):
        message = "One host keeps the lock. While it is off, nobody can deploy or roll back."
        warn("rollout_keeper", message, f"Remove rollout_keeper. Then {listing(three)} keep the lock.")

    spared = [name for name, entry in catalog.items() if len(entry["hosts"]) > 1]
    unneeded = {code for name in spared for code in few_member_codes(catalog[name])} - set(findings.codes())
    for variable, known in (("platform_accept_risks", unneeded), ("rollout_accept_outages", set(spared))):
        items = listed(stated, variable)
        if gone := [item for item in items if str(item) in known]:
            fix = f"Remove {variable}." if gone == items else f"Remove {listing(gone)} from {variable}."
            warn(variable, f"{variable} has {listing(gone)}, although there are spare members now.", fix)
