# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies images into the registry."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import functools
import json
import os
import re
import shutil
import ssl
import subprocess
import tempfile
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.module_utils._base.parallel import together
from ansible_collections.novacorrente.platform.plugins.module_utils._images.client import Repository
from ansible_collections.novacorrente.platform.plugins.module_utils._images.errors import ImageError
from ansible_collections.novacorrente.platform.plugins.module_utils._images.layouts import Stored

DIGEST = re.compile(r"sha256:[0-9a-f]{64}")
NAME = re.compile(r"[a-z0-9]+(?:[._/-]+[a-z0-9]+)*")
ADVICE = "Its firewall admits platform_operations_networks. With platform_ssh_tunnel: true, the host's SSH server must allow TCP forwarding instead."


class RegistryError(Exception):
    """The registry, or an image, is not as it must be; the message is meant for the operator."""


@dataclasses.dataclass(frozen=True)
class Image:
    """An image that the registry must hold."""

    name: str
    tag: str
    digest: str
    source: str

    def reference(self, registry: str) -> str:
        return f"{registry}/{self.name}@{self.digest}"


def copy_command(
    skopeo: str, image: Image, registry: str, auth_file: str, cert_dir: str | None, source_authfile: str | None, preserves: bool = True
) -> list[str]:
    """The arguments of skopeo that copy one image with all its platforms. `preserves` tells whether it knows --preserve-digests."""
    command = [skopeo, "copy", "--quiet", "--all", "--retry-times", "2", "--dest-authfile", auth_file]
    if cert_dir:
        command += ["--dest-cert-dir", cert_dir]
    if source_authfile:
        command += ["--src-authfile", source_authfile]
    if preserves:
        return [*command, "--preserve-digests", image.source, f"docker://{registry}/{image.name}:{image.tag}"]
    # skopeo before 1.6 (Ubuntu 22.04) would compress layers again for a tag, which gives another digest. What goes to a digest it leaves as it is.
    return [*command, image.source, f"docker://{image.reference(registry)}"]


def linux_beside_windows(manifest: str) -> list[str]:
    """Architecture and digest of each Linux image in an index that has Windows images too."""
    try:
        entries = [(entry.get("platform") or {}, entry["digest"]) for entry in json.loads(manifest)["manifests"]]
    except (ValueError, KeyError, TypeError):
        return []
    if not any(platform.get("os") == "windows" for platform, _digest in entries):
        return []
    return [f"{platform.get('architecture')} {digest}" for platform, digest in entries if platform.get("os") == "linux"]


class Module(t.Protocol):
    """What is used of an AnsibleModule."""

    params: t.Any
    check_mode: bool

    def warn(self, warning: str) -> None: ...


class RegistryImages:
    """``announce`` gets each image before it is copied."""

    def __init__(self, module: Module, announce: t.Callable[[Image], None] = lambda _image: None) -> None:
        self.module, self.announce = module, announce
        params = module.params
        self.registry: str = params["registry"]
        self.ca: str | None = params["ca_certificate"]
        self.images = [Image(**row) for row in params["images"]]
        self.token = base64.b64encode(f"{params['username']}:{params['password']}".encode()).decode("ascii")
        for image in self.images:
            if not NAME.fullmatch(image.name):
                raise RegistryError(f"images: the name {image.name!r} is none a registry takes; expected lower case letters, digits and . _ - /.")
            if not DIGEST.fullmatch(image.digest):
                raise RegistryError(f"images: the digest of {image.name!r} is {image.digest!r}; expected 'sha256:' and 64 hexadecimal digits.")

    def run(self) -> dict[str, t.Any]:
        try:
            missing = self.missing()
        except OSError as exc:
            if not self.module.check_mode:
                raise RegistryError(f"The registry {self.registry} does not answer: {exc}. {ADVICE}") from exc
            missing = list(self.images)
        if missing and not self.module.check_mode:
            self.check_tags(missing)
            if others := [image for image in missing if not image.source.startswith("oci:")]:
                self.copy(others)
            self.push([image for image in missing if image not in others], self.holders(missing))
            self.check_digests(missing)
        held = [image.reference(self.registry) for image in self.images if image not in missing]
        pushed = [image.reference(self.registry) for image in missing]
        return {"changed": bool(pushed), "pushed": pushed, "diff": {"before": _lines(held), "after": _lines(held + pushed)}}

    def missing(self) -> list[Image]:
        """The images whose manifest the registry does not hold."""
        held = together({image: functools.partial(self.holds, image) for image in self.images}, limit=8)
        return [image for image, there in held.items() if not there]

    def check_tags(self, missing: list[Image]) -> None:
        for image in missing:
            repository = f"{self.registry}/{image.name}"
            spellings = {f"{repository}:{image.tag}", *([repository] if image.tag == "latest" else [])}
            is_used = not spellings.isdisjoint(self.module.params["in_use"])
            if is_used and self.holds(image, image.tag):
                raise RegistryError(f"registry_images would move the tag {repository}:{image.tag}, which an application uses. Give {image.digest} a new tag.")

    @functools.cached_property
    def trust(self) -> ssl.SSLContext:
        return ssl.create_default_context(cadata=self.ca)

    def repository(self, image: Image, reached: str, timeout: float) -> Repository:
        login = self.module.params["username"], self.module.params["password"]
        found = Repository(self.registry, f"https://{reached}", image.name, self.trust, lambda: login, True, timeout)
        found.authorization = {"Authorization": f"Basic {self.token}"}
        return found

    def holds(self, image: Image, tag: str = "") -> bool:
        repository = self.repository(image, tunnel.reachable(self.registry, checks=True), self.module.params["timeout"])
        with repository.opened("HEAD", f"manifests/{tag or image.digest}") as answer:
            status = answer.status
        if status in (401, 403):
            if self.module.check_mode:  # a new password reaches the registry by the real run
                return False
            raise RegistryError(f"The registry {self.registry} refuses the user {self.module.params['username']!r} (HTTP {status}); is the password right?")
        if status not in (200, 404):
            raise RegistryError(f"The registry {self.registry} answers HTTP {status} when asked for {image.name}@{image.digest}.")
        return status == 200

    def holders(self, missing: list[Image]) -> dict[str, str]:
        """A repository for each blob of the images that the registry has. Those are linked, and not sent again."""
        found: dict[str, str] = {}
        for image in self.images:
            if image not in missing and image.source.startswith("oci:"):
                with contextlib.suppress(ImageError):
                    found.update(dict.fromkeys(Stored(image.source).blobs, image.name))
        return found

    def push(self, images: list[Image], holders: dict[str, str]) -> None:
        """From OCI layouts."""
        seconds = self.module.params["copy_timeout"]
        for image in images:
            self.announce(image)
            repository = self.repository(image, tunnel.reachable(self.registry), min(seconds, 300))
            repository.deadline = time.monotonic() + seconds
            try:
                stored = Stored(image.source)
                repository.push(stored, [image.tag], holders)
            except ImageError as error:
                raise RegistryError(f"{image.source} cannot be pushed as {image.name}:{image.tag}: {error}.") from None
            holders.update(dict.fromkeys(stored.blobs, image.name))

    def copy(self, images: list[Image]) -> None:
        """From any other source."""
        skopeo = shutil.which(self.module.params["skopeo"])
        if skopeo is None:
            advice = f"install the package skopeo to copy {images[0].source}"
            raise RegistryError(f"{self.module.params['skopeo']!r} is not on the controller; {advice}.")
        with tempfile.TemporaryDirectory(prefix="platform-registry-") as folder:
            registry = tunnel.reachable(self.registry)
            auth_file = os.path.join(folder, "auth.json")
            with open(os.open(auth_file, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as stream:
                json.dump({"auths": {registry: {"auth": self.token}}}, stream)
            cert_dir = None
            if self.ca:
                cert_dir = os.path.join(folder, "certs")
                os.mkdir(cert_dir)
                with open(os.path.join(cert_dir, "ca.crt"), "w", encoding="utf-8") as stream:
                    stream.write(self.ca)
            preserves = "--preserve-digests" in subprocess.run([skopeo, "copy", "--help"], capture_output=True, text=True, check=False).stdout
            for image in images:
                self.announce(image)
                self.warn_of_windows(skopeo, image)
                self.copy_one(image, copy_command(skopeo, image, registry, auth_file, cert_dir, self.module.params["source_authfile"], preserves))

    def check_digests(self, images: list[Image]) -> None:
        for image in images:
            if not self.holds(image):
                raise RegistryError(
                    f"{image.source} was copied to {self.registry}/{image.name}:{image.tag}, but its digest is not {image.digest}. "
                    "Give the digest of what the source holds now, or the source that has this digest."
                )

    def warn_of_windows(self, skopeo: str, image: Image) -> None:
        """A registry refuses an index without all of its images, and a shorter index has another digest. So only the user can leave them out."""
        login = ["--authfile", self.module.params["source_authfile"]] if self.module.params["source_authfile"] else []
        command = [skopeo, "inspect", "--raw", *login, image.source]
        try:
            done = subprocess.run(command, capture_output=True, text=True, timeout=self.module.params["timeout"], check=False)
        except subprocess.TimeoutExpired:
            return
        linux = linux_beside_windows(done.stdout)
        if linux:
            self.module.warn(f"{image.source} includes Windows images, which are copied too. Use a tag for Linux only, or one of: {', '.join(linux)}.")

    def copy_one(self, image: Image, command: list[str]) -> None:
        reached = tunnel.reachable(self.registry)
        environment = beside_proxy(os.environ, reached)
        try:
            done = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=self.module.params["copy_timeout"], check=False)
        except subprocess.TimeoutExpired as exc:
            raise RegistryError(f"Copying {image.source} took longer than {self.module.params['copy_timeout']} seconds.") from exc
        if done.returncode != 0:
            raise RegistryError(f"skopeo cannot copy {image.source} to {self.registry}/{image.name}:{image.tag}: {done.stderr.strip()}")


def beside_proxy(environment: t.Mapping[str, str], registry: str) -> dict[str, str]:
    """The environment of a program that may ask a proxy for all but the registry, which is the platform's own."""
    exceptions = ",".join(filter(None, [environment.get("NO_PROXY") or environment.get("no_proxy"), registry.rpartition(":")[0] or registry]))
    return {**environment, "NO_PROXY": exceptions, "no_proxy": exceptions}


def _lines(references: list[str]) -> str:
    return "".join(f"{reference}\n" for reference in sorted(references))
