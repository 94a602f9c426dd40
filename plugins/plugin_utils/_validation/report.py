# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings for a person.

Private to this collection.
"""

from __future__ import annotations

import collections
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.codes import ERROR, WARNING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import quantity


def count_levels(findings: t.Iterable[Finding]) -> tuple[int, int]:
    levels = collections.Counter(finding.level for finding in findings)
    return levels[ERROR], levels[WARNING]


def summary(findings: t.Sequence[Finding]) -> str:
    errors, warnings = count_levels(findings)
    return f"{quantity(errors, 'error')} and {quantity(warnings, 'warning')}"


def warning_line(finding: Finding) -> str:
    """The problem and its fix, for the short output."""
    hosts = f" on {', '.join(finding.hosts)}" if finding.hosts else ""
    return " ".join(f"Warning {finding.code}{hosts}: {finding.message} {finding.fix or ''}".split())


def for_scripts(findings: t.Iterable[t.Mapping[str, t.Any]]) -> list[dict[str, t.Any]]:
    """``findings`` are those of a result of validation."""
    keys = ("code", "level", "message", "hosts", "variable", "fix", "accepted_risk")
    return [{key: finding[key] for key in keys} for finding in findings]


def refusal_of(result: t.Mapping[str, t.Any]) -> str:
    """Returns the message of a task whose validation has found errors."""
    codes = dict.fromkeys(finding["code"] for finding in result["findings"] if finding["level"] == ERROR)
    return f"{result['msg'].removesuffix('.')}, listed above; nothing has been changed: {', '.join(codes)}"


def heading(findings: t.Sequence[Finding]) -> list[str]:
    """Counts the findings. Those whose risk is accepted share one line."""
    codes = dict.fromkeys(finding.code for finding in findings if finding.accepted_risk)
    return [f"Validation: {summary(findings)}.", *([f"Accepted risks: {', '.join(codes)}"] if codes else [])]


def in_full(finding: Finding, every_host: t.Collection[str]) -> str:
    """Words a finding in several lines, after an empty one."""
    hosts = ""
    if finding.hosts:
        is_everywhere = len(every_host) > 1 and set(finding.hosts) == set(every_host)
        hosts = " on all hosts" if is_everywhere else " on " + ", ".join(finding.hosts)
    rows = {"problem": finding.message, "variable": finding.variable, "file": finding.origin}
    rows |= {"value": finding.value, "accepted": finding.accepted, "to fix": finding.fix}
    lines = [f"  {label + ':':<9} {text}" for label, text in rows.items() if text]
    return "\n".join(["", f"{finding.level.upper()} {finding.code}{hosts}", *lines])


def report(findings: t.Sequence[Finding], every_host: t.Collection[str] = ()) -> str:
    """Words all findings for a person."""
    details = [in_full(finding, every_host) for finding in findings if not finding.accepted_risk]
    return "\n".join([*heading(findings), *details])
