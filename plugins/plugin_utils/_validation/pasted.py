# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds names and values that are valid YAML, but not what they look like."""

from __future__ import annotations

import re
import typing as t

from .._base.characters import as_meant, character_name, first_odd
from .._base.values import Hosts, texts
from .._base.written import origin_of
from .findings import Findings

CODE = "VARIABLE_UNKNOWN"


def fault_of(name: str, known: t.Container[str]) -> tuple[str, str]:
    """Returns the variable that is meant, and why the name is another. What follows a colon may be a secret."""
    start, colon, rest = as_meant(name).partition(":")
    meant = start.strip(" \"'")
    if meant == name or not (meant in known or re.fullmatch(r"ansible_\w+", meant)):
        return "", ""
    if odd := first_odd(name.partition(":")[0] + name.partition(":")[2][:1]):
        return meant, f"is written with {character_name(odd)}"
    return (meant, "has no space after its colon") if colon and rest else ("", "")


def check_typed_names(findings: Findings, hosts: Hosts, known: t.Container[str]) -> bool:
    """Returns whether there is one whose risk is not accepted. Other findings would only follow from it."""
    is_refused = False
    for host, variables in hosts.items():
        risks = variables.get("platform_accept_risks")
        for name in variables:
            meant, fault = fault_of(str(name), known)
            if fault:
                findings.add(
                    CODE,
                    f"{meant} {fault}, so Ansible reads it as another name.",
                    host,
                    variable=meant,
                    origin=origin_of(variables, name),
                    accepted=f"{meant}, a colon and a plain space before the value",
                    fix="Type that part of the line again.",
                )
                is_refused = is_refused or not (isinstance(risks, list) and CODE in risks)
    return is_refused


def stray_character(text: str) -> str:
    """Returns a curly quote that was meant as YAML's, or an invisible character at an end of the text."""
    meant = as_meant(text)
    if len(meant) > 1 and meant[0] == meant[-1] and meant[0] in "\"'":
        return first_odd(text[0] + text[-1])
    ends = [character for character in text[:1] + text[-1:] if as_meant(character) in ("", " ")]
    return first_odd("".join(ends))


def check_typed_values(findings: Findings, hosts: Hosts, names: t.Collection[str]) -> None:
    """Refuses the variables among ``names`` whose format has let such a character pass."""
    reported = {re.split(r"[.\[]", finding.variable or "")[0] for finding in findings.sorted()}
    for host, variables in hosts.items():
        for name in sorted(set(names).intersection(variables) - reported):
            if odd := next(filter(None, map(stray_character, texts(variables[name]))), ""):
                message = f"A value of {name} begins or ends with {character_name(odd)}, which counts as part of it."
                fix = "Type the value again, with plain quotes if it needs any."
                findings.add("VARIABLE_PASTED", message, host, variable=name, fix=fix)
