# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a new image against its application's volumes, and against the mounts that the Compose import has left out."""

from __future__ import annotations

import json
import os
import pathlib
import typing as t

from ...module_utils._base.tree import TreeFile, json_bytes, write_file
from ...module_utils._images.errors import ImageError
from .._apps import spec, volumes
from .._apps.build import Build, image_name
from .._apps.load import Inventory
from . import images, mounted_files
from .image_files import Image
from .mounted_files import SourceMount

# Below the inventory's directory, and in Git: by application, the mounts whose files no image has had yet.
UNCHECKED = ".unchecked-mounts.json"
Mounts = t.Mapping[str, t.Sequence[SourceMount]]


def unchecked_in(directory: str) -> dict[str, list[SourceMount]]:
    """Raises ImageError."""
    file, found = pathlib.Path(directory, UNCHECKED), {}
    try:
        for app, listed in json.loads(file.read_bytes() if file.exists() else "{}").items():
            found[app] = [SourceMount(str(each["source"]), str(each["path"]), list(each["covered"])) for each in listed]
    except (OSError, ValueError, LookupError, TypeError, AttributeError):
        raise ImageError(f"{file} is damaged. Restore it from version control, or delete it") from None
    return found


def store_unchecked(directory: str, changes: Mounts) -> None:
    """An application without mounts is removed, and with the last one the file. Raises ImageError."""
    file, before = pathlib.Path(directory, UNCHECKED), unchecked_in(directory)
    after = {app: list(mounts) for app, mounts in {**before, **changes}.items() if mounts}
    if not after:
        file.unlink(missing_ok=True)
    elif after != before:
        content = json_bytes({app: [mount._asdict() for mount in mounts] for app, mounts in after.items()})
        write_file(str(file), TreeFile(file.name, content, "0644"), None)


def kept_paths(inventory: Inventory, name: str, image: Image) -> dict[str, bool]:
    """The application's own volumes, each with whether only the image declares it. A server's data is no release."""
    keys = ["volumes", "writable", "stateful"]
    # Validation reports the entry's problems.
    app, _problems = spec.parse(name, inventory.application(name, keys), keys)
    found = {each["path"]: False for each in app["volumes"].values() if each["from"] in ("", name)}
    if not app["stateful"]:
        found.update({each["path"]: True for each in volumes.of_image(app, image.volumes).values()})
    return found


def hidden_files(paths: t.Mapping[str, bool], image: Image, earlier: Image | None) -> list[str]:
    """After an ``earlier`` image only what has changed counts, so only the layers that differ are read."""
    shared = len(os.path.commonprefix([image.layers, earlier.layers])) if earlier else 0
    files = image.files(paths, shared) if paths else {}
    present = {path: below for path in paths if (below := mounted_files.files_below(path, files))}
    old, found = earlier.files(present, shared) if earlier and present else {}, []
    for path, below in present.items():
        before = mounted_files.files_below(path, old)
        if changed := [name for name, content in below.items() if before.get(name) != content]:
            found.append(mounted_files.hidden_by(path, changed, paths[path]))
    return found


def missing_files(mounts: t.Sequence[SourceMount], build: Build, root: str, image: Image) -> list[str]:
    files = image.files(()) if mounts else {}
    return [text for mount in mounts for text in mounted_files.lacking(mount, build, root, files)]


def stored_image(directory: str, name: str, reference: str) -> Image | None:
    layout = pathlib.Path(images.layout_of(directory, name, reference.rpartition("@")[2]))
    return Image(layout) if layout.is_dir() else None


def warnings_on(inventory: Inventory, directory: str, app: str, build: Build, new: str, old: str) -> list[str]:
    """``new`` and ``old`` are references of the application's image. Mounts that pass are not checked again."""
    try:
        if not (image := stored_image(directory, image_name(app), new)):
            return []
        missing = missing_files(unchecked_in(directory).get(app, ()), build, os.getcwd(), image)
        if missing:
            missing[-1] += f" If nothing is needed, remove {app} from {os.path.relpath(directory)}/{UNCHECKED}."
        else:
            store_unchecked(directory, {app: []})
        earlier = stored_image(directory, image_name(app), old)
        found = [*missing, *hidden_files(kept_paths(inventory, app, image), image, earlier)]
    except ImageError as error:
        found = [f"The image's files were not checked: {error}."]
    return [f"{app}: {text}" for text in found]
