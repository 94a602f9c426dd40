# SPDX-License-Identifier: GPL-3.0-or-later
"""Gets the images of a deployment ready: in the platform's registry, and described on the controller."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import shutil
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._host.registry import RegistryError, RegistryImages
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from corrente.direct.site import Site
from corrente.errors import Failure
from corrente.installation import cache_directory
from corrente.progress import Progress

KEPT_DESCRIPTIONS = 200


@dataclasses.dataclass
class Pushing:
    """Stands for the module registry_images."""

    params: t.Any
    check_mode: bool = False

    def warn(self, warning: str) -> None:
        click.echo(f"Warning: {warning}", err=True)


def push(site: Site) -> None:
    """Copies the images that the registry lacks. Raises Failure."""
    for host in site.inventory.groups.get("registry", [])[:1]:
        variables = site.inputs(host, "registry").variables
        listed = [{"tag": "latest", **each} for each in plain(variables["registry_images"])]
        params = {name: variables[f"platform_registry_{name}"] for name in ("username", "password")}
        params.update(registry=variables["platform_registry"], ca_certificate=variables["platform_ca_certificate"])
        params.update(skopeo=variables["registry_skopeo"], source_authfile=variables["registry_source_authfile"])
        params.update(images=listed, in_use=[], timeout=15, copy_timeout=1800)
        try:
            with Progress() as progress:
                RegistryImages(Pushing(plain(params)), lambda each: progress.show(f"Pushing {each.name}")).run()
        except RegistryError as error:
            raise Failure(str(error), "Nothing was changed.", 2) from None


@contextlib.contextmanager
def remembered_images(site: Site) -> t.Iterator[None]:
    """What a registry has said of an image with a digest stays true, so the next deployment need not ask again."""
    kept, files = cache_directory() / "images", []
    for name in site.inventory.applications():
        # Validation reports a wrong entry.
        with contextlib.suppress(Failure, image.ImageError, AttributeError, TypeError):
            parsed = image.image_of(site.inventory.application(name, "image").get("image", ""))
            files += [pathlib.Path(image.answer_file(parsed, run_directory()))] if parsed.digest else []
    for file in files:
        with contextlib.suppress(OSError):
            shutil.copy(kept / file.name, file)
    yield
    with contextlib.suppress(OSError):
        kept.mkdir(0o700, parents=True, exist_ok=True)
        for file in files:
            if file.exists() and file.stat().st_size:
                shutil.copy(file, kept / f"{file.name}.new")
                os.replace(kept / f"{file.name}.new", kept / file.name)
        for old in sorted(kept.iterdir(), key=os.path.getmtime)[:-KEPT_DESCRIPTIONS]:
            old.unlink()
