# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where images come from, and the lock file that records their digests. Pure; images_fetch runs the programs.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError, image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql import extensions

LOCK_FILE = places.LOCK_FILE
# Below the inventory's directory: the images that were built, as OCI layouts.
STORE = ".platform/images"
# The series that the tests run. `build:` without a directory is the collection's own images/<name>.
DEFAULT_SOURCES = {
    "haproxy": "docker.io/library/haproxy:3.0",
    "redis": "docker.io/library/redis:8.2",
    "mongodb": "docker.io/library/mongo:8.0-noble",
    "neo4j": "docker.io/library/neo4j:5.26-community",
    "logsearch": "docker.io/victoriametrics/victoria-logs:v1.52.0",
    "tracestore": "docker.io/openzipkin/zipkin:3.6.1",
    "tracereceiver": "docker.io/otel/opentelemetry-collector:0.148.0",
    "keepalived": "build:",
    "nginx": "build:",
    "minio": "build:",
    "postgresql": "build:",
}
SOURCE_FORMS = "an image such as ghcr.io/team/shop:1.0, build:<directory with a Dockerfile>, or oci:<directory>:<tag>"
LOCAL = re.compile(r"build:[\w@+./ -]*|oci:[\w@+./ -]+(:[\w.-]+)?")
PUSH_TO = re.compile(r"[a-z0-9-]+[.:][a-z0-9.:-]+(/[a-z0-9][a-z0-9._-]*)*")
# In the lock file, so that only hosts.yml has the address.
OWN_REGISTRY = '{{ lookup("novacorrente.platform.hosts", "registry") }}'
HEADER = "# Written by the playbook novacorrente.platform.images. Commit it, and do not edit it.\n"
# The keys of a locked image that are no input. Only a `build` and a dictionary have a tag and a content.
# PostgreSQL's image has the extensions that were `added` to its source.
# `same_at` is the tag of a later build that has given the same image.
RESULTS = ("digest", "tag", "same_at", "content", "added", "version")
# These have the `version` of their server, since the platform treats some versions differently.
VERSIONED = ("mongodb", "neo4j")
Entry = t.Mapping[str, t.Any]
Locked = t.Mapping[str, Entry]


@dataclasses.dataclass(frozen=True)
class BuildHost:
    """``ssh`` logs in there. Unless it ``is_demanded``, it builds only what the controller cannot.

    ``memory`` is the limit of a step in bytes, or 0 for all that the host can spare.
    """

    name: str
    ssh: tuple[str, ...]
    is_demanded: bool = False
    memory: int = 0


@dataclasses.dataclass(frozen=True)
class Destination:
    """Where images go that no registry has yet: to ``push_to``, or else into the platform's own ``registry``."""

    registry: str = ""
    push_to: str = ""
    architecture: str = "amd64"
    build_host: BuildHost | None = None


def build_host_name(setting: object, hosts: t.Sequence[str]) -> str:
    """For registry_build_on. ``hosts`` are in the order of preference. Empty for the controller. Raises ImageError."""
    accepted = ["auto", "controller", *(["server"] if hosts else []), *dict.fromkeys(hosts)]
    if setting not in accepted:
        raise ImageError(f"registry_build_on is {setting!r}. Accepted is one of {', '.join(accepted)}.")
    if setting == "controller" or not hosts:
        return ""
    return str(setting) if setting in hosts else hosts[0]


def is_local(source: str) -> bool:
    return source.startswith(("build:", "oci:"))


def is_source(source: object) -> bool:
    if not isinstance(source, str) or source != source.strip():
        return False
    if is_local(source):
        return bool(LOCAL.fullmatch(source))
    try:
        image_of(source)
    except ImageError:
        return False
    return True


def source_problems(sources: object, variable: str) -> list[str]:
    if not isinstance(sources, t.Mapping):
        return [f"{variable} is {sources!r}. Accepted is a dictionary of sources by image name."]
    wrong = [name for name, source in sources.items() if not (re.fullmatch(r"[a-z0-9]+([_-][a-z0-9]+)*", str(name)) and is_source(source))]
    return [f"{variable}.{name} is {sources[name]!r}. Accepted is a name in small letters with {SOURCE_FORMS}." for name in wrong]


def sources_of(builds: t.Mapping[str, Build]) -> dict[str, str]:
    return {name: f"build:{build.context}" for name, build in builds.items()}


def choices_of(catalog: Catalog, in_use: t.Collection[str], named: t.Collection[str]) -> list[str]:
    """The images of the tiers. Those that turn a tier on join an existing lock file only if one is ``named``."""
    choices = []
    for entry in catalog.values():
        optional = entry["enabled"] and entry["enabled"]["with_images"]
        if not optional or not in_use or {*in_use, *named}.intersection(entry["images"]):
            choices += entry["images"]
    return choices


def wanted(choices: t.Iterable[str], own: t.Mapping[str, str], destination: Destination) -> dict[str, str]:
    """The source of each image. A choice is a descriptor's `a|b`. Raises ImageError."""
    sources, found = {**DEFAULT_SOURCES, **own}, dict(own)
    for choice in choices:
        name = next((name for name in choice.split("|") if name in sources), None)
        if name is None:
            raise ImageError(f"The image {choice.replace('|', ' or ')} has no default. Add it to registry_sources, as {SOURCE_FORMS}.")
        found[name] = sources[name]
    local = sorted(name for name, source in found.items() if is_local(source))
    if local and not (destination.registry or destination.push_to):
        raise ImageError(f"No registry has {', '.join(local)}. Add a host to the group registry, or name a registry of yours in registry_push_to.")
    return dict(sorted(found.items()))


def inputs_of(source: str, destination: Destination) -> dict[str, str]:
    """What decides whether a locked digest still stands for a source."""
    built = {"architecture": destination.architecture} if source.startswith("build:") else {}
    return {"source": source, **built, **({"pushed_to": destination.push_to} if is_local(source) and destination.push_to else {})}


def stale(sources: t.Mapping[str, str], locked: Locked, destination: Destination, update: t.Collection[str]) -> list[str]:
    """The images that have to be resolved or built. A tag that has moved changes nothing unless ``update`` names its image, or `all`."""
    if unknown := sorted(set(update) - {*sources, "all"}):
        raise ImageError(f"images_update names {', '.join(unknown)}. Accepted is all, or any of {', '.join(sources)}.")
    known = {name: {key: value for key, value in entry.items() if key not in RESULTS} for name, entry in locked.items()}
    return [name for name, source in sources.items() if {name, "all"} & set(update) or known.get(name) != inputs_of(source, destination)]


def with_first_tag(built: Entry, locked: Entry) -> Entry:
    """Lets an unchanged image keep its tag, since a release is named by the whole reference."""
    if "tag" not in built or built["digest"] != locked.get("digest") or locked.get("tag") in (None, built["tag"]):
        return built
    return {**built, "tag": locked["tag"], "same_at": built["tag"]}


def layout_name(name: str, digest: str) -> str:
    return f"{name}-{digest.removeprefix('sha256:')[:16]}"


def layout_of(inventory: str, name: str, digest: str) -> str:
    """Returns the directory of a built image, below that of the ``inventory``."""
    return f"{inventory}/{STORE}/{layout_name(name, digest)}"


def variables_of(locked: Locked, destination: Destination) -> dict[str, t.Any]:
    references, copied = {}, []
    for name, entry in locked.items():
        source, digest = entry["source"], entry["digest"]
        if not is_local(source):
            image = image_of(source)
            references[name] = f"{image.registry}/{image.name}@{digest}"
            continue
        tag = entry.get("tag", "")
        references[name] = f"{destination.push_to or destination.registry}/{name}{':' if tag else ''}{tag}@{digest}"
        if not destination.push_to:
            built = f"oci:{layout_of('{{ inventory_dir }}', name, digest)}:image"
            copied.append({"name": name, "tag": layout_name(name, digest), "digest": digest, "source": built})
    return {"platform_images": references, "registry_images": copied, "registry_locked": {name: dict(entry) for name, entry in locked.items()}}


def text_of(locked: Locked, destination: Destination) -> str:
    variables = variables_of(locked, dataclasses.replace(destination, registry=OWN_REGISTRY))
    return f"---\n{HEADER}{yaml.safe_dump(variables, sort_keys=False, width=1000, allow_unicode=True)}"


def locked_in(text: str, path: str, registry: str = "") -> tuple[Locked, t.Any]:
    """The entries of a lock file, and its platform_images. Raises ImageError."""
    try:
        content = yaml.safe_load(text) or {"registry_locked": {}, "platform_images": {}}
        if all(is_source(entry["source"]) and re.fullmatch("sha256:[0-9a-f]{64}", entry["digest"]) for entry in content["registry_locked"].values()):
            for name, added in content["registry_locked"].get("postgresql", {}).get("added", {}).items():
                extensions.ENTRY({"name": name, "packages": added["packages"], "preload": added["preload"]})
            written = content["platform_images"].items()
            return content["registry_locked"], {name: image.replace(OWN_REGISTRY, registry) for name, image in written}
    except (yaml.YAMLError, KeyError, TypeError, AttributeError, Problem):
        pass
    raise ImageError(f"{path} is not a lock file. Restore it from version control, or delete it to resolve all images again.")
