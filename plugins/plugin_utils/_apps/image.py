# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves an application's image to a digest, once per run, and reads what it starts and as whom."""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import functools
import hashlib
import json
import os
import pathlib
import re
import subprocess
import typing as t

from ...module_utils._base.files import Json, read_json, replaced
from ...module_utils._images.client import Repository
from ...module_utils._images.errors import ImageError as ImageError  # pylint: disable=useless-import-alias
from ...module_utils._images.layouts import Stored, digest_of, for_architecture
from ...module_utils._release.model import server_version
from .._base.images import Image, parse_image
from .._base.registries import Access as Access  # pylint: disable=useless-import-alias
from .._base.registries import at_registry
from .development import is_switch

TIMEOUT = 120
KEPT_DESCRIPTIONS = 200
# What images call each architecture that `uname -m` names.
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}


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
    # Of the database in it, if its environment tells that.
    server_version: str = ""
    # Those of its variables that look like settings for development.
    switches: t.Mapping[str, str] = dataclasses.field(default_factory=dict)


def parsed(reference: str) -> Image | None:
    return parse_image(reference) or parse_image(f"docker.io/{'' if '/' in reference else 'library/'}{reference}")


def image_of(reference: str) -> Image:
    """Reads a reference as Docker does: without a registry it is at Docker Hub."""
    found = parsed(reference)
    if found is None:
        name, version = re.split(r"(?=(?::[^:/]*)?(?:@.*)?$)", address := reference.rpartition("://")[2], maxsplit=1)
        if parsed(meant := name.lower() + version):
            rule = "name has only small letters" if address == reference else "name is no URL"
            raise ImageError(f"an image's {rule}, as in {meant}")
        raise ImageError("it is not a reference of the form [registry/]name[:tag][@sha256:digest]")
    return found


def architectures_in(manifest: t.Mapping[str, t.Any]) -> list[str]:
    """Those of an index's Linux images, with the ones that hosts can have first. Empty for a single image."""
    platforms = [entry.get("platform") or {} for entry in manifest.get("manifests") or ()]
    found = {str(platform.get("architecture")) for platform in platforms if platform.get("os") == "linux"}
    return sorted(found, key=lambda name: (name not in ARCHITECTURES.values(), name))


def config_of(image: Image, digest: str, architectures: list[str], described: Json) -> ImageConfig:
    """``described`` is the image's configuration."""
    if not architectures and described.get("architecture"):
        architectures = [described["architecture"]]
    config = described.get("config") or {}
    volumes = sorted(config.get("Volumes") or ())
    exposed = [port.removesuffix("/tcp") for port in config.get("ExposedPorts") or ()]
    ports = sorted(int(port) for port in exposed if port.isdecimal())
    program = config.get("Entrypoint") or [], config.get("Cmd") or []
    user, version = config.get("User") or "", server_version(config.get("Env") or ())
    variables = (each.partition("=")[::2] for each in config.get("Env") or ())
    switches = {name: value for name, value in variables if is_switch(name, value)}
    return ImageConfig(reference_of(image, digest), *program, user, architectures, volumes, ports, version, switches)


def reference_of(image: Image, digest: str) -> str:
    tag = image.tag or ("" if image.digest else "latest")
    return f"{image.registry}/{image.name}{':' if tag else ''}{tag}@{digest}"


def read_config(image: Image, digest: str, read: t.Callable[[str, str], bytes]) -> ImageConfig:
    """``read`` is as `Repository.read`."""
    try:
        manifest = json.loads(read("manifests", digest))
        architectures = architectures_in(manifest)
        manifest = for_architecture(manifest, [*architectures, "amd64"][0], functools.partial(read, "manifests"))
        return config_of(image, digest, architectures, json.loads(read("blobs", manifest["config"]["digest"])))
    except (OSError, ValueError, LookupError, TypeError, AttributeError) as error:
        raise ImageError(f"it cannot be read as a container image ({error!r})") from None


def description_file(reference: str) -> pathlib.Path:
    """Its name changes with the fields of a description, so that none is read that lacks one."""
    key = repr([reference, *(field.name for field in dataclasses.fields(ImageConfig))])
    cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
    return pathlib.Path(cache, "corrente", "images", f"{hashlib.sha256(key.encode()).hexdigest()}.json")


def remembered(image: Image, digest: str) -> ImageConfig | None:
    """What a registry has said of a digest stays true."""
    with contextlib.suppress(OSError, ValueError, TypeError):
        os.utime(file := description_file(reference_of(image, digest)))
        return ImageConfig(**read_json(file))
    return None


def remember(config: ImageConfig) -> ImageConfig:
    with contextlib.suppress(OSError):
        file = description_file(config.reference)
        with replaced(file, durable=False, mode=0o600, tag=str(os.getpid())) as stream:
            stream.write(json.dumps(dataclasses.asdict(config)).encode())
        for old in sorted(file.parent.iterdir(), key=os.path.getmtime)[:-KEPT_DESCRIPTIONS]:
            old.unlink()
    return config


def inspect(image: Image, access: Access) -> ImageConfig:
    """An image that this machine has seen costs one HEAD request, or none if the reference has its digest."""

    def ask(repository: Repository) -> ImageConfig:
        digest = image.digest or repository.digest_of(image.version)
        return remembered(image, digest) or remember(read_config(image, digest, repository.read))

    return (remembered(image, image.digest) if image.digest else None) or at_registry(image, access, ask)


def inspect_source(image: Image, access: Access, source: str) -> ImageConfig:
    """Reads the ``source`` from which the registry will get the image. An archive needs skopeo."""
    if source.startswith("docker://"):
        found = inspect(image_of(source.removeprefix("docker://")), access)
        digest = image.digest or found.reference.rpartition("@")[2]
        return dataclasses.replace(found, reference=reference_of(image, digest))
    if source.startswith("oci:"):
        stored = Stored(source)
        return read_config(image, image.digest or stored.digest, lambda _kind, digest: stored.read(digest))

    def ask(*options: str) -> bytes:
        words = ["skopeo", "--override-os=linux", "inspect", *options, source]
        try:
            done = subprocess.run(words, capture_output=True, timeout=TIMEOUT, stdin=subprocess.DEVNULL, check=False)
        except (OSError, subprocess.TimeoutExpired) as error:
            raise ImageError(f"skopeo, which reads {source}, did not run to its end ({type(error).__name__})") from None
        if done.returncode:
            raise ImageError(done.stderr.decode(errors="replace").strip().rpartition("msg=")[2].strip('"'))
        return done.stdout

    manifest = ask("--raw")
    architectures = architectures_in(json.loads(manifest))
    described = json.loads(ask(*(f"--override-arch={name}" for name in architectures[:1]), "--config"))
    return config_of(image, image.digest or digest_of(manifest), architectures, described)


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
            config = inspect(image, access)
        except ImageError:
            if not source:
                raise
            config = inspect_source(image, access, source)
        json.dump(dataclasses.asdict(config), stream)
        return config
