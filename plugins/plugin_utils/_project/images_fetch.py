# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves, builds and pushes the images of a lock file.

Private to this collection.
"""

from __future__ import annotations

import collections
import dataclasses
import functools
import os
import pathlib
import shutil
import tempfile
import time
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, read_file, write_file
from ansible_collections.novacorrente.platform.plugins.module_utils._images import layers
from ansible_collections.novacorrente.platform.plugins.module_utils._images.building import TIMEOUT, WARNING, Job
from ansible_collections.novacorrente.platform.plugins.module_utils._images.layouts import Stored
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError, image_of, inspect, inspect_source
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.registries import at_registry
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import ROLES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import build_sources, builders, images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of

DOCKERFILES = os.path.join(os.path.dirname(ROLES), "images")
# Of each image. They fill a registry that was lost, also after a rollback.
EARLIER_BUILDS = 3
# Another branch may still have an image that this lock file lacks.
ABANDONED_SECONDS = 30 * 86400
# Below the inventory's directory: the last build of each application by `corrente test-release`.
TESTED = f"{images.STORE}/tested"


# Takes what is being done, and a line of its output.
Show = t.Callable[[str, str], None]


class Extender(t.Protocol):
    """Adds to an image what its source lacks, as postgresql_image.py does."""

    def is_due(self, locked: images.Entry) -> bool: ...

    def needs_source(self, locked: images.Entry) -> bool: ...

    def extended(self, entry: images.Entry, locked: images.Entry) -> images.Entry: ...


def hide(_work: str, _line: str) -> None:
    """Shows nothing."""


@dataclasses.dataclass(frozen=True)
class Source:
    """``text`` is an entry of registry_sources. An application has its ``build`` and a ``tag`` too.

    A ``fresh`` build uses no cache. ``earlier`` has the builds whose layers are reused, if they are in another store.
    ``locked`` is the build that it is to replace, if this machine has that.
    """

    name: str
    text: str
    build: Build | None = None
    tag: str = ""
    show: Show = hide
    fresh: bool = False
    earlier: str = ""
    locked: Stored | None = None

    def showing(self, work: str) -> t.Callable[[str], None]:
        """Announces the work, and returns what takes its output."""
        self.show(f"{work} {self.name}", "")
        return functools.partial(self.show, f"{work} {self.name}")


def build(source: Source, store: str, base: str, destination: images.Destination, layout: pathlib.Path) -> None:
    wanted = source.build or Build(source.text.removeprefix("build:") or os.path.join(DOCKERFILES, source.name))
    context = os.path.join(base, wanted.context)
    if not os.path.isfile(dockerfile := os.path.join(context, wanted.dockerfile)):
        raise ImageError(f"there is no {wanted.dockerfile} in {context}")
    show = source.showing("Building")
    if host := builders.chosen(destination):
        show = functools.partial(source.show, f"Building {source.name} on {host.name}")
    if left_out := build_sources.checked(wanted, context, dockerfile, build_sources.files_in(context)).left_out:
        show(WARNING + build_sources.notice_of(left_out))
        build_sources.copy_without(left_out, context, dockerfile, layout.with_name("context"))
        context = str(layout.with_name("context"))
    # The image's own earlier builds come last, and win: its repository has those layers.
    earlier = pathlib.Path(source.earlier or store)
    known = layers.known_layers([*sorted(earlier.glob("[!.]*-*")), *earlier.glob(f"{source.name}-*")])
    descriptors = {content: layer.descriptor for content, layer in known.items()}
    options = wanted.target, dict(wanted.args), dict(wanted.secrets), source.fresh, descriptors
    locked = source.locked.manifest() if source.locked else {}
    job = Job(source.name, context, dockerfile, destination.architecture, *options, locked=locked)
    manifest = builders.build(destination, job, layout, show)
    if source.locked and manifest == locked:
        source.locked.copy_to(layout)
    else:
        layers.complete(manifest, known, layout)


def store_local(source: Source, store: str, base: str, destination: images.Destination, access: Access) -> str:
    """Puts an image into the directory ``store``, pushes it where that is wanted, and returns its digest."""
    os.makedirs(store, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=store, prefix=".new-") as folder:
        new = pathlib.Path(folder, "layout")
        if source.text.startswith("build:"):
            build(source, store, base, destination, new)
        else:
            source.showing("Storing")
            Stored(f"oci:{os.path.join(base, source.text.removeprefix('oci:'))}").copy_to(new)
        stored = Stored(f"oci:{new}")
        # An image that contains the same is no new release.
        if source.locked and source.locked.contents() == stored.contents():
            stored = source.locked
        digest = stored.digest
        layout = os.path.join(store, images.layout_name(source.name, digest))
        if not os.path.isdir(layout):
            new.rename(layout)
    if destination.push_to:
        source.showing("Pushing")
        # A commit's tag moves when that is built again. The other one keeps the registry from removing the image.
        tags = [tag for tag in (os.path.basename(layout), source.tag) if tag]
        target = image_of(f"{destination.push_to}/{source.name}")
        at_registry(target, access, lambda repository: repository.push(Stored(f"oci:{layout}"), tags), pushes=True)
    return digest


def digest_of(source: Source, inventory: str, base: str, destination: images.Destination, access: Access) -> str:
    try:
        if images.is_local(source.text):
            return store_local(source, os.path.join(inventory, images.STORE), base, destination, access)
        return inspect(image_of(source.text), access).reference.rpartition("@")[2]
    except builders.NeedsDocker:
        raise
    except ImageError as error:
        raise ImageError(f"The image {source.name} ({source.text}) is not available: {error}. The lock file is unchanged.") from None


def version_entry(name: str, entry: images.Entry, inventory: str, access: Access) -> dict[str, str]:
    """Returns the `version` for a locked image, if it needs one and tells it. Raises ImageError."""
    if name not in images.VERSIONED:
        return {}
    digest = entry["digest"]
    if images.is_local(entry["source"]):
        layout = images.layout_of(inventory, name, digest)
        config = inspect_source(image_of(f"{name}@{digest}"), access, f"oci:{layout}")
    else:
        config = inspect(dataclasses.replace(image_of(entry["source"]), digest=digest), access)
    return {"version": config.server_version} if config.server_version else {}


def remove_whole(directory: pathlib.Path) -> None:
    """What is half removed must not look like an image."""
    with tempfile.TemporaryDirectory(dir=directory.parent, prefix=".old-") as folder:
        directory.rename(f"{folder}/layout")


def tested_store(inventory: str, name: str, content: str, destination: images.Destination) -> str:
    return os.path.join(inventory, TESTED, name, f"{destination.architecture}-{content}")


def remove_tested(inventory: str, name: str) -> None:
    if (directory := pathlib.Path(inventory, TESTED, name)).exists():
        remove_whole(directory)


def as_tested(source: Source, store: str) -> Source:
    """The image that was tested, if there is one. Another build of the same files may have another digest."""
    layout = next(pathlib.Path(store).glob(f"{source.name}-*"), None)
    return dataclasses.replace(source, text=f"oci:{layout}:image") if layout else source


def as_equal(source: Source, content: str, others: images.Locked, inventory: str) -> Source:
    """The image of another application with the same build, if there is one. Both then have one digest."""
    for name, entry in others.items():
        # After a rollback an entry has the hash of the new files, and the tag of the old image.
        if entry.get("content") == content and source.tag in (entry.get("tag"), entry.get("same_at")):
            layout = images.layout_of(inventory, name, entry["digest"])
            if os.path.isdir(layout):
                return dataclasses.replace(source, text=f"oci:{layout}:image")
    return source


def locked_build(name: str, entry: images.Entry, inventory: str) -> Stored | None:
    """Returns the image of a lock file's entry, if that is a single built image and this machine has all of it."""
    if not entry.get("source", "").startswith("build:"):
        return None
    try:
        found = Stored(f"oci:{images.layout_of(inventory, name, entry['digest'])}")
    except ImageError:
        return None
    return found if len(found.manifests) == 1 else None


def remove_old_builds(inventory: str, locked: images.Locked) -> None:
    """Also those of images that the project no longer has, and what killed runs have left."""
    store, earlier = pathlib.Path(inventory, images.STORE), collections.defaultdict(list)
    current = {images.layout_name(name, entry["digest"]) for name, entry in locked.items()}
    for layout in sorted(store.glob(f"*-{'[0-9a-f]' * 16}"), key=os.path.getmtime):
        if layout.name not in current:
            earlier[layout.name.rpartition("-")[0]].append(layout)
    for name, layouts in earlier.items():
        for layout in layouts:
            is_abandoned = name not in locked and time.time() - layout.stat().st_mtime > ABANDONED_SECONDS
            if is_abandoned or layout not in layouts[-EARLIER_BUILDS:]:
                remove_whole(layout)
    for folder in (*store.glob(".new-*"), *store.glob(".old-*")):
        if time.time() - folder.stat().st_mtime > 4 * TIMEOUT:
            shutil.rmtree(folder, ignore_errors=True)


def lock(
    inventory: str,
    base: str,
    sources: t.Mapping[str, str],
    destination: images.Destination,
    access: Access,
    update: t.Collection[str] = (),
    in_use: t.Any = None,
    dry_run: bool = False,
    builds: t.Mapping[str, Build] | None = None,
    only: t.Collection[str] = (),
    show: Show = hide,
    extenders: t.Mapping[str, Extender] | None = None,
    again: t.Collection[str] = (),
    stores: bool = True,
) -> dict[str, t.Any]:
    """Brings the lock file of the directory ``inventory`` up to date. Paths are relative to ``base``. ``in_use`` is the inventory's platform_images.

    ``builds`` are those of the sources that belong to applications, or are dictionaries.
    Each is built if its files have changed, or ``only`` some.
    ``update`` builds with new base images and packages, and ``again`` with the cache.
    Unless it ``stores`` them, it returns the `entries` and leaves the file alone.
    """
    path = os.path.join(inventory, images.LOCK_FILE)
    before = (read_file(path) or b"").decode(errors="replace")
    locked, references = images.locked_in(before, path, destination.registry)
    if in_use and in_use != references:
        raise ImageError("The inventory sets platform_images outside the lock file. Move its entries to registry_sources, and remove it and registry_images.")
    due = images.stale(sources, locked, destination, [*update, *again])
    builds, revisions = builds or {}, dict[str, dict[str, str]]()
    for name, wanted in builds.items():
        if name in due or not only or name in only:
            equal = next((revisions[other] for other in revisions if builds[other] == wanted), None)
            revisions[name] = equal or revision_of(wanted, base)._asdict()
            if name not in due and locked[name].get("content") != revisions[name]["content"]:
                due.append(name)
    extending = {name: each for name, each in (extenders or {}).items() if name in due or each.is_due(locked[name])}
    due += [name for name, each in extending.items() if name not in due and each.needs_source(locked[name])]
    resolved = list(dict.fromkeys([*due, *extending]))
    if dry_run and resolved:
        return {"changed": True, "resolved": resolved, "images": references}
    # Tags first: a typing error in one shows before a build of several minutes.
    # New images last: one that equals another application's takes that, which may need no export.
    order = sorted(due, key=lambda name: (images.is_local(sources[name]), name not in locked))
    entries = {name: locked.get(name, {}) for name in sources}
    for name in order:
        revision = revisions.get(name, {})
        is_fresh = not {name, "all"}.isdisjoint(update)
        source = Source(name, sources[name], builds.get(name), revision.get("tag", ""), show, is_fresh)
        if sources[name].startswith("build:"):
            source = dataclasses.replace(source, locked=locked_build(name, entries[name], inventory))
        # A build that is asked for is not replaced by one from before this run.
        is_asked = is_fresh or name in again
        others = [other for other in builds if (other in order[: order.index(name)] if other in due else not is_asked)]
        if revision:
            source = as_equal(source, revision["content"], {other: entries[other] for other in others}, inventory)
        if revision and not is_asked:
            source = as_tested(source, tested_store(inventory, name, revision["content"], destination))
        digest = digest_of(source, inventory, base, destination, access)
        named = images.with_first_tag({**revision, "digest": digest}, entries[name])
        entries[name] = {**images.inputs_of(sources[name], destination), **named}
        entries[name] = {**entries[name], **version_entry(name, entries[name], inventory, access)}
    for name, extender in extending.items():
        entries[name] = extender.extended(entries[name], locked.get(name, {}))
    if not stores:
        return {"entries": entries}
    variables = images.variables_of(entries, destination)
    text = images.text_of(entries, destination)
    if text != before and not dry_run:
        os.makedirs(os.path.dirname(path), exist_ok=True)
        write_file(path, TreeFile(os.path.basename(path), text.encode(), "0644"), None)
    if resolved:
        remove_old_builds(inventory, entries)
    for name in builds.keys() & due:
        remove_tested(inventory, name)
    return {"changed": text != before, "resolved": resolved, "images": variables["platform_images"]}
