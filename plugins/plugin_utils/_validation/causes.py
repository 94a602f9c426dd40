# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports a wrong value once, by the variable that the user has set. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from .codes import ERROR
from .findings import Finding, Findings
from .secret_templates import names_in, reached, templates_in
from .wording import listing

# Findings on the value of one variable. Of several on the same value, the code that comes first says the most.
ON_A_VALUE = (
    "ADDRESS_INVALID",
    "ADDRESS_DUPLICATE",
    "DOMAIN_INVALID",
    "TIME_ZONE_UNKNOWN",
    "NETWORK_INVALID",
    "VARIABLE_MISSING",
    "VARIABLE_TEMPLATE",
    "VARIABLE_TYPE",
    "VARIABLE_VALUE",
)
# These explain only why a template cannot be resolved.
ABSENT = ("SECRET_MISSING", "IMAGE_MISSING")
# Through these a default reads the variables of other hosts and roles, without naming them.
OPAQUE = frozenset({"hostvars", "vars", "__platform_catalog"})
Variables = t.Mapping[str, t.Any]


class Sources(t.NamedTuple):
    """The variables of a host, whose templates are not resolved.

    ``stated`` are those of the inventory and the command line, and ``defaults`` those of the roles.
    ``presets`` has the entry of each preset that is on.
    """

    stated: Variables
    defaults: Variables
    presets: Variables


@dataclasses.dataclass
class Traced:
    """A finding, with all the variables that its value is made of, and the nearest of them that the user has set."""

    finding: Finding
    name: str
    is_stated: bool
    inputs: set[str]
    nearest: list[str]
    is_opaque: bool


def names_used_by(value: t.Any) -> set[str]:
    names: set[str] = set()
    for text in templates_in(value):
        names |= names_in(text)
    return names


def traced(finding: Finding, sources: Sources) -> Traced | None:
    """Returns None for a finding that is neither on a value, nor on what a preset has made of one."""
    name, *keys = re.split(r"[.\[]", finding.variable or "")
    variables = {**sources.defaults, **sources.stated}
    if name == "platform_apps" and len(keys) > 1 and keys[0] in sources.presets:
        name, value = f"{name}.{keys[0]}.{keys[1]}", sources.presets[keys[0]].get(keys[1])
    elif name != "platform_apps" and finding.code in (*ON_A_VALUE, *ABSENT):
        value = variables.get(name)
    else:
        return None
    direct = names_used_by(value)
    inputs = set(direct)
    for each in reached(direct, variables):
        inputs |= names_used_by(variables[each])
    unstated = {key: item for key, item in sources.defaults.items() if key not in sources.stated}
    for each in reached(direct, unstated):
        direct |= names_used_by(unstated[each])
    nearest = sorted(direct & sources.stated.keys())
    # Of several, take the one in which the user has written the name of the faulty part.
    part = max(keys[2:], key=len, default="").strip("/]")
    nearest = [each for each in nearest if part and part in str(sources.stated[each])] or nearest
    return Traced(finding, name, name in sources.stated, inputs, nearest, bool(inputs & OPAQUE))


def follows_from(effect: Traced, cause: Traced) -> bool:
    code, other = effect.finding.code, cause.finding.code
    if code in ABSENT or cause.finding.level != ERROR or (other in ABSENT and code != "VARIABLE_TEMPLATE"):
        return False
    if effect.name == cause.name:
        is_shared = set(effect.finding.hosts) <= set(cause.finding.hosts)
        is_same = is_shared and effect.finding.value == cause.finding.value
        return is_same and code in ON_A_VALUE and other in ON_A_VALUE[: ON_A_VALUE.index(code)]
    if effect.name in cause.inputs:
        return False
    may_read_it = effect.is_opaque and not effect.is_stated and not cause.is_opaque and other not in ABSENT
    return cause.name in effect.inputs or (may_read_it and bool(cause.is_stated or cause.nearest))


def by_its_source(each: Traced) -> Finding:
    """Names the variable from which a default has taken its wrong value, if that is known."""
    finding = each.finding
    if each.is_stated or not each.nearest or finding.code in (*ABSENT, "VARIABLE_MISSING", "VARIABLE_TEMPLATE"):
        return finding
    if finding.level != ERROR:
        return finding
    fix = f"Correct {' or '.join(each.nearest)}."
    message = f"{finding.message} It follows from {listing(each.nearest)}."
    if finding.code.startswith("ADDRESS_"):
        message, fix = finding.message, finding.fix or fix
    variable = each.nearest[0] if len(each.nearest) == 1 else finding.variable
    return dataclasses.replace(finding, message=message, variable=variable, fix=fix)


def only_causes(findings: Findings, sources_of: t.Callable[[str], Sources]) -> Findings:
    """Leaves out the findings that follow from an error. ``sources_of`` takes the name of a host."""
    kept, candidates = Findings(), []
    for finding in findings.sorted():
        if finding.hosts and (each := traced(finding, sources_of(finding.hosts[0]))):
            candidates.append(each)
        else:
            kept.add_dict(finding.as_dict())
    causes = [each for each in candidates if not any(follows_from(each, other) for other in candidates)]
    # Variables that explain each other in a circle must not pass.
    has_error = any(each.finding.level == ERROR for each in causes)
    for each in causes if has_error else candidates:
        kept.add_dict(by_its_source(each).as_dict())
    return kept
