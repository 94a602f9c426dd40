# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the images of imported applications on this machine, and compares them with their mounts."""

from __future__ import annotations

import json
import pathlib
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._images.errors import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build, image_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import (
    builders,
    image_checks,
    images,
    images_fetch,
    locking,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.image_files import Image
from corrente.compose.model import Predicted, Service, Stack
from corrente.inventory import Inventory


def due(stack: Stack) -> list[Service]:
    return [each for each in stack.apps if "build" in each.entry and (each.source_mounts or "volumes" in each.entry)]


def note_unchecked(services: t.Iterable[Service], cause: str) -> None:
    for service in services:
        later = "The notes follow from its Dockerfile's COPY lines, and its first build checks the image."
        service.note(f"Its image was not checked, because {cause}. {later}")


def obstacle_in(inventory: Inventory) -> str:
    """Why this machine does not build the project's images."""
    settings = locking.arguments_of(inventory.view("", "registry"))
    if settings["build_on"] not in ("auto", "controller"):
        return "a host builds it"
    if not builders.suits(builders.own_architecture(), settings["architecture"]):
        return f"this machine has no running Docker for {settings['architecture']}"
    return ""


def built(inventory: Inventory, app: str, build: Build, folder: str) -> Image | str:
    """The image, or why there is none. The deployment's build finds it in Docker's cache."""
    layout, project = pathlib.Path(folder, app), inventory.project
    destination = images.Destination(architecture=inventory.value("registry_architecture", role="registry"))
    source = images_fetch.Source(image_name(app), f"build:{build.context}", build, show=STATUS.show)
    try:
        with STATUS:
            images_fetch.build(source, str(project.directory / images.STORE), str(project.root), destination, layout)
        return Image(layout)
    except (ImageError, OSError) as error:
        return f"its build has failed ({str(error).strip().splitlines()[-1]})"


def compare(service: Service, build: Build, image: Image, inventory: Inventory) -> None:
    """What the image shows takes the place of what the Dockerfile has told. Raises ImageError."""
    missing = image_checks.missing_files(service.source_mounts, build, str(inventory.project.root), image)
    hidden = image_checks.hidden_files(image_checks.kept_paths(inventory.view(), service.app, image), image, None)
    service.notes = [*missing, *hidden, *(note for note in service.notes if not isinstance(note, Predicted))]
    if service.source_mounts and not missing:
        service.remark("Its image was built, and has the files of the mounts that are left out.")
        image_checks.store_unchecked(str(inventory.project.directory), {service.app: []})


def check(services: t.Sequence[Service], inventory: Inventory) -> None:
    """The ``inventory`` has their entries."""
    if cause := obstacle_in(inventory):
        note_unchecked(services, cause)
        return
    found: dict[str, Image | str] = {}
    with tempfile.TemporaryDirectory(prefix="corrente-") as folder:
        for service in services:
            try:
                build = t.cast(Build, locking.build_in(inventory.view(), service.app))
                if (key := json.dumps(build.inputs(), sort_keys=True)) not in found:
                    found[key] = built(inventory, service.app, build, folder)
                if isinstance(image := found[key], Image):
                    compare(service, build, image, inventory)
                else:
                    note_unchecked([service], image)
            except ImageError as error:
                note_unchecked([service], str(error))
