# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The name of the registry that the platform runs.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show


def check_registry(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    """The registry listens on the port in its name, and the firewall opens that port."""
    for host in members:
        value = hosts[host].get("platform_registry")
        match = re.fullmatch(r"[^:/]+:([0-9]{1,5})", str(value))
        if value is not None and not (match and 0 < int(match[1]) < 65536):
            findings.add(
                "VARIABLE_VALUE",
                f"platform_registry is {show(value)}, and the group {tier.group} runs a registry, which needs a port to listen on.",
                host,
                variable="platform_registry",
                value=show(value),
                accepted="a host and a port, such as registry.example.org:5000",
                fix=f"Add the port to platform_registry, or remove the group {tier.group} if the registry runs elsewhere.",
            )
