# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's own setup: its packages, the keys that it offers, and whether it checks those of hosts.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import requirements
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

SWITCHES = ("ANSIBLE_SSH_HOST_KEY_CHECKING", "ANSIBLE_HOST_KEY_CHECKING")
VARIABLES = ("ansible_ssh_host_key_checking", "ansible_host_key_checking")


def check_packages(findings: Findings, roles: t.Iterable[str]) -> None:
    """``roles`` are the directories of the roles that the inventory runs."""
    if commands := requirements.commands(requirements.needs_of(set(roles))):
        findings.add("CONTROLLER_PACKAGES", "The controller lacks packages, or has older versions than the tiers need.", fix=f"Run: {' && '.join(commands)}")


def check_host_keys(findings: Findings, hosts: t.Mapping[str, t.Mapping[str, t.Any]], environment: t.Mapping[str, str]) -> None:
    """AWX and ansible-runner turn the check off by the environment, which overrides ansible.cfg. An inventory that says either has decided."""
    switch = next((name for name in SWITCHES if name in environment), "")
    undecided = [host for host, values in hosts.items() if values.get("ansible_connection", "ssh") == "ssh" and not any(name in values for name in VARIABLES)]
    if switch and not boolean(environment[switch], strict=False) and undecided:
        findings.add(
            "HOST_KEYS_UNCHECKED",
            f"{switch} turns the check of SSH host keys off, so secrets go to whoever answers at a host's address.",
            undecided,
            variable="ansible_host_key_checking",
            value="undefined",
            accepted="true",
            fix="Set ansible_host_key_checking: true in the inventory, and give jobs a file with the hosts' keys (docs/awx.md). "
            "To go on without the check, set it to false.",
        )


def check_agent_keys(findings: Findings, tries: t.Mapping[str, t.Any], keys: int, offers_all: t.Callable[[str], bool]) -> None:
    """``tries`` has host_ssh_max_auth_tries by host, and ``keys`` counts the keys in the SSH agent. Each key that is offered is one try."""
    for host, allowed in tries.items():
        if isinstance(allowed, int) and keys > allowed and offers_all(host):
            findings.add(
                "SSH_TOO_MANY_KEYS",
                f"The SSH agent offers {keys} keys, and the host will accept {allowed} tries. If the right key comes later, the login fails.",
                host,
                variable="host_ssh_max_auth_tries",
                value=str(allowed),
                accepted=f"{keys} or more, or an SSH configuration that names the key",
                fix="Set IdentityFile and IdentitiesOnly yes for the host in ~/.ssh/config.",
            )
