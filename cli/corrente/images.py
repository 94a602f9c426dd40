# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes an application's image into the inventory."""

from __future__ import annotations

import re
import typing as t

import click
import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_file
from ansible_collections.novacorrente.platform.plugins.module_utils._images.building import WARNING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError, image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.status_line import STATUS
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.builders import NeedsDocker
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import arguments_of, lock_images
from corrente import playbooks
from corrente.edits import Entries, Template
from corrente.errors import Failure
from corrente.inventory import Inventory
from corrente.text import printable

Result = t.TypeVar("Result")


def with_tag(image: str, tag: str) -> str:
    if not re.fullmatch(r"\w[\w.-]{0,127}", tag, re.ASCII):
        raise Failure(f"--tag is {tag!r}.", "Accepted is the tag of an image, such as 1.4.2.")
    return re.sub(r"(:[^:/@]+)?(@.*)?$", "", image, count=1) + f":{tag}"


def rewritten(written: str, resolved: str, image: str) -> str:
    """Keeps a template that only has the image as its default, as `init` writes it for the workflows."""
    if "{{" in written and resolved in written:
        return Template(written.replace(resolved, image))
    return image


def set_image(inventory: Inventory, entries: Entries, app: str, image: str) -> None:
    resolved = inventory.application(app, "image").get("image", "")
    entries.set(app, ["image"], rewritten(entries.written(app, "image") or "", resolved, image))


def locked_name(inventory: Inventory, app: str) -> str:
    """The name of the application's image in the lock file, if it comes from there."""
    image = inventory.application(app, "image").get("image")
    return next((name for name, reference in inventory.locked_images.items() if reference == image), "")


def described_source(inventory: Inventory, app: str) -> str:
    """The name of the application's locked image, if a dictionary in registry_sources says how it is built."""
    sources, references = inventory.value("registry_sources", {}), inventory.value("platform_images", {})
    if not isinstance(sources, dict) or not isinstance(references, dict):
        return ""
    for name, source in sources.items():
        if isinstance(source, dict) and name in references:
            entry = inventory.view().application(app, ["image"])
            if isinstance(entry, dict) and entry.get("image") == references[name]:
                return str(name)
    return ""


def lock_image(inventory: Inventory, name: str, image: str) -> None:
    """The hash of the files stays, so that `deploy` does not build the same files again."""
    path, wanted = inventory.project.directory / images.LOCK_FILE, image_of(image)
    locked = yaml.safe_load(path.read_bytes())["registry_locked"]
    locked[name]["digest"] = wanted.digest
    locked[name].pop("same_at", None)
    if "tag" in locked[name]:
        locked[name]["tag"] = wanted.tag or ""
    destination = images.Destination(inventory.value("platform_registry", ""), inventory.value("registry_push_to", ""))
    text = images.text_of(locked, destination)
    write_file(str(path.resolve()), TreeFile(path.name, text.encode(), "0644"), None)


def with_docker(inventory: Inventory, work: t.Callable[[], Result]) -> Result:
    """Sets up the host that builds, if the ``work`` finds it without Docker."""
    try:
        return work()
    except NeedsDocker as lacking:
        click.echo(f"Setting up Docker on {lacking.host}, which builds the images.", err=True)
        playbooks.play(inventory.project, "images", quiet=True, __images_docker_host=lacking.host)
    return work()


def show_warning(_work: str, line: str) -> None:
    """Prints a line of a build if the user has to see it."""
    if line.startswith(WARNING):
        STATUS.clear()
        click.echo(printable(line), err=True)


def lock(inventory: Inventory, update: list[str], app: str, again: list[str], before: t.Callable[[], None]) -> bool:
    """Does what playbooks/images.yml does, and calls ``before`` ahead of each build. Returns whether it has changed."""
    view = inventory.view("", "registry")
    arguments = {**arguments_of(view), "update": update, "application": app, "again": again}

    def attempt() -> bool:
        with STATUS:

            def show(work: str, line: str) -> None:
                before()
                show_warning(work, line)
                STATUS.show(work, line)

            return bool(lock_images(view, arguments, show=show)["changed"])

    try:
        return with_docker(inventory, attempt)
    except (ImageError, OSError, Problem) as error:
        raise Failure(str(error), "Nothing was deployed.", 2) from None
