# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves an application's image to a digest, once per run, and reads what it starts and as whom.

skopeo asks the registry from the controller. Private to this collection.
"""

from __future__ import annotations

import base64
import dataclasses
import fcntl
import hashlib
import json
import os
import subprocess
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tunnel import reachable
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import Image, parse_image

TIMEOUT = 120
# What images call each architecture that `uname -m` names.
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


class ImageError(Exception):
    """The image cannot be had. The message says why."""


@dataclasses.dataclass(frozen=True)
class ImageConfig:
    """``reference`` has the digest, and the tag where one was given. ``architectures`` are those for which it has a Linux image."""

    reference: str
    entrypoint: t.Sequence[str] = ()
    command: t.Sequence[str] = ()
    user: str = ""
    architectures: t.Sequence[str] = ()
    volumes: t.Sequence[str] = ()
    ports: t.Sequence[int] = ()


@dataclasses.dataclass(frozen=True)
class Access:
    """``ca_file`` is trusted at the platform's own ``registry``. ``logins`` has user and password by registry, ``helpers`` a credential helper.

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
        auths = {self.reachable(registry): {"auth": base64.b64encode(":".join(login).encode()).decode()} for registry, login in self.logins.items()}
        helpers = {registry: helper for registry, helper in self.helpers.items() if registry not in self.logins}
        return json.dumps({"auths": auths, **({"credHelpers": helpers} if helpers else {})})


def image_of(reference: str) -> Image:
    """Reads a reference as Docker does: without a registry it is at Docker Hub."""
    found = parse_image(reference) or parse_image(f"docker.io/{reference}" if "/" in reference else f"docker.io/library/{reference}")
    if found is None:
        raise ImageError("it is not a reference of the form [registry/]name[:tag][@sha256:digest]")
    return found


def architectures_in(manifest: t.Mapping[str, t.Any]) -> list[str]:
    """Those of an index's Linux images, with the ones that hosts can have first. Empty for a single image."""
    platforms = [entry.get("platform") or {} for entry in manifest.get("manifests") or ()]
    found = {str(platform.get("architecture")) for platform in platforms if platform.get("os") == "linux"}
    return sorted(found, key=lambda name: (name not in ARCHITECTURES.values(), name))


def inspect(image: Image, access: Access, folder: str, skopeo: str = "skopeo", source: str = "") -> ImageConfig:
    """Asks the registry, or the ``source`` from which it will get the image. The login goes by a file in ``folder``."""
    name = f"{image.registry}/{image.name}"
    with tempfile.TemporaryDirectory(dir=folder) as private:
        with open(os.path.join(private, "auth.json"), "w", encoding="utf-8") as stream:
            stream.write(access.auth_file())
        options = ["--authfile", stream.name, "--retry-times", "2"]
        environment = dict(os.environ)
        if image.registry == access.registry and not source:
            environment["NO_PROXY"] = environment["no_proxy"] = "*"
            if os.path.isfile(access.ca_file):
                os.symlink(os.path.abspath(access.ca_file), os.path.join(private, "ca.crt"))
                options += ["--cert-dir", private]

        def ask(what: str, version: str, architecture: str = "") -> bytes:
            chosen = [f"--override-arch={architecture}"] if architecture else []
            place = source or f"docker://{access.reachable(name)}{version}"
            words = [skopeo, "--override-os", "linux", "inspect", *options, *chosen, what, place]
            try:
                done = subprocess.run(words, capture_output=True, timeout=TIMEOUT, env=environment, stdin=subprocess.DEVNULL, check=False)
            except (OSError, subprocess.TimeoutExpired) as error:
                raise ImageError(f"skopeo, which the controller needs, did not run to its end ({type(error).__name__})") from None
            if done.returncode:
                raise ImageError(done.stderr.decode(errors="replace").strip().rpartition("msg=")[2].strip('"').replace('\\"', '"'))
            return done.stdout

        manifest = ask("--raw", f"@{image.digest}" if image.digest else f":{image.version}")
        digest = image.digest or "sha256:" + hashlib.sha256(manifest).hexdigest()
        architectures = architectures_in(json.loads(manifest))
        # Left alone, skopeo takes the controller's architecture, which the image need not have.
        described = json.loads(ask("--config", f"@{digest}", architectures[0] if architectures else ""))
    if not architectures and described.get("architecture"):
        architectures = [described["architecture"]]
    config = described.get("config") or {}
    tag = image.tag or ("" if image.digest else "latest")
    reference = f"{name}{':' if tag else ''}{tag}@{digest}"
    volumes = sorted(config.get("Volumes") or ())
    exposed = [port.removesuffix("/tcp") for port in config.get("ExposedPorts") or ()]
    ports = sorted(int(port) for port in exposed if port.isdecimal())
    program = config.get("Entrypoint") or [], config.get("Cmd") or []
    return ImageConfig(reference, *program, config.get("User") or "", architectures, volumes, ports)


def answer_file(image: Image, folder: str) -> str:
    return os.path.join(folder, f"image-{hashlib.sha256(repr(image).encode()).hexdigest()}.json")


def resolved(reference: str, folder: str) -> ImageConfig | None:
    """What `resolve` has found in this run. No registry is asked."""
    try:
        with open(answer_file(image_of(reference), folder), encoding="utf-8") as stream:
            return ImageConfig(**json.load(stream))
    except (ImageError, FileNotFoundError, ValueError):
        return None


def pinned(reference: str, folder: str) -> str:
    """The reference with its digest, if it has one or this run has found it. Otherwise empty."""
    if "@sha256:" in reference:
        return reference
    found = resolved(reference, folder)
    return found.reference if found else ""


def resolve(reference: str, access: Access, folder: str, source: str = "") -> ImageConfig:
    """The same answer for all hosts, also where the tag moves meanwhile. ``folder`` lasts as long as the run, and its processes share it."""
    image = image_of(reference)
    with open(answer_file(image, folder), "a+", encoding="utf-8") as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        stream.seek(0)
        if known := stream.read():
            return ImageConfig(**json.loads(known))
        try:
            config = inspect(image, access, folder)
        except ImageError:
            if not source:
                raise
            config = inspect(image, access, folder, source=source)
        json.dump(dataclasses.asdict(config), stream)
        return config
