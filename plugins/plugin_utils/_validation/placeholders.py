# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds each `change-me` that is left in an inventory. Other checks would only report what follows from it."""

from __future__ import annotations

import typing as t

from ansible import constants
from ansible.utils.display import Display

from .._base import ansible_internals
from .._base.local_files import is_vaulted
from .._base.written import origin_of
from .findings import Findings
from .needs import all_roles, all_secrets
from .report import report
from .secret_templates import reached
from .secrets import SECRET_NAME
from .vip_advice import name_the_ways

PLACEHOLDER, CODE = "change-me", "VARIABLE_PLACEHOLDER"
ACCEPTED = {
    "ansible_host": "the IPv4 address or DNS name at which SSH reaches the host, such as 192.0.2.11",
    "platform_vip": "a load balancer's IPv4 address, or a free IPv4 address in the network of the edge hosts",
    "edge_load_balancer_networks": "the networks from which the load balancer connects, such as 10.0.1.0/28",
    "platform_domain": "the DNS name that visitors use, such as data.example.org",
}
# Ansible sets these.
NOT_STATED = ("groups", "group_names", "hostvars", "vars", "ansible_facts")
SECRET_KEYS = ("secrets", "secret_files")
Variables = t.Mapping[str, t.Any]


def is_secret_name(name: str) -> bool:
    return name in SECRET_KEYS or name.startswith("vault_") or bool(SECRET_NAME.search(f"_{name.lower()}"))


def is_from_vault(value: str) -> bool:
    origin = ansible_internals.origin_of(value)
    return bool(origin and origin.path and is_vaulted(origin.path))


def parts_with_placeholder(value: t.Any, name: str, seen: set[int]) -> t.Iterator[str]:
    """Such as a.b[0]. ``seen`` has the lists and dictionaries that YAML's aliases may lead to again."""
    if isinstance(value, str):
        if value == PLACEHOLDER and not is_from_vault(value):
            yield name
    elif isinstance(value, (dict, list)) and id(value) not in seen:
        seen.add(id(value))
        if isinstance(value, list):
            for index, item in enumerate(value):
                yield from parts_with_placeholder(item, f"{name}[{index}]", seen)
        else:
            for key, item in value.items():
                if not is_secret_name(str(key)):
                    yield from parts_with_placeholder(item, f"{name}.{key}", seen)


def placeholders_in(variables: Variables) -> list[str]:
    """Of one host, whose templates are not resolved. The checks of secrets report theirs, and show no value."""
    found = []
    for name, value in variables.items():
        if name in NOT_STATED or is_secret_name(name):
            continue
        for part in parts_with_placeholder(value, name, set()):
            if name not in reached([*all_secrets(all_roles({})), *filter(is_secret_name, variables)], variables):
                found.append(part)
    return found


def check_placeholders(findings: Findings, hosts: t.Mapping[str, Variables]) -> bool:
    """Returns whether one is left whose risk is not accepted."""
    is_refused = False
    for host, variables in hosts.items():
        risks = variables.get("platform_accept_risks")
        for name in placeholders_in(variables):
            origin = origin_of(variables, name)
            findings.add(
                CODE,
                f"{name} still has its placeholder.",
                host,
                variable=name,
                origin=origin,
                value=PLACEHOLDER,
                accepted=ACCEPTED.get(name.partition("[")[0], "a value of your own"),
                fix=f"Replace {PLACEHOLDER} in {origin}." if origin else f"Replace {PLACEHOLDER}.",
            )
            is_refused = is_refused or not (isinstance(risks, list) and CODE in risks)
    name_the_ways(findings)
    return is_refused


def placeholder_report(variables: Variables, only: str = "") -> str:
    """For a task that precedes validation. Empty if there is none to refuse, or none in the variable ``only``."""
    findings, hosts = Findings(), {}
    for host in variables["groups"]["all"]:
        hosts[host] = variables["hostvars"].raw_get(host)
    if only and all(stated.get(only) != PLACEHOLDER for stated in hosts.values()):
        return ""
    if not check_placeholders(findings, hosts):
        return ""
    return report(findings.sorted(), hosts)


def refuse_placeholders(variables: Variables, only: str = "") -> dict[str, t.Any]:
    """Shows the report, and returns the result of a task that has failed. Empty if there is nothing to report."""
    text = placeholder_report(variables, only)
    if not text:
        return {}
    Display().display(f"\n{text}\n", color=constants.config.get_config_value("COLOR_ERROR"))
    return {"failed": True, "msg": f"Replace each {PLACEHOLDER} that is listed above. Nothing was changed."}
