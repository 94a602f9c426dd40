# SPDX-License-Identifier: GPL-3.0-or-later
"""Roles that stand for an entry of platform_apps, and which of them an inventory turns on. Pure.

Such a role has `example: true` in its descriptor, and the entry in the variable __<role>_entry.
"""

from __future__ import annotations

import dataclasses
import typing as t

from .._catalog.catalog import Flags, Groups, Source, enabled_hosts, entry_of
from .._catalog.sources import COLLECTION

Presets = t.Mapping[str, Source]
# What a preset's descriptor says in place of the application's.
KEPT = ("title", "example", "part_of", "members", "validation")
MEASURED = "measured"
# The keys of an entry that say where it runs.
ON_HOSTS, IN_CLUSTER = ("hosts", "drain_first"), ("kubernetes",)


@dataclasses.dataclass(frozen=True)
class Own:
    """What a project has itself: the ``names`` and ``groups`` of its applications and tiers, and its ``images``."""

    names: t.Collection[str] = ()
    groups: t.Collection[str] = ()
    images: t.Collection[str] = ()


def is_preset(source: Source) -> bool:
    return bool(source.descriptor.get("example")) and source.role == f"{COLLECTION}.{source.name}"


def group_of(source: Source) -> str:
    return str(source.descriptor.get("group") or source.name)


def is_wanted(source: Source, own: Own) -> bool:
    """A project may use the group's name for something else, and then has no image for the preset."""
    if source.name in own.names:
        return False
    is_borrowed, has_image = source.name in own.groups, source.descriptor["images"][0] in own.images
    if (source.descriptor.get("enabled") or {}).get("with_images"):
        return has_image and not is_borrowed
    return has_image or not is_borrowed


def turned_on(sources: t.Sequence[Source], groups: Groups, own: Own, flags: Flags) -> dict[str, Source]:
    """By name, each with its hosts."""
    placed = [source for source in sources if groups.get(group_of(source))]
    wanted = [source for source in placed if is_preset(source) and is_wanted(source, own)]
    tiers = [source.name for source in placed if source in wanted or not is_preset(source)]
    found = {}
    for source in wanted:
        hosts = list(groups[group_of(source)])
        if source.descriptor.get("enabled"):
            hosts = enabled_hosts(entry_of(source, groups), tiers, flags)
        if hosts:
            found[source.name] = dataclasses.replace(source, hosts=tuple(hosts))
    return found


def measured(presets: Presets, names: t.Container[str]) -> dict[str, Source]:
    """The presets, of which those in ``names`` have Prometheus compare their canary."""
    return {name: dataclasses.replace(each, hooks=(MEASURED,) * (name in names)) for name, each in presets.items()}


def placed(entry: t.Mapping[str, t.Any], is_in_cluster: bool) -> dict[str, t.Any]:
    """A preset's entry has the keys for both places, and an application may have only those of one."""
    others = ON_HOSTS if is_in_cluster else IN_CLUSTER
    return {key: value for key, value in entry.items() if key not in others}


def as_tier(application: Source, preset: Source) -> Source:
    """The tier of a preset's entry."""
    descriptor = {**application.descriptor, **{key: preset.descriptor[key] for key in KEPT if key in preset.descriptor}}
    descriptor["images"] = [*preset.descriptor["images"], *application.descriptor["images"]]
    if "remote" in descriptor:
        # All its pods are one member.
        descriptor.pop("members", None)
        return dataclasses.replace(application, descriptor=descriptor)
    hooks = tuple(hook for hook in application.hooks if hook != "canary" or MEASURED not in preset.hooks)
    return dataclasses.replace(application, descriptor=descriptor, hooks=hooks, hosts=preset.hosts)
