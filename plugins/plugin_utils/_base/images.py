# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""References to images, and the logins at their registries. Pure."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import Hosts

REFERENCE = re.compile(
    r"^(?P<registry>(?:[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9A-Fa-f:]+\])(?::[0-9]{1,5})?)"
    r"/(?P<name>[a-z0-9]+(?:(?:\.|_{1,2}|-+|/)[a-z0-9]+)*)"
    r"(?::(?P<tag>[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?"
    r"(?:@(?P<digest>sha256:[0-9a-f]{64}))?$"
)
REFERENCE_FORM = "host[:port]/name@sha256:<64 hexadecimal digits>"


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


def mongodb_version(value: t.Callable[[str, t.Any], t.Any], default: str) -> str:
    """Returns the version of a member's MongoDB if the lock file has it, or else its series.

    ``value`` returns a variable of the member, or its second argument.
    """
    series, image = str(value("mongodb_version", default)), value("platform_images", {}).get("mongodb")
    locked = str(value("registry_locked", {}).get("mongodb", {}).get("version", ""))
    return locked if locked.startswith(f"{series}.") and value("mongodb_image", image) == image else series
