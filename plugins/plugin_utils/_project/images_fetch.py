# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves, builds and pushes the images of a lock file, with skopeo and Docker on the controller.

Private to this collection.
"""

from __future__ import annotations

import json
import os
import secrets
import subprocess
import tempfile
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError, image_of, inspect
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images

DOCKERFILES = os.path.join(os.path.dirname(ROLES), "images")
TIMEOUT = 3600


def run(*argv: str) -> None:
    try:
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=TIMEOUT, check=False)
    except FileNotFoundError:
        raise ImageError(f"the controller has no program {argv[0]}") from None
    except subprocess.TimeoutExpired:
        raise ImageError(f"{argv[0]} {argv[1]} took longer than {TIMEOUT} s") from None
    if done.returncode:
        raise ImageError(f"{argv[0]} {argv[1]} failed: " + "\n".join(done.stdout.decode(errors="replace").strip().splitlines()[-15:]))


def build(name: str, source: str, base: str, architecture: str, archive: str) -> None:
    given = source.removeprefix("build:")
    context = os.path.join(base, given) if given else os.path.join(DOCKERFILES, name)
    if not os.path.isfile(os.path.join(context, "Dockerfile")):
        raise ImageError(f"there is no Dockerfile in {context}")
    try:
        run("docker", "version")
    except ImageError as error:
        raise ImageError(f"{error}. Start Docker; on Linux also run `sudo usermod --append --groups docker $USER`, and log in again") from None
    tag = f"novacorrente-build/{name}:{secrets.token_hex(4)}"
    run("docker", "build", f"--platform=linux/{architecture}", f"--tag={tag}", context)
    try:
        # By way of a file: an old skopeo cannot talk to a new engine.
        run("docker", "save", f"--output={archive}", tag)
    finally:
        run("docker", "rmi", "--no-prune", tag)


def store_local(name: str, source: str, inventory: str, base: str, destination: images.Destination) -> str:
    """Puts an image into the inventory's store, pushes it where that is wanted, and returns its digest."""
    store = os.path.join(inventory, images.STORE)
    os.makedirs(store, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=store, prefix=".new-") as folder:
        if source.startswith("build:"):
            build(name, source, base, destination.architecture, f"{folder}/image.tar")
            origin = f"docker-archive:{folder}/image.tar"
        else:
            origin = f"oci:{os.path.join(base, source.removeprefix('oci:'))}"
        run("skopeo", "copy", "--quiet", "--all", origin, f"oci:{folder}/layout:image")
        with open(f"{folder}/layout/index.json", encoding="utf-8") as stream:
            digest = str(json.load(stream)["manifests"][0]["digest"])
        layout = os.path.join(store, images.layout_name(name, digest))
        if not os.path.isdir(layout):
            os.rename(f"{folder}/layout", layout)
    if destination.push_to:
        target = f"docker://{destination.push_to}/{name}:{os.path.basename(layout)}"
        run("skopeo", "copy", "--quiet", "--all", "--preserve-digests", "--retry-times=2", f"oci:{layout}:image", target)
    return digest


def digest_of(name: str, source: str, inventory: str, base: str, destination: images.Destination, access: Access) -> str:
    try:
        if images.is_local(source):
            return store_local(name, source, inventory, base, destination)
        return inspect(image_of(source), access, tempfile.gettempdir()).reference.rpartition("@")[2]
    except ImageError as error:
        raise ImageError(f"The image {name} ({source}) is not available: {error}. The lock file is unchanged.") from None


def lock(
    inventory: str,
    base: str,
    sources: t.Mapping[str, str],
    destination: images.Destination,
    access: Access,
    update: t.Collection[str] = (),
    in_use: t.Any = None,
    dry_run: bool = False,
) -> dict[str, t.Any]:
    """Brings the lock file of the directory ``inventory`` up to date. Paths are relative to ``base``. ``in_use`` is the inventory's platform_images."""
    path = os.path.join(inventory, images.LOCK_FILE)
    before = (read_file(path) or b"").decode(errors="replace")
    locked, references = images.locked_in(before, path)
    if in_use and in_use != references:
        raise ImageError("The inventory sets platform_images outside the lock file. Move its entries to registry_sources, and remove it and registry_images.")
    due = images.stale(sources, locked, destination, update)
    if dry_run and due:
        return {"changed": True, "resolved": due, "images": references}
    # Tags first: a typing error in one shows before a build of several minutes.
    order = sorted(due, key=lambda name: images.is_local(sources[name]))
    digests = {name: digest_of(name, sources[name], inventory, base, destination, access) for name in order}
    entries = {name: {**images.inputs_of(source, destination), "digest": digests.get(name) or locked[name]["digest"]} for name, source in sources.items()}
    variables = images.variables_of(entries, destination)
    text = images.text_of(variables)
    if text != before and not dry_run:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_file(path, TreeFile(os.path.basename(path), text.encode(), "0644"), None)
    return {"changed": text != before, "resolved": due, "images": variables["platform_images"]}
