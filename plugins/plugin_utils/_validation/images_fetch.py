# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks for images in the places that the registry is filled from, and in registries. What follows from that is in images.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import os
import shutil
import typing as t

from ...module_utils._base.parallel import together
from ...module_utils._images.client import Refusal
from .._base.images import Image, parse_image, registry_logins, source_for
from .._base.registries import Access, place_of, repository_of
from .findings import Findings
from .images import Presence, check_images, check_presence, digests_of_index
from .tier import Tiers


def source_presence(image: Image, source: str, online: bool = False) -> Presence:
    """Look for an image in the place that the registry is filled from: on the controller's disk, or C(online) in another registry."""
    transport, separator, rest = source.partition(":")
    if not separator:
        return Presence(False, f"its source {source!r} has no transport (oci:, docker-archive: or docker://)")
    if transport == "oci":
        path = rest.split(":", 1)[0]
        try:
            with open(os.path.join(path, "index.json"), encoding="utf-8") as stream:
                index = json.load(stream)
        except FileNotFoundError:
            return Presence(False, f"there is no OCI layout at {path}")
        except (OSError, ValueError) as error:
            return Presence(False, f"the OCI layout at {path} cannot be read ({error})")
        if image.digest and image.digest not in digests_of_index(index):
            # The manifest of one platform inside an index is not named at the top, but its blob is there.
            blob = os.path.join(path, "blobs", *image.digest.split(":", 1))
            if not os.path.isfile(blob):
                return Presence(False, f"the OCI layout at {path} does not hold this digest")
        return Presence(True)
    if transport in ("docker-archive", "oci-archive", "dir"):
        path = rest.split(":", 1)[0]
        return Presence(True) if os.path.exists(path) else Presence(False, f"its source {path} does not exist")
    return remote_presence(image, rest) if online and transport == "docker" else Presence(True)


def remote_presence(image: Image, rest: str) -> Presence:
    """Ask another registry for an image. Only its clear no counts: the one who copies may have a login there that this check does not know."""
    match = parse_image(rest.lstrip("/"))
    if match is None:
        return Presence(True)
    there = Image(match.registry, match.name, match.tag, image.digest or match.digest)
    answer = registry_presence(there, RegistryAccess(""))
    return answer if answer.found is False and answer.missing else Presence(True)


@dataclasses.dataclass(frozen=True)
class RegistryAccess:
    """How registries are asked. C(host) is the platform's own: past any proxy, and C(ca_path) is trusted there beside the system's CAs.

    C(logins) has user and password by registry; where there is none it is asked anonymously, as the hosts do.
    """

    host: str
    logins: t.Mapping[str, tuple[str, str]] = dataclasses.field(default_factory=dict)
    ca_path: str | None = None
    timeout: float = 5


def registry_presence(image: Image, access: RegistryAccess) -> Presence:
    """Ask the registry for an image's manifest."""
    own = image.registry == access.host
    try:
        repository = repository_of(place_of(image), Access(access.host, access.ca_path or ""))
        repository.find_login, repository.timeout = lambda: access.logins.get(image.registry), access.timeout
        repository.ask("HEAD", f"manifests/{image.version}")
    except Refusal as refusal:
        if refusal.status == 404:
            return Presence(False, str(refusal), missing=True)
        # A new password reaches the own registry later in the run. The hosts may have another way to other registries.
        return Presence(False if own and refusal.status not in (401, 403) else None, str(refusal), odd=not own)
    return Presence(True)


def registry_presences(images: t.Iterable[Image], access: RegistryAccess) -> dict[Image, Presence]:
    """Ask for many images at once."""
    return together({image: functools.partial(registry_presence, image, access) for image in images}, limit=8)


def check_image_sources(findings: Findings, hosts: dict[str, t.Any], tiers: Tiers, online: bool, locked: bool) -> None:
    images = check_images(findings, hosts, tiers, locked)
    if locked and not online:
        # Only the machine that built a project's images has them. For a job or another checkout, only the registry can tell.
        return
    sources: list[t.Any] = []
    for values in hosts.values():
        listed = values.get("registry_images")
        sources += listed if isinstance(listed, list) else []
    users: dict[str, tuple[str, list[str]]] = {}
    for host, values in hosts.items():
        named = values.get("platform_images")
        for name, reference in named.items() if isinstance(named, dict) else ():
            if reference in images:
                users.setdefault(reference, (f"platform_images.{name}", []))[1].append(host)
    from_source = {}
    has_skopeo = any(shutil.which(str(values.get("registry_skopeo") or "skopeo")) for values in hosts.values())
    for reference, image in images.items():
        entry = source_for(image, sources)
        from_source[reference] = source_presence(image, str(entry.get("source", "")), online) if entry else Presence(None)
        if entry and not has_skopeo and not str(entry.get("source")).startswith("oci:"):
            from_source[reference] = Presence(False, "its source needs the program skopeo on the controller")
    asked = [image for reference, image in images.items() if not from_source[reference].found] if online else []
    answers = registry_presences(asked, registry_access(hosts)) if asked else {}
    for reference, image in images.items():
        source, answer = from_source[reference], answers.get(image, Presence(None))
        if source.found is None and answer.found is False:
            source = Presence(None, "it is not listed in registry_images")
        variable, names = users[reference]
        check_presence(findings, image, reference, variable, names, source, answer)


def registry_access(hosts: dict[str, t.Any]) -> RegistryAccess:
    values: dict[str, t.Any] = next(iter(hosts.values()), {})
    ca_path = os.path.join(str(values.get("platform_pki_dir") or ""), "ca.crt")
    return RegistryAccess(str(values.get("platform_registry") or ""), registry_logins(hosts), ca_path if os.path.isfile(ca_path) else None)
