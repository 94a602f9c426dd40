# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images of a project, each with its policy and with what the hosts run of it."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ...module_utils._base.files import text_of
from ...module_utils._images.building import bases_of
from .._apps import spec
from .._apps.image import image_of
from .._apps.load import Inventory, survey
from .._base import readers as v
from .._base.values import plain
from .._catalog.catalog import is_from_preset
from .._project.images import is_local
from .._project.images_fetch import DOCKERFILES
from . import origins, project_files, running, versions
from .origins import Keys
from .running import Running
from .tags import version_of

# From the strictest.
POLICIES = ("none", "digest", "patch", "minor")
NOT_STATED = "no file of the inventory has its whole reference"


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
    # The variables that state ``followed``, and where the files have them.
    origins: t.Sequence[Keys] = ()
    places: t.AbstractSet[project_files.Place] = frozenset()
    # The applications that get this image of the platform by a variable or an anchor.
    followers: t.Sequence[str] = ()
    running: Running = dataclasses.field(default_factory=Running)
    # Whether the inventory states the policy. A default does not hold back another entry's.
    states_policy: bool = False

    @property
    def names(self) -> list[str]:
        """All that an update of it changes."""
        return list(dict.fromkeys(self.apps or [self.name, *self.followers]))

    @property
    def major(self) -> int:
        return versions.major_length(image_of(self.followed).name) if self.is_database else 0


def strictest(*policies: str) -> str:
    return min(policies, key=POLICIES.index)


def origins_of_application(inventory: Inventory, name: str, reference: str) -> list[list[str]]:
    if name not in inventory.presets:
        entries = inventory.own_applications()
        owners = [each for each in (name, *inventory.bases_of(name)) if inventory.outer(entries[each]).get("image")]
        return origins.origins_of(inventory.variables, [["platform_apps", [*owners, name][0], "image"]], reference)
    variables = inventory.of_preset(name, min(inventory.presets[name].hosts or ())).variables
    return origins.origins_of(variables, origins.named_in(inventory.applications()[name]["image"]), reference)


def application_entry(inventory: Inventory, name: str, directory: str) -> Entry:
    keys = {*spec.SHAPING, "image", "build", "update", "volumes"}
    given = inventory.application(name, keys)
    app, problems = spec.parse(name, given, keys)
    if problems:
        raise problems[0]
    reference = str(app["image"])
    stated = origins_of_application(inventory, name, reference)
    places = project_files.places_of(directory, stated, reference)
    has_data = app["uses"] or app["volumes"]
    obstacles = {
        "it is built here, which `corrente deploy --rebuild` does with new base images": app["build"],
        "the deploy workflow moves its tag": image_of(reference).tag == os.path.basename(directory),
        NOT_STATED: not places,
        "its test needs a host in the group backup": has_data and not inventory.groups.get("backup"),
    }
    obstacle = next((text for text, holds in obstacles.items() if holds), "")
    entry = Entry(name, reference, reference, app["update"], [name], bool(app["stateful"] and not app["routes"]))
    states_policy = given.get("update") is not None
    return dataclasses.replace(entry, obstacle=obstacle, origins=stated, places=places, states_policy=states_policy)


def joined(entries: t.Sequence[Entry]) -> Entry:
    """Applications with one reference are updated together, so what holds back one holds back all."""
    return dataclasses.replace(
        entries[0],
        apps=[entry.name for entry in entries],
        policy=strictest(*(entry.policy for entry in entries)),
        is_database=any(entry.is_database for entry in entries),
        obstacle=next((entry.obstacle for entry in entries if entry.obstacle), ""),
        origins=[keys for entry in entries for keys in entry.origins],
        places={place for entry in entries for place in entry.places},
    )


def platform_entry(inventory: Inventory, name: str, used: str, policy: str, directory: str) -> Entry:
    locked = plain(inventory.value("registry_locked", {})).get(name)
    entry = Entry(name, locked["source"] if locked else used, used, policy, is_locked=bool(locked))
    only_digest = strictest(policy, "digest")
    if entry.followed == "build:" and (bases := bases_of(text_of(f"{DOCKERFILES}/{name}/Dockerfile"), {})):
        return dataclasses.replace(entry, followed=bases[-1], is_built=True, policy=only_digest)
    if is_local(entry.followed):
        return dataclasses.replace(entry, obstacle="its source is a directory")
    variable = "registry_sources" if locked else "platform_images"
    stated = origins.origins_of(inventory.variables, [[variable, name]], entry.followed)
    if places := project_files.places_of(directory, stated, entry.followed):
        return dataclasses.replace(entry, origins=stated, places=places)
    if locked:
        return dataclasses.replace(entry, policy=only_digest)
    return dataclasses.replace(entry, obstacle=NOT_STATED)


def follows(app: Entry, entry: Entry) -> bool:
    """Whether a variable or an anchor gives an application the image of the platform's ``entry``."""
    return bool(app.places & entry.places) if app.places else app.used == entry.used


def with_followers(entry: Entry, apps: dict[str, Entry], is_theirs: bool) -> Entry:
    """Changes the entries of ``apps`` that follow it. The image of a preset ``is_theirs``."""
    followers = [app for app in apps.values() if follows(app, entry)]
    if not followers:
        return entry
    names = [app.name for app in followers]
    stated = [each.policy for each in (entry, *followers) if each.states_policy]
    if is_theirs and not entry.is_locked:
        # The update of an application has a test on a copy.
        for app in followers:
            apps[app.name] = dataclasses.replace(app, policy=strictest(*stated or [app.policy]))
        return dataclasses.replace(entry, obstacle=entry.obstacle or f"it is updated as {', '.join(names)}")
    for app in followers:
        apps[app.name] = dataclasses.replace(app, obstacle=f"it follows the platform's image {entry.name}")
    policy = strictest(entry.policy, *stated)
    is_database = entry.is_database or (not entry.is_built and any(app.is_database for app in followers))
    return dataclasses.replace(entry, followers=names, policy=policy, is_database=is_database)


def obstacle_of(entry: Entry) -> str:
    image = image_of(entry.followed)
    if entry.policy == "none":
        return "its policy is none"
    if image.digest and not image.tag:
        return "its reference has no tag"
    version = version_of(image.tag or "")
    if len(version.numbers) < entry.major and not version.is_date:
        return "its tag may lead to another major version"
    return ""


def platform_entries(inventory: Inventory, apps: dict[str, Entry], hosts: running.Hosts, directory: str) -> list[Entry]:
    catalog, named = survey(inventory)[0], plain(inventory.value("platform_images", {}))
    read = v.dict_of(v.one_of(*named), spec.KEYS["update"].read)
    (policies,) = v.parts([("platform_update_policies", read, inventory.value("platform_update_policies", {}))])
    found = []
    for name, used in named.items():
        tiers = [tier for tier in catalog.values() if name in "|".join(tier["images"]).split("|")]
        if not tiers:
            continue
        # The edge's descriptor has the image of the preset frontend too, for a platform without that preset.
        presets = [tier for tier in tiers if is_from_preset(tier) and tier["images"][0] == name]
        others = [] if presets else [tier for tier in tiers if tier["kind"] != "application"]
        entry = platform_entry(inventory, name, used, policies.get(name, "patch"), directory)
        is_database = any(tier["backup"]["driver"] for tier in others) and not entry.is_built
        now = running.of_platform(hosts, [tier["name"] for tier in presets or others or tiers], used)
        entry = dataclasses.replace(entry, is_database=is_database, running=now, states_policy=name in policies)
        found.append(with_followers(entry, apps, bool(presets)))
    for place, entry in enumerate(found):
        if twins := [other.name for other in found if other.name != entry.name and other.places & entry.places]:
            found[place] = dataclasses.replace(entry, obstacle=f"{twins[0]} has its reference from the same line")
    return found


def entries_of(inventory: Inventory, hosts: running.Hosts) -> list[Entry]:
    """Raises Problem and ImageError."""
    directory = str(inventory.value("inventory_dir", ""))
    apps = {name: application_entry(inventory, name, directory) for name in inventory.applications()}
    platform = platform_entries(inventory, apps, hosts, directory)
    following = {name for entry in platform for name in entry.followers}
    sharing: dict[tuple[str, bool], list[Entry]] = {}
    for app in apps.values():
        sharing.setdefault((app.used, app.name in following), []).append(app)
    found = []
    for entry in map(joined, sharing.values()):
        found.append(dataclasses.replace(entry, running=running.of_applications(hosts, entry.apps, entry.used)))
    return [dataclasses.replace(entry, obstacle=entry.obstacle or obstacle_of(entry)) for entry in [*found, *platform]]
