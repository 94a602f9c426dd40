# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts answered to preflight, or why they did not.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.module_utils._host.kernels import DEFAULT_MONGODB
from ansible_collections.novacorrente.platform.plugins.module_utils._host.takeover import Planned
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import mongodb_version
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Values, number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.architecture import check_architecture
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.root_login import refuse_root
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show


def unreachable(findings: Findings, host: str, values: Values, text: str) -> None:
    address = values.get("ansible_host") or values.get("platform_address") or host
    user = values.get("ansible_user") or values.get("ansible_ssh_user") or "the current user"
    port = values.get("ansible_ssh_port") or values.get("ansible_port") or 22
    text = " ".join(str(text).split())
    lower = text.lower()
    if "permission denied" in lower or "authentication" in lower:
        fix = f"Put the controller's public key into the authorized_keys of {user}, or correct ansible_user and ansible_ssh_private_key_file."
    elif "host key" in lower or "identification has changed" in lower:
        fix = f"Compare the host's key with one you trust and add it to known_hosts (ssh-keyscan -p {port} {address})."
    elif "resolve" in lower or "not known" in lower:
        fix = f"Set ansible_host of {host} to an address, or make the name resolvable."
    elif "privilege escalation prompt" in lower:
        fix = "Check the host's load. If sudo asks for a password on Ubuntu 26.04, set ansible_become_exe: sudo.ws."
    elif "refused" in lower:
        fix = f"Start the SSH server of {host}, or correct ansible_port."
    else:
        fix = f"Check that {host} is up and that the controller gets through to port {port}: ssh -p {port} {address}."
    findings.add(
        "HOST_UNREACHABLE",
        f"{host} cannot be reached as {user} at {address}, port {port}: {text or 'no reason given'}",
        host,
        variable="ansible_host",
        value=f"{address}:{port}",
        accepted="a host that answers SSH with public key authentication",
        fix=fix,
    )


def check_preflight_result(findings: Findings, host: str, values: Values, result: t.Any) -> None:
    """Take over what a host said, or say why it said nothing."""
    if not isinstance(result, t.Mapping) or not result or result.get("skipped"):
        return
    if result.get("unreachable"):
        unreachable(findings, host, values, str(result.get("msg", "")))
    elif "findings" in result:
        for finding in result["findings"]:
            findings.add_dict({**finding, "hosts": finding.get("hosts") or [host]})
    else:
        parts = [str(result[name]) for name in ("msg", "module_stderr", "module_stdout", "exception") if result.get(name)]
        text = " ".join(" ".join(parts[:2] or ["no answer"]).split())
        if re.search(r"\bsudo|\bdoas\b|\bsu: |(?:Missing|Incorrect) \w+ password", " ".join(parts), re.IGNORECASE):
            findings.add(
                "BECOME_FAILED",
                f"The user on {host} cannot become root: {text[:400]}",
                host,
                variable="ansible_become",
                value="true",
                accepted="a user that may become root",
                fix="Give the user passwordless sudo, or put ansible_become_password into the vault.",
            )
            return
        findings.add(
            "PREFLIGHT_FAILED",
            f"The check of {host} could not run: {text[:400]}",
            host,
            variable="ansible_python_interpreter",
            value=show(values.get("ansible_python_interpreter", "/usr/bin/python3")),
            accepted="Python 3.9 or newer",
            fix="Install python3 on the host, or set ansible_python_interpreter.",
        )


def planned_of(host: Values, groups: t.Iterable[str], value: t.Callable[[str, t.Any], t.Any]) -> dict[str, list[str]]:
    """The fields of takeover.Planned. Other checks report a value of the wrong type."""

    def items(given: t.Any) -> list[t.Any]:
        return list(given) if isinstance(given, (t.Mapping, list, tuple)) else []

    ports = [f"{port['port']}/tcp" for port in host["ports"]]
    for rule in items(value("host_firewall_extra_rules", [])):
        if isinstance(rule, t.Mapping) and rule.get("tier") in ("all", *groups, *host["tiers"]):
            ports += [f"{port}/{rule.get('protocol') or 'tcp'}" for port in items(rule.get("ports"))]
    packages = []
    if not boolean(value("host_pinned_clients", False), strict=False):
        packages += ["python3-pymongo", "python3-redis"]
    # The host may still have to build it.
    images = items(value("platform_images", {}) or value("registry_sources", {}))
    has_image = value("backup_programs_image", "restic" in images)
    if "backup" in host["tiers"] and not has_image:
        packages.append("restic")
    return {
        "daemon_options": items(value("docker_daemon_options", {})),
        "registries": items(value("docker_registry_logins", {})) + items(value("docker_credential_helpers", {})),
        "ports": ports,
        "bridges": items(value("host_firewall_bridges", Planned.bridges)),
        "packages": packages,
    }


def wanted_of(variables: t.Mapping[str, t.Any], value: t.Callable[[str, t.Any], t.Any]) -> dict[str, t.Any]:
    """The options of the module preflight. A host without a tier is only asked whether it still runs one."""
    checked = variables["validate_checked"]
    host = checked["hosts"].get(variables["inventory_hostname"])
    if not host:
        return {"stoppable": checked["stoppable"], "tiers": variables["group_names"], "directories": []}
    engine = value("docker_daemon_options", {})
    images = engine.get("data-root") if isinstance(engine, t.Mapping) else None
    return {
        **{name: host[name] for name in ("address", "ports", "tiers", "root", "clock_tolerance", "connection")},
        **{f"min_{name}": host[name] for name in ("disk_gib", "inodes", "memory_mib")},
        **{f"recorded_{name}": int(number(value(f"platform_host_{name}", 0), 0)) for name in ("cpus", "memory_mib")},
        "stoppable": checked["stoppable"],
        "directories": [host["root"], images or "/var/lib/docker"],
        "memory_limits": host["memory"],
        "engine": value("docker_engine", "auto"),
        "planned": planned_of(host, variables["group_names"], value),
        **({"mongodb_version": mongodb_version(value, DEFAULT_MONGODB)} if "mongodb" in host["tiers"] else {}),
        **({"closed_ports": host["edge"]["closed_ports"]} if "edge" in host else {}),
    }


def with_preflight(checked: dict[str, t.Any], preflight: dict[str, t.Any]) -> tuple[Findings, dict[str, t.Any]]:
    findings = Findings()
    hosts = checked.get("hosts", {})
    readdressed = [hosts[host]["address"] for host in hosts if (preflight.get(host) or {}).get("former_address")]
    for finding in checked.get("findings", ()):
        # A registry answers at a new address only after the run has configured it.
        is_early = any(f"{address}:" in str(finding.get("value")) for address in readdressed)
        if not (finding["code"] == "IMAGE_NOT_FOUND" and is_early):
            findings.add_dict(finding)
    for host, answer in preflight.items():
        if host in hosts:
            check_preflight_result(findings, host, hosts[host].get("connection", {}), answer)
            check_architecture(findings, host, answer.get("preflight", {}).get("architecture", ""), hosts[host].get("architectures", {}))
        else:
            # Without a tier it is of interest only if one still runs there.
            left = [finding for finding in answer.get("findings") or () if finding["code"] == "TIER_LEFT"]
            check_preflight_result(findings, host, {}, {"findings": left})
    as_root = [host for host in hosts if (preflight.get(host) or {}).get("is_root_login")]
    if not any(finding.code == "ROOT_LOGIN" for finding in findings.sorted()):
        refuse_root(findings, {host: hosts[host].get("connection", {}) for host in as_root})
    return findings, hosts
