# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings whose risk the operator accepts.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, Entry
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import CODES, ERROR, WARNING, code_of, too_few_code, zone_loss_code
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest, show


def check_risks(findings: Findings, hosts: Hosts, tiers: Tiers) -> None:
    names = sorted({str(item) for values in hosts.values() for item in risks_of(values)})
    acceptable = [code for code, entry in CODES.items() if entry.acceptable]
    for name, tier in tiers.items():
        if tier.minimum > 1:
            acceptable += [code for code in (too_few_code(name, tier.noun), zone_loss_code(name)) if code not in CODES]
    for name in names:
        if name in acceptable:
            continue
        guess = closest(name, acceptable)
        findings.add(
            "RISK_UNKNOWN",
            f"platform_accept_risks names {name}, " + ("which cannot be accepted." if name in CODES else "which is not the code of a finding."),
            [host for host, values in hosts.items() if name in risks_of(values)],
            variable="platform_accept_risks",
            value=show(name),
            accepted=", ".join(acceptable),
            fix=f"Did you mean {guess}?" if guess else f"Remove {name}.",
        )


def risks_of(values: Values) -> list[str]:
    risks = values.get("platform_accept_risks")
    return [str(item) for item in risks] if isinstance(risks, (list, tuple)) else []


def few_member_codes(entry: Entry) -> list[str]:
    """The acceptable findings that say that a tier has too few members."""
    too_few = too_few_code(entry["name"], entry["members"]["noun"])
    found = [too_few] if too_few in CODES or entry["members"]["minimum"] > 1 else []
    single = f"{entry['name']}_SINGLE".upper()
    return [*found, single] if single in CODES else found


def accept_single_members(hosts: t.Mapping[str, dict[str, t.Any]], catalog: Catalog) -> None:
    """Adds the risks of tiers with one member to those that each host accepts."""
    codes = [code for entry in catalog.values() if len(entry["hosts"]) == 1 for code in few_member_codes(entry)]
    for values in hosts.values():
        values["platform_accept_risks"] = list(dict.fromkeys([*risks_of(values), *codes]))


def accept_risks(findings: t.Sequence[Finding], hosts: Hosts, undecided: t.Container[str] = ()) -> list[Finding]:
    """Errors that the operator accepts for all hosts concerned become warnings, and so do the codes ``undecided``."""
    result = []
    for finding in findings:
        concerned = [hosts[host] for host in finding.hosts if host in hosts] or list(hosts.values())
        accepted = bool(concerned) and all(finding.code in risks_of(values) for values in concerned)
        code = code_of(finding.code)
        if finding.level == ERROR and code and code.acceptable and accepted:
            finding = dataclasses.replace(finding, level=WARNING, accepted_risk=True)
        elif finding.code in undecided:
            finding = dataclasses.replace(finding, level=WARNING)
        elif code and code.is_decision and code.acceptable and "platform_accept_risks" not in (finding.fix or ""):
            way = f"If it is meant, add {finding.code} to platform_accept_risks."
            finding = dataclasses.replace(finding, fix=f"{finding.fix or ''} {way}".strip())
        result.append(finding)
    return sorted(result, key=lambda item: item.level != ERROR)
