# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a rollout waits for members, and how long it watches them.

Private to this collection.
"""

from __future__ import annotations

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import show

# The least and the most seconds. With more than an hour for each step a member could take longer than the platform's lock lasts unheard of.
ACCEPTED = {
    "platform_canary_patience": (0, 3600),
    "platform_canary_seconds": (0, 3600),
    "platform_scrape_seconds": (1, 60),
    "rollout_gate_deadline": (1, 3600),
    "rollout_gate_healthy_time": (0, 3600),
    "rollout_gate_interval": (0.05, 60),
}


def check_timeouts(findings: Findings, hosts: Hosts) -> None:
    for host, values in hosts.items():
        deadline = number(values.get("rollout_gate_deadline"), 3600)
        for name, (least, most) in ACCEPTED.items():
            value = number(values.get(name), least)
            # A member has to prove within its deadline that it stays healthy.
            proof = name == "rollout_gate_healthy_time"
            if not least <= value <= most or (proof and value >= deadline):
                findings.add(
                    "VARIABLE_VALUE",
                    f"{name} is {value:g} seconds.",
                    host,
                    variable=name,
                    value=show(values[name]),
                    accepted=f"{least:g} to {most:g} seconds" + f", and less than rollout_gate_deadline, {deadline:g}" * proof,
                    fix=f"Change {name} where the inventory or the command line sets it.",
                )
