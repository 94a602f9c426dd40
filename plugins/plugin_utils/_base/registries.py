# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the controller reaches a registry: its address, its certificates and the login.

Mirrors and certificates are read where skopeo and Podman have them, in registries.conf and certs.d.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import ssl
import sys
import tomllib
import typing as t

from ...module_utils._base.files import Json, text_of
from ...module_utils._base.tunnel import reachable
from ...module_utils._base.web import unverified
from ...module_utils._images.client import Login, Refusal, Repository, Result, retried
from ...module_utils._images.errors import ImageError
from . import logins
from .images import Image
from .proxies import use_only_environment

SETTINGS = ("/etc/containers", "~/.config/containers")
# Python from python.org does not find the authorities of macOS by itself.
MACOS_AUTHORITIES = "/etc/ssl/cert.pem"


@dataclasses.dataclass(frozen=True)
class Access:
    """``ca_file`` is trusted at the platform's own ``registry``.

    ``logins`` has user and password by registry, ``helpers`` a credential helper.

    ``tunnel`` is the file with the routes through SSH, if they are used.
    """

    registry: str = ""
    ca_file: str = ""
    logins: t.Mapping[str, tuple[str, str]] = dataclasses.field(default_factory=dict)
    helpers: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    tunnel: str = ""

    def reachable(self, reference: str) -> str:
        """The reference, or a registry's name, as a program on the controller has to write it."""
        registry, slash, rest = reference.partition("/")
        return f"{reachable(registry, self.tunnel)}{slash}{rest}" if registry == self.registry else reference

    def auth_file(self) -> str:
        """The text of Docker's config.json. A login comes first, so that the controller does not need the helper."""
        auths = {}
        for registry, login in self.logins.items():
            auths[self.reachable(registry)] = {"auth": base64.b64encode(":".join(login).encode()).decode()}
        helpers = {registry: helper for registry, helper in self.helpers.items() if registry not in self.logins}
        return json.dumps({"auths": auths, **({"credHelpers": helpers} if helpers else {})})

    def login(self, registry: str, name: str, pushes: bool = False) -> Login:
        """The project's login is for the hosts, and may only allow pulls. So a push prefers the user's own."""
        found = logins.of_user(registry, name) if pushes else None
        found = found or self.logins.get(registry)
        if not found and registry in self.helpers:
            found = logins.from_helper(self.helpers[registry], registry)
        return found or (None if pushes else logins.of_user(registry, name))


def trust_for(registry: str, ca_file: str = "") -> ssl.SSLContext:
    context = ssl.create_default_context()
    # As Docker does. Many private authorities lack what Python 3.13 demands.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    files = [ca_file, MACOS_AUTHORITIES if sys.platform == "darwin" else ""]
    try:
        for parent in (*SETTINGS, "/etc/docker", "~/.docker"):
            folder = pathlib.Path(os.path.expanduser(parent), "certs.d", registry)
            if os.access(folder, os.R_OK):
                files += map(str, folder.glob("*.crt"))
                for certificate in folder.glob("*.cert"):
                    context.load_cert_chain(certificate, certificate.with_suffix(".key"))
        for file in filter(os.path.isfile, files):
            context.load_verify_locations(file)
    except OSError as error:
        raise Refusal(f"a certificate for {registry}, in certs.d or the project, cannot be read ({error})") from None
    return context


def repository_of(place: str, access: Access, pushes: bool = False) -> Repository:
    """``place`` is `registry/name`."""
    registry, _slash, name = place.partition("/")
    is_own = registry == access.registry
    host = "registry-1.docker.io" if registry == "docker.io" else access.reachable(registry)
    use_only_environment()
    trust = trust_for(registry, access.ca_file if is_own else "")
    login = functools.partial(access.login, registry, name, pushes)
    return Repository(registry, f"https://{host}", name, trust, login, is_own, 300 if pushes else 30)


def place_of(image: Image) -> str:
    is_official = image.registry == "docker.io" and "/" not in image.name
    return f"{image.registry}/{'library/' if is_official else ''}{image.name}"


def settings() -> list[Json]:
    """The tables of registries.conf. A later one overrides an earlier one."""
    found: list[Json] = []
    for folder in (pathlib.Path(os.path.expanduser(each)) for each in SETTINGS):
        if os.path.isfile(folder / "registries.conf"):
            found.clear()
        for file in [folder / "registries.conf", *sorted(folder.glob("registries.conf.d/*.conf"))]:
            try:
                content = tomllib.loads(text_of(str(file)))
            except tomllib.TOMLDecodeError as error:
                raise ImageError(f"{file} is not TOML: {error}") from None
            insecure = content.get("registries", {}).get("insecure", {}).get("registries", ())
            found += [*({"location": name, "insecure": True} for name in insecure), *content.get("registry", ())]
    return found


def places_of(image: Image, tables: t.Iterable[Json], pushes: bool = False) -> list[tuple[str, bool]]:
    """Where to ask in turn, and whether TLS is optional there."""
    place = place_of(image)
    matching: dict[str, Json] = {}
    for table in tables:
        prefix = table.get("prefix") or table.get("location", "")
        if prefix.startswith("*.") and image.registry.partition(":")[0].endswith(prefix[1:]):
            matching.setdefault(image.registry, table)
        elif f"{place}/".startswith(f"{prefix}/"):
            matching[prefix] = table
    prefix = max(matching, key=len, default="")
    table = matching.get(prefix, {})
    if table.get("blocked"):
        raise ImageError(f"registries.conf blocks {prefix}")
    if pushes:
        return [(place, bool(table.get("insecure")))]
    usual = "digest-only" if table.get("mirror-by-digest-only") else "all"
    other_kind = "tag-only" if image.digest else "digest-only"
    found = []
    for entry in [*table.get("mirror", ()), table]:
        if entry is table or entry.get("pull-from-mirror", usual) != other_kind:
            found.append(((entry.get("location") or prefix) + place[len(prefix) :], bool(entry.get("insecure"))))
    return found


def at_registry(image: Image, access: Access, work: t.Callable[[Repository], Result], pushes: bool = False) -> Result:
    """The result of the first place where the ``work`` succeeds. Raises ImageError."""
    repositories = []
    for place, is_insecure in places_of(image, settings(), pushes):
        repositories.append(repository := repository_of(place, access, pushes))
        if is_insecure:
            repository.trust = unverified()
            try:
                repository.exchange("GET", f"{repository.origin}/v2/", {})
            except Refusal:
                repository.origin = repository.origin.replace("https", "http", 1)
    *mirrors, last = repositories
    for mirror in mirrors:
        with contextlib.suppress(ImageError):
            return work(mirror)
    return work(last) if pushes else retried(functools.partial(work, last))
