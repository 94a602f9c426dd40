# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One update: the variables that make a rollout deploy it, and how the project records it afterwards."""

from __future__ import annotations

import dataclasses
import pathlib

from ...module_utils._base.files import Json, write
from .._apps.image import image_of
from .._apps.load import Inventory
from .._base.values import plain
from .._project import images
from .._project.images_fetch import version_entry
from .._project.locking import access_in, arguments_of, lock_images
from . import project_files
from .entries import Entry
from .offers import short


@dataclasses.dataclass(frozen=True)
class Update:
    """``reference`` is the newer one for ``followed``. The hosts get ``image``, and the lock file ``locked``."""

    name: str
    apps: list[str]
    followed: str
    reference: str
    image: str
    locked: Json
    # The digests that ran when it was chosen, and the applications that get an image of the platform with it.
    replaces: list[str] = dataclasses.field(default_factory=list)
    followers: list[str] = dataclasses.field(default_factory=list)
    # The variables that state ``followed``.
    origins: list[list[str]] = dataclasses.field(default_factory=list)

    @property
    def title(self) -> str:
        return f"{', '.join(dict.fromkeys(self.apps or [self.name, *self.followers]))} {short(self.reference)}"


def destination_of(inventory: Inventory) -> images.Destination:
    given = arguments_of(inventory)
    return images.Destination(given["registry"], given["push_to"], given["architecture"])


def prepared(entry: Entry, reference: str, inventory: Inventory) -> Update:
    """Builds the image if the platform has to. Raises ImageError."""
    locked: Json = {}
    if entry.is_built:
        # No application has this name, so none is built.
        arguments = {**arguments_of(inventory), "update": [entry.name], "application": "-", "stores": False}
        locked = dict(lock_images(inventory, arguments)["entries"][entry.name])
    elif entry.is_locked:
        source = reference if image_of(entry.followed).digest else reference.partition("@")[0]
        locked = {"source": source, "digest": image_of(reference).digest}
        locked |= version_entry(entry.name, locked, str(inventory.value("inventory_dir", "")), access_in(inventory))
    named = images.variables_of({entry.name: locked} if locked else {}, destination_of(inventory))["platform_images"]
    return for_entry(Update(entry.name, [], entry.followed, reference, named.get(entry.name, reference), locked), entry)


def for_entry(update: Update, entry: Entry) -> Update:
    """With what the checkout and the hosts say now. They may have changed since an update was interrupted."""
    stated = [list(keys) for keys in entry.origins]
    apps, followers, digests = list(entry.apps), list(entry.followers), sorted(entry.running.digests)
    return dataclasses.replace(update, apps=apps, replaces=digests, followers=followers, origins=stated)


def variables_for(update: Update, inventory: Inventory) -> Json:
    """Those of the inventory that an update of the platform's image changes."""
    if update.apps:
        return {}
    if not update.locked:
        return {"platform_images": {**plain(inventory.value("platform_images", {})), update.name: update.image}}
    locked = {**plain(inventory.value("registry_locked", {})), update.name: update.locked}
    found = images.variables_of(locked, destination_of(inventory))
    for listed in found["registry_images"]:
        listed["source"] = listed["source"].replace("{{ inventory_dir }}", inventory.value("inventory_dir", ""))
    return found


def record(update: Update, inventory: Inventory) -> list[pathlib.Path]:
    """Returns the files that have changed. Raises ImageError and OSError."""
    directory, written = str(inventory.value("inventory_dir", "")), update.locked.get("source", update.reference)
    changed = []
    if written not in ("build:", update.followed):
        changed = project_files.replace(directory, update.origins, update.followed, written)
    if update.locked:
        file = pathlib.Path(directory, images.LOCK_FILE).resolve()
        locked = images.locked_in(file.read_text(encoding="utf-8"), str(file))[0]
        write(file, images.text_of({**locked, update.name: update.locked}, destination_of(inventory)))
        changed.append(file)
    return changed
