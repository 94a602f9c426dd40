# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of a project, each with its policy and with what the hosts run of it."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ...module_utils._base.files import Json, text_of
from ...module_utils._images.building import bases_of
from .._apps import spec
from .._apps.image import image_of
from .._apps.load import Inventory, survey
from .._base import readers as v
from .._base.registries import place_of
from .._base.values import plain
from .._project.images import is_local
from .._project.images_fetch import DOCKERFILES
from . import project_files, versions

# From the strictest.
POLICIES = ("none", "digest", "patch", "minor")


@dataclasses.dataclass(frozen=True)
class Entry:
    """``followed`` is the reference whose registry is asked. For an image that the platform builds, it is the base.

    ``used`` is the one that a deployment uses. Applications with the same one are one entry.
    """

    name: str
    followed: str
    used: str
    policy: str
    apps: t.Sequence[str] = ()
    is_database: bool = False
    is_locked: bool = False
    is_built: bool = False
    # Why it gets no update.
    obstacle: str = ""
    # The digests that run. Empty on Kubernetes, and for an image that no host needs.
    digests: t.Sequence[str] = ()
    differs: bool = False

    @property
    def major(self) -> int:
        return versions.major_length(image_of(self.followed).name) if self.is_database else 0


def application_entries(inventory: Inventory, directory: str) -> list[Entry]:
    sharing: dict[str, list[spec.App]] = {}
    keys = {*spec.SHAPING, "image", "build", "update", "volumes"}
    for name in inventory.applications():
        app, problems = spec.parse(name, inventory.application(name, keys), keys)
        if problems:
            raise problems[0]
        sharing.setdefault(str(app["image"]), []).append(app)
    found = []
    for reference, apps in sharing.items():
        has_data = any(app["uses"] or app["volumes"] for app in apps)
        obstacles = {
            "it is built here, which `corrente deploy --rebuild` does with new base images": apps[0]["build"],
            "the deploy workflow moves its tag": image_of(reference).tag == os.path.basename(directory),
            "no file of the inventory has its whole reference": not project_files.files_with(directory, reference),
            "its test needs a host in the group backup": has_data and not inventory.groups.get("backup"),
        }
        obstacle = next((text for text, holds in obstacles.items() if holds), "")
        names, policy = [app["name"] for app in apps], min((app["update"] for app in apps), key=POLICIES.index)
        is_database = any(app["stateful"] and not app["routes"] for app in apps)
        found.append(Entry(names[0], reference, reference, policy, names, is_database, obstacle=obstacle))
    return found


def platform_entry(name: str, used: str, locked: Json | None, policy: str, directory: str) -> Entry:
    entry = Entry(name, locked["source"] if locked else used, used, policy, is_locked=bool(locked))
    only_digest = min(policy, "digest", key=POLICIES.index)
    if entry.followed == "build:" and (bases := bases_of(text_of(f"{DOCKERFILES}/{name}/Dockerfile"), {})):
        return dataclasses.replace(entry, followed=bases[-1], is_built=True, policy=only_digest)
    if is_local(entry.followed):
        return dataclasses.replace(entry, obstacle="its source is a directory")
    if project_files.files_with(directory, entry.followed):
        return entry
    if locked:
        return dataclasses.replace(entry, policy=only_digest)
    return dataclasses.replace(entry, obstacle="no file of the inventory has its whole reference")


def with_running(entry: Entry, running: t.Iterable[str]) -> Entry:
    own = image_of(entry.used)
    others = [image for image in map(image_of, filter(None, running)) if place_of(image) == place_of(own)]
    same = [image for image in others if own.version in (image.digest, image.tag)]
    digests = sorted({image.digest for image in same or others if image.digest})
    return dataclasses.replace(entry, digests=digests, differs=bool(others) and not same)


def obstacle_of(entry: Entry) -> str:
    image = image_of(entry.followed)
    if entry.policy == "none":
        return "its policy is none"
    if image.digest and not image.tag:
        return "its reference has no tag"
    if len(versions.version_of(image.tag or "").numbers) < entry.major:
        return "its tag may lead to another major version"
    return ""


def entries_of(inventory: Inventory, running: t.Collection[str]) -> list[Entry]:
    """``running`` has the images of all hosts. Raises Problem and ImageError."""
    directory, catalog = str(inventory.value("inventory_dir", "")), survey(inventory)[0]
    named, locked = (plain(inventory.value(name, {})) for name in ("platform_images", "registry_locked"))
    read = v.dict_of(v.one_of(*named), spec.KEYS["update"].read)
    (policies,) = v.parts([("platform_update_policies", read, inventory.value("platform_update_policies", {}))])
    found = application_entries(inventory, directory)
    for name, used in named.items():
        if tiers := [tier for tier in catalog.values() if name in "|".join(tier["images"]).split("|")]:
            entry = platform_entry(name, used, locked.get(name), policies.get(name, "patch"), directory)
            has_data = any(tier["backup"]["driver"] for tier in tiers if tier["kind"] != "application")
            found.append(dataclasses.replace(entry, is_database=has_data and not entry.is_built))
    checked = [dataclasses.replace(entry, obstacle=entry.obstacle or obstacle_of(entry)) for entry in found]
    return [with_running(entry, running) for entry in checked]
