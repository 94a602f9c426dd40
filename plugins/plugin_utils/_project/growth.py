# SPDX-License-Identifier: GPL-3.0-or-later
"""What changes in the inventory when a platform grows from one host to three. Pure.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import itertools
import re
import typing as t

from .._apps import ownership

Values = t.Mapping[str, t.Any]
# These get a member on each host. MinIO's members are fixed at its first start, and Neo4j Community has no cluster.
CLUSTERS = ("edge", "postgresql", "mongodb", "redis")
# These get a standby, on the new host with this number.
STANDBYS = {"backup": 0, "registry": 1, "prometheus": 1}


@dataclasses.dataclass(frozen=True)
class Growth:
    """``joins`` has the new hosts by group. ``staying`` has the applications that keep their one host, with the cause.

    Those in ``pinned`` share their group with one that spreads, and so get the group `own_group`.
    """

    old: str
    new: t.Sequence[str]
    joins: t.Mapping[str, t.Sequence[str]]
    staying: t.Mapping[str, str]
    pinned: t.Sequence[str]

    @property
    def own_group(self) -> str:
        return group_of(self.old)


def group_of(host: str) -> str:
    """Returns the name of the group that has only this host."""
    return "only_" + re.sub(r"\W", "_", host)


def free_names(taken: t.Container[str], count: int) -> list[str]:
    names = (f"node{number}" for number in itertools.count(2))
    return list(itertools.islice((name for name in names if name not in taken), count))


def why_it_stays(app: Values, running: Values, wanted: ownership.Wanted) -> str:
    """``running`` is the record of its member, which also has the volumes that its image declares."""
    if app["stateful"]:
        return "it is stateful"
    volumes = [item["name"] for item in ownership.single_volumes(running, wanted)]
    return f"each host would have other files in {', '.join(volumes)}" if volumes else ""


def plan(
    old: str,
    new: t.Sequence[str],
    groups: t.Mapping[str, t.Sequence[str]],
    catalog: t.Mapping[str, Values],
    staying: t.Mapping[str, str],
) -> Growth:
    joins = {catalog[tier]["group"]: list(new) for tier in CLUSTERS if tier in catalog}
    apps = {name: entry for name, entry in catalog.items() if entry["kind"] == "application" and not entry["remote"]}
    fixed = {entry["group"] for name, entry in catalog.items() if name not in (*apps, *CLUSTERS)}
    for name, entry in apps.items():
        # The hosts of a tier's group would get that tier too.
        if name not in staying and entry["group"] not in fixed:
            joins[entry["group"]] = list(new)
    joins.update({group: [new[number]] for group, number in STANDBYS.items() if groups.get(group)})
    pinned = [name for name in staying if apps[name]["group"] in joins]
    return Growth(old, new, joins, staying, pinned)
