# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which images a deployment has to build, and builds them."""

from __future__ import annotations

import functools
import os
import shlex
import typing as t

import click
from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.images import (
    LOCK_FILE,
    is_local,
    layout_of,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.missing import missing_secrets
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import placeholder_report
from corrente import images, playbooks, summary
from corrente.direct import lock
from corrente.direct.children import Children
from corrente.inventory import Inventory


def lost_images(children: Children) -> list[str]:
    """Those of the lock file that another machine has built and never pushed, or that were lost with the registry.

    The registry's files are asked, since a new clone has no CA yet.
    """
    inventory, absent = children.inventory, {}
    for name, entry in inventory.value("registry_locked", {}).items():
        layout = layout_of(str(inventory.project.directory), name, entry["digest"])
        if is_local(entry["source"]) and "pushed_to" not in entry and not os.path.isdir(layout):
            absent[name] = f"{name}/_manifests/revisions/{entry['digest'].replace(':', '/')}/link"
    if not absent or not inventory.groups.get("registry") or children.obstacle:
        return []
    host = hosts_off.acting(inventory.groups["registry"])[0]
    folder = f"{inventory.value('registry_directory', host=host, role='registry')}/docker/registry/v2/repositories"
    tests = [f"test -e {shlex.quote(f'{folder}/{link}')} || echo {shlex.quote(name)}" for name, link in absent.items()]
    return list(children.session(host).command("\n".join(tests)).get("stdout", "").split())


def make_missing(inventory: Inventory, app: str | None) -> Inventory:
    """Runs the first plays of site.yml if secrets or all images are missing. Returns the inventory as it is then."""
    if not boolean(inventory.value("platform_make_missing", False), strict=False):
        return inventory
    try:
        view = inventory.view()
        # Those plays validate before they build.
        if not placeholder_report(view.variables) and not missing_secrets(view) and view.names_in("platform_images"):
            return inventory
    except (AnsibleError, Problem):
        # Validation names the wrong value.
        return inventory
    playbooks.play(inventory.project, "internal.make_missing", deploy_app=app or "")
    return Inventory(inventory.project)


def outcome_of(before: t.Mapping[str, str | None], after: t.Mapping[str, str | None]) -> str:
    """Both have the image of each application that is built here. A wrong entry has none, and validation says why."""
    found = {name: image for name, image in after.items() if image}
    built = [f"{name} {summary.version_of(image)}" for name, image in found.items() if image != before[name]]
    kept = [name for name, image in found.items() if image == before[name]]
    sentences = [f"Built {', '.join(built)}."] if built else []
    if kept:
        sentences.append(f"Unchanged: the image of {', '.join(kept)}.")
    return " ".join(sentences)


def lock_images(inventory: Inventory, app: str | None, rebuild: bool, overwrite: bool = False) -> Inventory:
    """Builds and locks the images that have changed. Returns the inventory as it is then."""
    with Children(inventory) as children:
        build(children, app, rebuild, overwrite)
        return children.inventory


def build(
    children: Children,
    app: str | None,
    rebuild: bool,
    overwrite: bool,
    meanwhile: t.Callable[[], None] = lambda: None,
) -> None:
    """Does what `lock_images` does, and gives ``children`` the new inventory. ``meanwhile`` starts other work."""
    inventory, project = children.inventory, children.project
    # An inventory may name all images itself.
    if inventory.value("platform_images") and not (project.directory / LOCK_FILE).exists():
        return
    built, update, again = {}, [], list[str]()
    for name in [app] if app else inventory.applications():
        if inventory.application(name, "build"):
            built[name] = inventory.application(name, "image").get("image")
            update += [name] if rebuild else []
        elif str(inventory.value("registry_sources", {}).get(name)).startswith("build:"):
            # The lock file does not tell whether the files of such a source have changed.
            (update if rebuild else again).append(name)
        elif source := images.described_source(inventory, name):
            built[name] = inventory.application(name, "image")["image"]
            update += [source] if rebuild else []
    children.find_hosts_off()
    lost = lost_images(children)

    @functools.cache
    def before_work() -> None:
        if not overwrite:
            lock.check_checkout(children)
        if lost:
            click.echo(f"Neither the registry nor this machine has {', '.join(lost)}. Building from this checkout.")
        meanwhile()

    if images.lock(inventory, update, app or "", [*again, *lost], before_work):
        inventory = children.inventory = Inventory(project)
    if outcome := outcome_of(built, {name: inventory.application(name, "image").get("image") for name in built}):
        click.echo(outcome)
