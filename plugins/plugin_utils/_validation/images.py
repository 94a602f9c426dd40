# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""References to images, and whether an image can be had. Pure; the looking is in images_fetch.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest, show

REFERENCE = re.compile(
    r"^(?P<registry>(?:[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9A-Fa-f:]+\])(?::[0-9]{1,5})?)"
    r"/(?P<name>[a-z0-9]+(?:(?:\.|_{1,2}|-+|/)[a-z0-9]+)*)"
    r"(?::(?P<tag>[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?"
    r"(?:@(?P<digest>sha256:[0-9a-f]{64}))?$"
)
REFERENCE_FORM = "host[:port]/name@sha256:<64 hexadecimal digits>"
LOCK_IMAGES = "Run playbooks/images.yml, which adds it to group_vars/all/images.lock.yml."


@dataclasses.dataclass(frozen=True)
class Image:
    """A parsed image reference."""

    registry: str
    name: str
    tag: str | None
    digest: str | None

    @property
    def version(self) -> str:
        return self.digest or self.tag or "latest"


def parse_image(reference: t.Any) -> Image | None:
    match = REFERENCE.match(reference) if isinstance(reference, str) else None
    if not match:
        return None
    registry = match.group("registry")
    if "." not in registry and ":" not in registry and registry != "localhost":
        return None
    return Image(registry, match.group("name"), match.group("tag"), match.group("digest"))


def check_images(findings: Findings, hosts: Hosts, tiers: Tiers, locked: bool = False) -> dict[str, Image]:
    """Form and completeness of platform_images, which a lock file sets if ``locked``. Returns the parsed ones, by the reference's text."""
    good: dict[str, Image] = {}
    for host, values in hosts.items():
        images = values.get("platform_images")
        if not isinstance(images, t.Mapping):
            continue
        needed = {image: name for name, tier in tiers.items() if host in tier.hosts for image in tier.images}
        for choice, tier in sorted(needed.items()):
            if not any(images.get(name) for name in choice.split("|")):
                wanted = choice.rpartition("|")[2]
                guess = closest(wanted, [key for key in images if key not in needed])
                findings.add(
                    "IMAGE_MISSING",
                    f"platform_images has no image {choice.replace('|', ' or ')}, which the tier {tier} runs."
                    + (f" Did you mean its entry {guess}?" if guess else ""),
                    host,
                    variable=f"platform_images.{wanted}",
                    value="undefined",
                    accepted=REFERENCE_FORM,
                    mend=f"Add {wanted} to platform_images." if images and not locked else LOCK_IMAGES,
                )
        for name, reference in sorted(images.items()):
            if not reference:
                continue
            fields = {"variable": f"platform_images.{name}", "value": show(reference), "accepted": REFERENCE_FORM}
            image = parse_image(reference)
            if image is None:
                mend = "Write the reference with the registry's host name, the image's name and its digest."
                findings.add("IMAGE_FORMAT", f"platform_images.{name} is not a full image reference.", host, mend=mend, **fields)
                continue
            if image.digest is None and values.get("platform_allow_unpinned_images") is not True:
                tag = f"the tag {image.tag}" if image.tag else "no tag and no digest"
                findings.add(
                    "IMAGE_UNPINNED",
                    f"platform_images.{name} has {tag}; what a tag names can change from one host to the next.",
                    host,
                    mend="Look the digest up (docker buildx imagetools inspect, or skopeo inspect) and write name@sha256:...; "
                    "for an experiment set platform_allow_unpinned_images: true.",
                    **fields,
                )
                continue
            good[str(reference)] = image
    return good


@dataclasses.dataclass(frozen=True)
class Presence:
    """Where an image was looked for: C(found) is none if nothing could be said, which is C(odd) where no run changes that."""

    found: bool | None
    reason: str = ""
    missing: bool = False
    odd: bool = False


def source_for(image: Image, registry_images: t.Any) -> t.Mapping[str, t.Any] | None:
    """The entry of registry_images that fills the registry with this image."""
    for entry in registry_images if isinstance(registry_images, (list, tuple)) else ():
        if not isinstance(entry, t.Mapping) or entry.get("name") != image.name:
            continue
        digest = str(entry.get("digest") or "")
        if digest and not digest.startswith("sha256:"):
            digest = f"sha256:{digest}"
        if (image.digest and digest == image.digest) or (not image.digest and str(entry.get("tag", "latest")) == image.version):
            return entry
    return None


def registry_logins(hosts: Hosts) -> dict[str, tuple[str, str]]:
    """User and password by registry, as the role docker gives them to the hosts. What is no login is left out."""
    found: dict[str, tuple[str, str]] = {}
    for values in hosts.values():
        own = {"username": values.get("platform_registry_username"), "password": values.get("platform_registry_password")}
        others = values.get("docker_registry_logins")
        for registry, login in {values.get("platform_registry"): own, **(others if isinstance(others, dict) else {})}.items():
            if registry and isinstance(login, dict) and login.get("username") and login.get("password"):
                found[str(registry)] = (str(login["username"]), str(login["password"]))
    return found


def digests_of_index(index: t.Any) -> set[str]:
    """Digests that an OCI layout's index.json names."""
    manifests = index.get("manifests", ()) if isinstance(index, t.Mapping) else ()
    return {str(item.get("digest")) for item in manifests if isinstance(item, t.Mapping)}


def check_presence(findings: Findings, image: Image, reference: str, variable: str, hosts: t.Iterable[str], source: Presence, registry: Presence) -> None:
    """An image must be in a source or in the registry. Nothing is said where neither could be asked, or where the registry was and did not tell."""
    if source.found or registry.found:
        return
    if registry.odd:
        findings.add(
            "IMAGE_UNSEEN",
            f"Whether the image {image.name} can be had is not known: {registry.reason}.",
            hosts,
            variable=variable,
            value=show(reference),
            accepted="an image that the hosts can pull",
            mend=f"See that the name is right, and that docker_registry_logins has a login at {image.registry} if it wants one.",
        )
    if registry.found is None and (source.found is None or registry.reason):
        return
    reasons = [reason for reason in (source.reason, registry.reason) if reason]
    findings.add(
        "IMAGE_NOT_FOUND",
        f"The image {image.name} with {image.version[:19]}... cannot be had: {'; '.join(reasons)}."
        if image.digest
        else f"The image {image.name}:{image.version} cannot be had: {'; '.join(reasons)}.",
        hosts,
        variable=variable,
        value=show(reference),
        accepted="a digest that is in a source listed in registry_images, or already in the registry",
        mend=f"Correct {variable}, or build and list the image in registry_images, or push it to {image.registry}.",
    )
