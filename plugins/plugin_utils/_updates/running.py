# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts run of an image, and what earlier rollouts have brought there. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ...module_utils._base.files import Json
from .._apps.image import image_of
from .._base.images import Image
from .._base.registries import place_of


@dataclasses.dataclass
class Hosts:
    """``current`` and ``earlier`` have the images of releases by tier. An application's own comes first in each."""

    images: set[str] = dataclasses.field(default_factory=set)
    current: dict[str, list[list[str]]] = dataclasses.field(default_factory=dict)
    earlier: dict[str, list[list[str]]] = dataclasses.field(default_factory=dict)

    def add(self, answer: Json) -> None:
        """``answer`` is that of the module image_update."""
        self.images.update(filter(None, answer["running"]))
        for tier, images in answer["tiers"].items():
            self.current.setdefault(tier, []).append(images)
        for tier, releases in answer["earlier"].items():
            self.earlier.setdefault(tier, []).extend(releases)


@dataclasses.dataclass
class Running:
    """Of one entry. It is empty on Kubernetes, and for an image that no host needs."""

    # By tier, the digests that its members run.
    by_tier: dict[str, set[str]] = dataclasses.field(default_factory=dict)
    # The digests that run although the checkout names something else.
    unnamed: set[str] = dataclasses.field(default_factory=set)
    # The digests that a rollout has brought to a tier which no longer runs them, and the tags of all its rollouts.
    left: set[str] = dataclasses.field(default_factory=set)
    tags: set[str] = dataclasses.field(default_factory=set)

    @property
    def digests(self) -> set[str]:
        return {digest for digests in self.by_tier.values() for digest in digests}

    @property
    def differs(self) -> bool:
        """Whether a rollout of the checkout would change the image of a member."""
        return bool(self.unnamed) or any(len(digests) > 1 for digests in self.by_tier.values())

    def add(self, tier: str, used: Image, current: t.Iterable[Image], earlier: t.Iterable[Image]) -> None:
        digests = self.by_tier.setdefault(tier, set())
        for image in current:
            digests.update(filter(None, [image.digest]))
            if place_of(image) != place_of(used) or used.version not in (image.digest, image.tag):
                self.unnamed.add(image.version)
        for image in earlier:
            if place_of(image) == place_of(used):
                self.tags.update(filter(None, [image.tag]))
                self.left.update({image.digest} - digests if image.digest else ())


def of_applications(hosts: Hosts, apps: t.Iterable[str], used: str) -> Running:
    def own(releases: t.Iterable[list[str]]) -> list[Image]:
        return [image_of(images[0]) for images in releases if images]

    found = Running()
    for app in apps:
        found.add(app, image_of(used), own(hosts.current.get(app, ())), own(hosts.earlier.get(app, ())))
    return found


def of_platform(hosts: Hosts, tiers: t.Iterable[str], used: str) -> Running:
    """An application may run another version of the same image, so only the ``tiers`` count if they have releases."""
    wanted, found = image_of(used), Running()

    def own(releases: t.Iterable[t.Iterable[str]]) -> list[Image]:
        parsed = [image_of(image) for images in releases for image in images]
        return [image for image in parsed if place_of(image) == place_of(wanted)]

    for tier in tiers:
        if tier in hosts.current:
            found.add(tier, wanted, own(hosts.current[tier]), own(hosts.earlier.get(tier, ())))
    if not found.by_tier:
        anywhere = own([hosts.images])
        named = [image for image in anywhere if wanted.version in (image.digest, image.tag)]
        found.add("", wanted, named or anywhere, ())
    return found
