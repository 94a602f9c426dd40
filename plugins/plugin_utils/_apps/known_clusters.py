# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts' list of the clusters that have applications. Pure.

With it, a run removes the applications from a cluster that the inventory no longer names.
"""

from __future__ import annotations

import contextlib
import typing as t

from .._base.problem import Problem
from . import target

Values = t.Mapping[str, t.Any]
# The keys of platform_kubernetes that lead to a cluster, and admit its pods. None is a secret.
KEPT = ("kubeconfig", "context", "namespace", "networks")


class Known(t.TypedDict):
    """``uses`` has the tiers that each application uses."""

    entry: dict[str, t.Any]
    uses: dict[str, list[str]]


Listed = t.Mapping[str, Known]


def wanted(clusters: t.Mapping[str, Values], catalog: t.Mapping[str, Values]) -> Listed:
    """The list once a deployment has ended."""
    found: dict[str, Known] = {}
    for name, tier in catalog.items():
        if tier["remote"]:
            cluster = clusters[tier["remote"]["name"]]
            entry = {key: cluster[key] for key in KEPT if cluster[key]}
            found.setdefault(cluster["name"], Known(entry=entry, uses={}))["uses"][name] = list(tier["uses"])
    return found


def merged(lists: t.Iterable[Listed]) -> Listed:
    """All that any of them has. The last one that has a cluster says how it is reached."""
    found: dict[str, Known] = {}
    for listed in lists:
        for name, known in listed.items():
            earlier = found[name]["uses"] if name in found else {}
            found[name] = Known(entry=dict(known["entry"]), uses={**earlier, **known["uses"]})
    return found


def by_host(reports: t.Mapping[str, Values]) -> dict[str, Listed]:
    """Of the hosts that validation has asked."""
    return {host: report["clusters"] for host, report in reports.items() if "clusters" in report}


def former(listed: Listed, present: t.Container[str], platform: str) -> dict[str, Values]:
    """The clusters that only the hosts know, as entries with their defaults and with `uses`."""
    found: dict[str, Values] = {}
    for name, known in listed.items():
        if name not in present:
            with contextlib.suppress(Problem):
                found[name] = {**target.cluster_of(name, known["entry"], platform), "uses": known["uses"]}
    return found


def to_write(lists: t.Mapping[str, Listed], final: Listed, has_ended: bool) -> dict[str, Listed]:
    """The new list of each host that needs one. It only grows until the deployment ``has_ended``."""
    meanwhile = merged([*lists.values(), final])
    if has_ended:
        return dict.fromkeys(lists if meanwhile != final else (), final)
    return {host: meanwhile for host, listed in lists.items() if listed != meanwhile}
