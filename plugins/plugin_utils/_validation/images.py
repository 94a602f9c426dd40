# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the images are named correctly and can be had. Pure; the looking is in images_fetch.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import REFERENCE_FORM, Image, parse_image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tiers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.wording import closest, show

LOCK_IMAGES = "Run `corrente deploy` or playbooks/images.yml, which add it to group_vars/all/images.lock.yml."


def waits_for_images(finding: Finding) -> bool:
    """Whether it may end when the lock file is written."""
    # A preset's entry names its image through another variable, which the message does not show.
    is_unresolved = finding.code == "VARIABLE_TEMPLATE" and (finding.variable or "").startswith("platform_apps.")
    names_image = is_unresolved or "platform_images" in finding.message
    return names_image or finding.code.startswith(("IMAGE_", "APP_NOT_BUILT", "POSTGRESQL_EXTENSION"))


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
                    fix=f"Add {wanted} to platform_images." if images and not locked else LOCK_IMAGES,
                )
        for name, reference in sorted(images.items()):
            if not reference:
                continue
            fields = {"variable": f"platform_images.{name}", "value": show(reference), "accepted": REFERENCE_FORM}
            image = parse_image(reference)
            if image is None:
                fix = "Write the reference with the registry's host name, the image's name and its digest."
                findings.add("IMAGE_FORMAT", f"platform_images.{name} is not a full image reference.", host, fix=fix, **fields)
                continue
            if image.digest is None and values.get("platform_allow_unpinned_images") is not True:
                tag = f"the tag {image.tag}" if image.tag else "no tag and no digest"
                findings.add(
                    "IMAGE_UNPINNED",
                    f"platform_images.{name} has {tag}; what a tag names can change from one host to the next.",
                    host,
                    fix="Look the digest up (docker buildx imagetools inspect, or skopeo inspect) and write name@sha256:...; "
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
            fix=f"See that the name is right, and that docker_registry_logins has a login at {image.registry} if it wants one.",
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
        fix=f"Correct {variable}, or build and list the image in registry_images, or push it to {image.registry}. "
        "`corrente deploy` builds one of the lock file, as does playbooks/images.yml -e images_update=NAME.",
    )
