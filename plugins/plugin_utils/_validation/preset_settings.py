# SPDX-License-Identifier: GPL-3.0-or-later
"""What the rules of the presets share: their two findings, and the platform's settings that their programs read."""

from __future__ import annotations

import typing as t

from .._base.formats import between
from .._base.values import Values
from .findings import Findings
from .wording import show

JOB_LIMITS = {"platform_job_timeout": between(10, 86400), "platform_job_retries": between(0, 20)}


def refuse(findings: Findings, host: str, variable: str, problem: str, accepted: str) -> None:
    fix = "Correct it. If you have changed the program to take it, add PRESET_SETTING to platform_accept_risks."
    findings.add("PRESET_SETTING", f"{variable} {problem}.", host, variable=variable, accepted=accepted, fix=fix)


def no_match(findings: Findings, host: str, variable: str, problem: str, accepted: str) -> None:
    message = f"{variable} {problem}."
    findings.add("PRESET_NO_MATCH", message, host, variable=variable, accepted=accepted, fix="Correct or remove it.")


def texts_of(values: Values, name: str) -> list[str]:
    """Returns the items of a list as a program splits them. Another check reports a value of the wrong type."""
    given = values.get(name)
    joined = ",".join(map(str, given)) if isinstance(given, list) else ""
    return [item.strip() for item in joined.split(",") if item.strip()]


def check_job_limits(findings: Findings, host: str, values: Values) -> None:
    for name, limits in JOB_LIMITS.items():
        if not limits.accepts(values.get(name)):
            refuse(findings, host, name, f"is {show(values[name])}", limits.accepted)


def check_not_null(findings: Findings, host: str, values: Values, names: t.Iterable[str]) -> None:
    """Refuses a key without a value, as is left when only its first line is uncommented."""
    for name in names:
        if name in values and values[name] is None:
            fix = f"Give {name} a value, or remove its line to use the default."
            findings.add("VARIABLE_MISSING", f"{name} is empty (null).", host, variable=name, fix=fix)
