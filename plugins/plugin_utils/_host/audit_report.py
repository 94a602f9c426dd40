# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates what an audit has seen on all hosts, and writes the report. Pure.

Private to this collection.
"""

from __future__ import annotations

import fnmatch
import ipaddress
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._host.audit import Finding, finding

# By host: ``address``, firewall ``rules``, ``ssh`` port and networks, ``minimum`` index, ``exceptions``, what was ``seen`` on it and what it ``reached``.
Hosts = t.Mapping[str, t.Mapping[str, t.Any]]


def rules_of(host: t.Mapping[str, t.Any]) -> list[t.Mapping[str, t.Any]]:
    """Those for TCP on its own address."""
    ssh = {"ports": [int(host["ssh"]["port"])], "any": False, "sources": host["ssh"]["networks"]}
    return [ssh, *(rule for rule in host["rules"] if rule["protocol"] == "tcp" and rule["to"] != "vip")]


def ports_of(host: t.Mapping[str, t.Any]) -> list[int]:
    return sorted({*(int(port) for rule in rules_of(host) for port in rule["ports"]), *host["seen"].get("listening", ())})


def audit_targets(hosts: Hosts, source: str) -> list[str]:
    """The ports of the other hosts that a rule names, or on which something listens."""
    return [f"{host['address']}:{port}" for name, host in hosts.items() if name != source and host for port in ports_of(host)]


def is_allowed(source: str, host: t.Mapping[str, t.Any], port: int) -> bool:
    rules = [rule for rule in rules_of(host) if port in map(int, rule["ports"])]
    return any(rule["any"] or any(ipaddress.ip_address(source) in ipaddress.ip_network(each, strict=False) for each in rule["sources"]) for rule in rules)


def reachability(hosts: Hosts, name: str) -> t.Iterator[tuple[int, str, bool, bool]]:
    """For each port of a host and each other host: whether it may connect, and whether it did pass the firewall."""
    for port in ports_of(hosts[name]):
        for other, source in hosts.items():
            if state := source.get("reached", {}).get(f"{hosts[name]['address']}:{port}"):
                yield port, other, is_allowed(source["address"], hosts[name], port), state != "dropped"


def findings_of(hosts: Hosts, name: str) -> list[Finding]:
    host = hosts[name]
    if not host or "index" not in host["seen"]:
        return [finding("audit", f"The host was not audited. {host.get('seen', {}).get('msg', '')}".strip(), True)]
    found = list(host["seen"]["findings"])
    if host["seen"]["index"] < int(host["minimum"]):
        found.append(finding("lynis index", f"It is {host['seen']['index']}, and host_audit_minimum_index is {host['minimum']}.", True))
    if audit_targets(hosts, name) and not host.get("reached"):
        found.append(finding("audit", "The host did not tell what it can reach.", True))
    for port, other, allowed, passes in reachability(hosts, name):
        if allowed != passes:
            found.append(finding(f"reach {port} from {other}", "No rule allows it, and it is open." if passes else "A rule allows it, and it is closed.", True))
    return found


def table(head: t.Sequence[str], rows: t.Iterable[t.Sequence[object]]) -> list[str]:
    """Texts of hosts stay text."""
    lines = ["| " + " | ".join(re.sub(r"([\\|<>\[\]`*])", r"\\\1", " ".join(str(cell).split())) for cell in row) + " |" for row in rows]
    return ["| " + " | ".join(head) + " |", "|" + "---|" * len(head), *lines, ""] if lines else ["None.", ""]


def audit_report(hosts: Hosts, title: str) -> dict[str, t.Any]:
    """``failures`` are the grave findings without an exception. ``text`` is Markdown."""
    sections: dict[str, dict[tuple[str, str], list[str]]] = {"Failures": {}, "Suggestions": {}, "Exceptions": {}}
    for name, host in hosts.items():
        exceptions = [each for each in host.get("exceptions", ()) if str(each.get("reason") or "").strip()]
        for each in findings_of(hosts, name):
            reason = next((entry["reason"] for entry in exceptions if fnmatch.fnmatchcase(each["check"], entry["check"])), "")
            section = "Exceptions" if reason else "Failures" if each["grave"] else "Suggestions"
            sections[section].setdefault((each["check"], reason or each["text"]), []).append(name)
    lines = [f"# {title}", "", *table(["host", "Lynis index"], [(name, host.get("seen", {}).get("index", "none")) for name, host in hosts.items()])]
    for section, entries in sections.items():
        rows = [(check, ", ".join(dict.fromkeys(names)), text) for (check, text), names in sorted(entries.items())]
        lines += [f"## {section}", "", *table(["check", "hosts", "reason" if section == "Exceptions" else "finding"], rows)]
    matrix: dict[tuple[str, int], list[str]] = {}
    for name in (name for name, host in hosts.items() if host):
        for port, other, _allowed, passes in reachability(hosts, name):
            matrix.setdefault((name, port), []).extend([other] * passes)
    lines += ["## Reachability", "", *table(["host", "port", "open to"], [(*key, ", ".join(others) or "no other host") for key, others in matrix.items()])]
    return {"text": "\n".join(lines), "failures": [f"{', '.join(names)}: {check}: {text}" for (check, text), names in sections["Failures"].items()]}
