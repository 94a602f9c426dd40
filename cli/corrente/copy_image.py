# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses or builds the image of a release test or a preview. Neither the inventory nor the lock file changes."""

from __future__ import annotations

import dataclasses
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build, image_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError, image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.locking import (
    access_in,
    arguments_of,
    build_in,
    destination_of,
    source_builds,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of
from corrente.errors import Failure
from corrente.images import described_source, locked_name, show_warning, with_docker, with_tag
from corrente.inventory import Inventory


@dataclasses.dataclass(frozen=True)
class Choice:
    """An empty ``image`` is the inventory's. ``variables`` make a playbook push it to the platform's registry."""

    image: str = ""
    variables: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)


def variables_of(choices: t.Iterable[Choice]) -> dict[str, t.Any]:
    """Returns the variables that make a playbook push all these images."""
    listed = [entry for choice in choices for entry in choice.variables.get("registry_images", ())]
    once = [entry for at, entry in enumerate(listed) if entry not in listed[:at]]
    return {"registry_images": once} if once else {}


def named(inventory: Inventory, app: str, tag: str | None, image: str | None) -> Choice | None:
    """What --tag or --image asks for."""
    entry = inventory.application(app, "build", "image")
    if tag is not None and image is not None:
        raise click.UsageError("Give --tag or --image, not both.")
    if image is not None:
        try:
            image_of(image)
        except ImageError:
            raise Failure(f"--image is {image!r}.", "Accepted is an image such as ghcr.io/team/shop:1.4.") from None
        return Choice(image)
    if tag is None:
        return None
    if "build" in entry or locked_name(inventory, app):
        advice = "Check out the commit, or use --image."
        raise Failure(f"The image of {app} comes from the lock file, so --tag cannot choose it.", advice)
    return Choice(with_tag(entry.get("image", ""), tag))


def entry_of(inventory: Inventory, app: str, key: str, *more: str) -> spec.App:
    """The application, with ``key`` checked and ``more`` keys read. The playbook reports its other problems."""
    keys = {*spec.SHAPING, key, *more}
    entry, problems = spec.parse(app, inventory.view().application(app, keys), keys)
    for problem in problems:
        if problem.key.startswith(key):
            raise Failure(str(problem), "Nothing was changed.")
    return entry


def build_of(inventory: Inventory, app: str) -> tuple[str, Build | None]:
    """The name in the lock file, and how the image is built."""
    try:
        if given := build_in(inventory.view(), app):
            return image_name(app), given
        if name := described_source(inventory, app):
            return name, source_builds(inventory.value("registry_sources"))[name]
    except ImageError as error:
        raise Failure(str(error), "Nothing was changed.") from None
    kind, _colon, context = str(inventory.value("registry_sources", {}).get(app)).partition(":")
    return app, Build(context) if kind == "build" and context else None


def built(inventory: Inventory, app: str, preview_store: str = "") -> Choice:
    """The working tree's image. A preview's goes to ``preview_store``. A tested one stays for the next deployment."""
    name, build = build_of(inventory, app)
    if build is None:
        return Choice()
    project = inventory.project
    locked = inventory.value("registry_locked", {}).get(name)
    if not locked:
        raise Failure(f"{app} has not been deployed.", f"Run {project.command('deploy')} first.")
    try:
        view = inventory.view("", "registry")
        destination = destination_of(view, inventory.catalog, arguments_of(view))
        revision = revision_of(build, str(project.root))
        if revision.content == locked.get("content"):
            return Choice()
        click.echo(f"Building {app} at {revision.tag}", err=True)
        if preview_store:
            # Registries that remove old images count them by repository.
            name, store = f"preview-{app}", preview_store
        else:
            images_fetch.remove_tested(str(project.directory), name)
            store = images_fetch.tested_store(str(project.directory), name, revision.content, destination)
        # Without the commit's tag, which production may have.
        earlier = str(project.directory / images.STORE)
        source = images_fetch.Source(name, f"build:{build.context}", build, show=show_warning, earlier=earlier)
        given = source, store, str(project.root), destination, access_in(view)
        digest = with_docker(inventory, lambda: images_fetch.store_local(*given))
    except ImageError as error:
        raise Failure(f"The image of {app} cannot be built: {error}", "Nothing was changed.") from None
    found = images.variables_of({name: {"source": source.text, "tag": revision.tag, "digest": digest}}, destination)
    if destination.push_to:
        return Choice(found["platform_images"][name])
    entry = {**found["registry_images"][0], "source": f"oci:{store}/{images.layout_name(name, digest)}:image"}
    listed = inventory.value("registry_images", [], inventory.groups["registry"][0])
    return Choice(found["platform_images"][name], {"registry_images": [*listed, entry]})
