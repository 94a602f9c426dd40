# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes and drives of MinIO, what it survives with them, and the names of its users.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._minio.drive import default_parity
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts, Values
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import listing, quantity, show
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.zones import several_zones, zones_of


def erasure_set_size(nodes: int, drives: int) -> int | None:
    """Drives in an erasure set as MinIO chooses them for drives listed one by one: the largest size up to 16 that divides all."""
    sizes = [size for size in range(2, 17) if nodes * drives % size == 0]
    return max(sizes) if sizes and nodes * drives else None


@dataclasses.dataclass(frozen=True)
class Erasure:
    """Arithmetic of one MinIO cluster. C(sets) tells for each erasure set how many of its drives each node holds."""

    size: int
    parity: int
    sets: tuple[t.Mapping[str, int], ...]

    @property
    def data(self) -> int:
        return self.size - self.parity

    @property
    def write_quorum(self) -> int:
        return self.data + 1 if self.data == self.parity else self.data

    def left_without(self, lost: t.Collection[str]) -> int:
        """Drives that the worst set keeps when these nodes are gone."""
        return min(sum(count for node, count in members.items() if node not in lost) for members in self.sets)


def erasure(nodes: t.Sequence[str], drives: int, parity: int | None = None) -> Erasure | None:
    size = erasure_set_size(len(nodes), drives) if nodes and drives > 0 else None
    if size is None:
        return None
    # The role minio lists the first drive of each node, then the second of each; a set is a run of that list.
    order = [node for _drive in range(drives) for node in nodes]
    sets = tuple(collections.Counter(order[start : start + size]) for start in range(0, len(order), size))
    return Erasure(size, default_parity(size) if parity is None else parity, sets)


def minio_drives(values: Values) -> int | None:
    """Number of drives of a node: minio_drives is a list of directories or a number."""
    drives = values.get("minio_drives")
    if isinstance(drives, bool):
        return None
    if isinstance(drives, int):
        return drives
    if isinstance(drives, str) and drives.isdigit():
        return int(drives)
    if isinstance(drives, (list, tuple)):
        return len(drives)
    return None


def minio_parity(values: Values) -> int | None:
    """Parity that the operator chose, or none for MinIO's default."""
    value = values.get("minio_parity")
    text = str(value).upper().removeprefix("EC:") if value not in (None, "") else ""
    return int(text) if text.isdecimal() else None


def check_single_drive(findings: Findings, members: t.Sequence[str], parity: int | None) -> None:
    if parity:
        findings.add(
            "MINIO_PARITY",
            f"minio_parity is {parity}, and MinIO has one node with one drive.",
            members,
            variable="minio_parity",
            value=str(parity),
            accepted="0, or no value",
            fix="Leave minio_parity out.",
        )


def check_minio(findings: Findings, name: str, tier: Tier, members: t.Sequence[str], hosts: Hosts) -> None:
    counts = {host: minio_drives(hosts[host]) for host in members if host in hosts}
    known = {host: count for host, count in counts.items() if count is not None}
    if not known or len(known) != len(members):
        return
    if len(set(known.values())) > 1:
        detail = ", ".join(f"{host} {count}" for host, count in sorted(known.items()))
        findings.add(
            "MINIO_DRIVES_UNEVEN",
            f"The nodes do not have the same number of drives ({detail}); MinIO spreads each erasure set evenly.",
            members,
            variable="minio_drives",
            value=detail,
            accepted="the same number of drives on each node",
            fix="Set minio_drives for the group minio and not for single hosts.",
        )
        return
    drives = next(iter(known.values()))
    total = len(members) * drives
    chosen = minio_parity(hosts[members[0]])
    if total == 1:
        check_single_drive(findings, members, chosen)
        return
    plan = erasure(list(members), drives, chosen)
    if plan is None or not (4 <= plan.size <= 16):
        size = "no size" if plan is None else f"{plan.size} drives"
        findings.add(
            "MINIO_ERASURE_SET",
            f"{quantity(len(members), 'node')} with {quantity(drives, 'drive')} each give erasure sets of {size}.",
            members,
            variable="minio_drives",
            value=str(drives),
            accepted="1 node x 1 drive, or nodes x drives that divide into sets of 4 to 16 drives, such as 4 x 2",
            fix="Change the number of drives a node (minio_drives) or of hosts in the group minio.",
        )
        return
    if plan.parity * 2 > plan.size or plan.parity < 1:
        findings.add(
            "MINIO_PARITY",
            f"minio_parity is {plan.parity}, the erasure set has {plan.size} drives.",
            members,
            variable="minio_parity",
            value=str(plan.parity),
            accepted=f"1 to {plan.size // 2}; MinIO's default here is {default_parity(plan.size)}",
            fix="Correct minio_parity, or leave it out.",
        )
        return
    arithmetic = f"EC:{plan.parity} over sets of {plan.size} drives"
    left = {host: plan.left_without([host]) for host in members}
    fatal = [host for host in members if left[host] < plan.write_quorum]
    if fatal:
        findings.add(
            "MINIO_HOST_LOSS",
            f"Without {'any one of ' if len(fatal) > 1 else ''}{listing(fatal)} an erasure set keeps {min(left.values())} of {plan.size} drives; "
            f"writes need {plan.write_quorum} ({arithmetic}).",
            fatal,
            variable="group minio",
            value=f"{len(members)} nodes x {drives} drives",
            accepted="nodes and parity with which writes go on without any one host, for example 4 nodes x 2 drives",
            fix="Add hosts to the group minio so that a host holds a smaller part of each set, or raise minio_parity where it is set.",
        )
        return
    if not several_zones(hosts):
        return
    for zone, names in sorted(zones_of(hosts, members).items()):
        kept = plan.left_without(names)
        if kept < plan.write_quorum:
            lost = plan.size - kept
            reads = "reads go on" if kept >= plan.data else f"reads need {plan.data}"
            of = f"{lost} of {plan.size} drives" + ("" if total == plan.size else " of an erasure set")
            findings.add(
                "MINIO_ZONE_LOSS",
                f"MinIO does not survive the loss of zone {zone} for writes: it holds {listing(names)}, {of}; "
                f"{kept} are left, writes need {plan.write_quorum}, {reads} ({arithmetic}).",
                members,
                variable="platform_zone",
                value=show(zone),
                accepted=f"at most {quantity(plan.size - plan.write_quorum, 'drive')} of an erasure set in one zone",
                fix=f"Spread the nodes evenly over three zones (for example 6 nodes x 2 drives), or move nodes out of zone {zone}.",
            )


def check_access_keys(findings: Findings, hosts: Hosts) -> None:
    """User names at MinIO: what `mc admin user add` and the server accept."""
    for host, values in hosts.items():
        keys = {name: value for name, value in values.items() if name == "minio_root_user" or name.endswith("_minio_access_key")}
        users = values.get("minio_users")
        for number, user in enumerate(users if isinstance(users, (list, tuple)) else ()):
            if isinstance(user, t.Mapping) and "access_key" in user:
                keys[f"minio_users[{number}].access_key"] = user["access_key"]
        for name, value in sorted(keys.items()):
            if not isinstance(value, str) or (len(value) >= 3 and not set("=, \t\n") & set(value)):
                continue
            findings.add(
                "ACCESS_KEY_INVALID",
                f"{name} is {show(value)}.",
                host,
                variable=name,
                value=show(value),
                accepted="3 or more characters without '=', ',' and white space",
                fix=f"Correct {name}.",
            )
