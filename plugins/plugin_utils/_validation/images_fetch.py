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
import re
import typing as t
import urllib.error
import urllib.parse
import urllib.request

from ...module_utils._base.https import tls_context
from ...module_utils._base.parallel import together
from ...module_utils._base.web import basic
from .._base.images import Image, parse_image, registry_logins, source_for
from .._base.proxies import use_only_environment
from .findings import Findings
from .images import Presence, check_images, check_presence, digests_of_index
from .tier import Tiers

MANIFEST_TYPES = (
    "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
    "application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json"
)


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
    login = access.logins.get(image.registry)
    host, name = image.registry, image.name
    if host == "docker.io":  # a name that stands for another one
        host, name = "registry-1.docker.io", name if "/" in name else f"library/{name}"
    url = f"https://{host}/v2/{name}/manifests/{image.version}"
    try:
        # Not open_url, which trusts either the system's CAs or another one, and has one opener for all threads.
        handlers: list[urllib.request.BaseHandler] = [urllib.request.HTTPSHandler(context=tls_context(access.ca_path if own else None, public=True))]
        if own:
            handlers.append(urllib.request.ProxyHandler({}))
        use_only_environment()
        opener = urllib.request.build_opener(*handlers)

        def ask(url: str, headers: t.Mapping[str, str], method: str = "GET", accept: str = "application/json") -> bytes:
            request = urllib.request.Request(url, headers={"Accept": accept}, method=method)
            for key, value in headers.items():  # a login is for nobody else
                request.add_unredirected_header(key, value)
            with opener.open(request, timeout=access.timeout) as answer:
                return bytes(answer.read())

        try:
            ask(url, {}, "HEAD", MANIFEST_TYPES)
        except urllib.error.HTTPError as error:
            headers = _authorization(error.headers.get_all("WWW-Authenticate", []), login, ask) if error.code == 401 else {}
            if not headers:
                raise
            ask(url, headers, "HEAD", MANIFEST_TYPES)
        return Presence(True)
    except urllib.error.HTTPError as error:
        if error.code == 404:
            return Presence(False, f"the registry {image.registry} does not have it", missing=True)
        if error.code in (401, 403):
            # A new password reaches the own registry by the run that this check comes before.
            return Presence(None, f"the registry {image.registry} refuses the user {login[0] if login else '(anonymous)'} (HTTP {error.code})", odd=not own)
        reason = f"answers HTTP {error.code}"
    except Exception as error:  # TLS, connections and broken answers have types of their own
        reason = f"does not answer ({getattr(error, 'reason', None) or error})"
    # The hosts may have another way to a registry that is not the platform's own.
    return Presence(False if own else None, f"the registry {image.registry} {reason}", odd=not own)


def _authorization(challenges: t.Iterable[str], login: tuple[str, str] | None, ask: t.Callable[[str, t.Mapping[str, str]], bytes]) -> dict[str, str]:
    """The header that a registry asks for: the login itself, or a token that its service gives for the login, or to anybody. Empty where there is none."""
    credentials = basic(*login) if login else {}
    for challenge in challenges:
        scheme, _space, rest = challenge.partition(" ")
        if scheme.lower() == "basic" and credentials:
            return credentials
        fields = dict(re.findall(r'(\w+)="([^"]*)"', rest))
        if scheme.lower() != "bearer" or not fields.get("realm", "").startswith("https://"):
            continue
        query = urllib.parse.urlencode({key: fields[key] for key in ("service", "scope") if key in fields})
        try:
            answer = json.loads(ask(f"{fields['realm']}?{query}", credentials))
        except urllib.error.HTTPError:  # says something about the login, and nothing about the image
            continue
        token = answer.get("token") or answer.get("access_token")
        if token:
            return {"Authorization": f"Bearer {token}"}
    return {}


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
    for reference, image in images.items():
        entry = source_for(image, sources)
        from_source[reference] = source_presence(image, str(entry.get("source", "")), online) if entry else Presence(None)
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
