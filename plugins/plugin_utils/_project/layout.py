# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The profiles: which host is in which group, and which risks that takes. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import itertools
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import MAX_HOSTS

PROFILES = ("one_host", "three_hosts", "shared_hosts", "production")
# By tier: the name under which applications use it, and the variables that the first application gets.
SERVICES = {
    "postgresql": ("postgresql", {"DATABASE_URL": "url"}),
    "mongodb": ("mongodb", {"MONGODB_URL": "url"}),
    "redis": ("redis", {"REDIS_URL": "url"}),
    "neo4j": ("neo4j", {"NEO4J_URL": "url", "NEO4J_USERNAME": "username", "NEO4J_PASSWORD": "password"}),
    "minio": ("s3", {"AWS_ENDPOINT_URL": "url", "AWS_ACCESS_KEY_ID": "access_key", "AWS_SECRET_ACCESS_KEY": "secret_key", "AWS_REGION": "region"}),
}
# By group: the finding, and the number of hosts below which validation or the plan reports it.
RISKS = {"minio": ("MINIO_TOO_FEW_NODES", 4)}
# From three hosts on, each of these groups has a second host.
SPARED = ("prometheus", "backup", "registry")
APP_GROUP = "app"


@dataclasses.dataclass(frozen=True)
class Layout:
    """``hosts`` has the address by name."""

    hosts: dict[str, str]
    groups: dict[str, list[str]]

    @property
    def risks(self) -> list[str]:
        """Those of single members are not listed, since validation accepts them."""
        return [code for group, (code, least) in RISKS.items() if 1 < len(self.groups.get(group, ())) < least]


def profile_for(count: int, services: t.Collection[str]) -> str:
    """The first profile that takes so many hosts."""
    for profile in ("one_host", "three_hosts", "production"):
        least, most = host_range(profile, services)
        if least <= count <= most:
            return profile
    return "shared_hosts"


def data_hosts(services: t.Collection[str]) -> int:
    """How many hosts the profile production gives to data."""
    return 4 if "minio" in services else 3 if {"postgresql", "mongodb", "redis"} & set(services) else len(services)


def host_range(profile: str, services: t.Collection[str]) -> tuple[int, int]:
    return {"one_host": (1, 1), "three_hosts": (3, 3), "shared_hosts": (2, MAX_HOSTS)}.get(profile, (5 + data_hosts(services), MAX_HOSTS))


def numbered(prefix: str, count: int) -> list[str]:
    return [f"{prefix}{number}" for number in range(1, count + 1)]


def members_of(service: str, data: t.Sequence[str]) -> list[str]:
    """Which of the hosts for ``data`` run a service."""
    if service == "neo4j":
        return list(data[-1:])
    # Two members have no majority after the loss of one, and so are no better than one.
    if len(data) < 3:
        return list(data[:1])
    return list(data[: 4 if service == "minio" else 3])


def lay_out(profile: str, addresses: t.Sequence[str], services: t.Collection[str], registry: bool, vip: bool = True) -> Layout:
    """In production the addresses go, in their order, to the edge, the applications, the data and operations. Without a ``vip`` the edge has one host."""
    if profile == "production":
        edge, data, ops = numbered("edge", 2), numbered("data", data_hosts(services)), ["ops1"]
        apps = numbered("app", len(addresses) - len(edge + data + ops))
        names = edge + apps + data + ops
    else:
        names = apps = data = numbered("node", len(addresses))
        edge, ops = names[: 2 if vip else 1], names[-1:]
    # The host of operations is first, since image names have the first registry. The last hosts have the least work.
    spares = itertools.cycle(host for host in reversed(apps) if host not in ops)
    duties = {group: [*ops, next(spares)] if len(names) >= 3 else ops for group in SPARED}
    groups = {
        "edge": edge,
        APP_GROUP: apps,
        **{name: members_of(name, data) for name in services if name in SERVICES},
        "registry": duties["registry"] if registry else [],
        "prometheus": duties["prometheus"],
        # Also without a data service, for the volumes of applications.
        "backup": duties["backup"],
        "ops": ops,
    }
    return Layout(dict(zip(names, addresses, strict=True)), {group: hosts for group, hosts in groups.items() if hosts})
