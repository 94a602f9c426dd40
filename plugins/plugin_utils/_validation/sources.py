# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory's files, the names of its hosts, and the number of its applications.

Private to this collection.
"""

from __future__ import annotations

import functools
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import source_error
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import origin_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

# A host's name goes into certificates, HAProxy's and keepalived's files, and paths.
HOST_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}")
BYTE_ORDER_MARK = "\ufeff"


def check_sources(findings: Findings, unparsed: t.Iterable[str], loader: t.Any) -> None:
    for source in unparsed:
        cause = source_error(loader, [source]) or "Ansible's warning above says what is wrong."
        findings.add(
            "INVENTORY_UNPARSED",
            f"The inventory source {source} is missing or cannot be parsed, so hosts and tiers may be missing.",
            variable="inventory",
            value=show(source),
            accepted="a file that Ansible reads as an inventory",
            fix=f"{cause} Correct the file, or move it out of the inventory.",
        )


def check_host_names(findings: Findings, everybody: t.Iterable[str], managed: t.Container[str]) -> None:
    for host in everybody:
        marked = BYTE_ORDER_MARK in host
        if marked or (host in managed and not HOST_NAME.fullmatch(host)):
            findings.add(
                "HOST_NAME_INVALID",
                "An inventory file begins with a byte order mark, which Ansible takes for part of a host's name." if marked else f"A host is named {host!a}.",
                variable="inventory_hostname",
                value=ascii(host),
                accepted="letters, digits, dots, hyphens and underscores",
                fix="Save the file as UTF-8 without a byte order mark." if marked else "Rename the host, and put its address into ansible_host.",
            )


def locate(findings: Findings, task_vars: dict[str, t.Any]) -> None:
    """Gives each finding the file and line of its variable."""
    variables_of = functools.cache(task_vars["hostvars"].raw_get)
    everybody = task_vars["groups"]["all"]
    for finding in findings.sorted():
        if finding.variable and not finding.origin:
            host = next((name for name in finding.hosts if name in everybody), everybody[0])
            finding.origin = origin_of(variables_of(host), finding.variable)
