# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What validation knows of a tier, and the form of a tier's own rule.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.ports import port_number
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings


@dataclasses.dataclass(frozen=True)
class Port:
    """A TCP port that a tier takes on its hosts: a fixed number, or that in the value (a number, or ``host:port``) of a variable."""

    number: int
    purpose: str
    variable: str | None = None
    # On the virtual address alone, so that another tier may have it on the host's own.
    virtual: bool = False

    def on(self, values: Values) -> int:
        return port_number({"port": self.number, "variable": self.variable}, values)


Rule = t.Callable[[Findings, str, "Tier", t.Sequence[str], Hosts], None]


@dataclasses.dataclass(frozen=True)
class Tier:
    """What the platform asks of a tier: how many members, its own rule, the ports it takes, the images and memory limits it uses."""

    minimum: int
    rule: Rule | None = None
    noun: str = "HOSTS"
    ports: tuple[Port, ...] = ()
    images: tuple[str, ...] = ()
    memory: tuple[str, ...] = ()
    why: str = "one of them may be lost or under maintenance at any time"
    hosts: tuple[str, ...] = ()
    group: str = ""
    kind: str = "data"
    memory_mib: int = 0
    processes: tuple[str, ...] = ()
    units: tuple[str, ...] = ()
    is_unused: bool = False


Tiers = t.Mapping[str, Tier]
