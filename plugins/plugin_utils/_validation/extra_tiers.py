# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The roles that platform_extra_tiers names, and their descriptors.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.descriptor import complete
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import extra_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tiers import rule_named
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, show

VARIABLE = "platform_extra_tiers"


def invalid_tier(findings: Findings, error: Problem) -> None:
    fix = f"Correct {error.variable}, or the role that it names."
    findings.add("TIER_INVALID", f"{error.variable} {error.problem}.", variable=error.variable, value=show(error.value), accepted=error.accepted, fix=fix)


def check_extra_tiers(findings: Findings, extra: t.Any) -> dict[str, t.Any]:
    """Returns the entries that are tiers, so that the rest of the inventory can be checked without the others."""
    good: dict[str, t.Any] = {}
    for one in [{name: role} for name, role in extra.items()] if isinstance(extra, t.Mapping) else [extra]:
        try:
            (source,) = extra_sources(one)
            rule = complete(source.descriptor)["validation"]["rule"]
            if rule and rule_named(rule) is None:
                raise Problem(f"{VARIABLE}.{source.name}", source.role, f"validation.rule is {rule!r}, which does not exist", "a descriptor without it")
        except Problem as error:
            invalid_tier(findings, error)
        else:
            good.update(one)
    return good


def check_same_tiers(findings: Findings, by_host: t.Mapping[str, t.Any]) -> None:
    """Each host reads the catalog from its own variables, so all must have the same value."""
    first = next(iter(by_host), "")
    others = [host for host, value in by_host.items() if (value or {}) != (by_host[first] or {})]
    if others:
        findings.add(
            "TIER_INVALID",
            f"{VARIABLE} differs between {first} and {listing(others)}.",
            others,
            variable=VARIABLE,
            value=show(by_host[others[0]]),
            accepted="the same value on all hosts",
            fix=f"Set {VARIABLE} in group_vars/all only.",
        )
