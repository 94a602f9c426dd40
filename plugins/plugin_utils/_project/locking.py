# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings the lock file of an inventory up to date, for the action image_lock and for `corrente`.

Private to this collection.
"""

from __future__ import annotations

import os
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._images.building import WARNING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import records, relatives, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import (
    WITH_SECRETS,
    Build,
    build_of,
    image_name,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import (
    REGISTRY_VARIABLES,
    access_of,
    outline_of,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, survey
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off, ssh
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Catalog, managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql import extensions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import image_checks, images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.postgresql_image import Extender
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import SourceBuild
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import words

# It overrides registry_build_on for one person.
BUILD_ON = "CORRENTE_BUILD_ON"


def build_in(inventory: Inventory, name: str) -> Build | None:
    """An application's build, with its secrets. Raises ImageError."""
    entry = inventory.application(name, ["build", WITH_SECRETS])
    app, problems = spec.parse(name, entry, ["build"])
    if wrong := [str(problem) for problem in problems if problem.key.startswith("build")]:
        raise ImageError("\n".join(wrong))
    return build_of(plain(entry["build"])) if app["build"] else None


def builds_of(inventory: Inventory) -> dict[str, Build]:
    """By the name of the image."""
    found = {}
    for name in inventory.applications():
        if build := build_in(inventory, name):
            found[image_name(name)] = build
    return found


def source_builds(sources: t.Any) -> dict[str, Build]:
    """Those of registry_sources that are dictionaries. Raises ImageError."""
    found: dict[str, Build] = {}
    for name, source in sources.items() if isinstance(sources, t.Mapping) else ():
        if not isinstance(source, t.Mapping):
            continue
        try:
            found[name] = SourceBuild(**vars(build_of(source)))
        except Problem as refused:
            raise ImageError("\n".join(f"registry_sources.{name}{each}" for each in refused.each())) from None
    return found


def images_run_by(inventory: Inventory, catalog: Catalog, name: str, in_use: t.Any) -> list[str]:
    """The names in platform_images of what an application or a tier runs."""
    found = [image_name(name)]
    for choice in catalog[name]["images"] if name in catalog else ():
        found += choice.split("|")
    if name in inventory.applications() and isinstance(in_use, t.Mapping):
        image = inventory.application(name, ["image"]).get("image")
        found += [each for each, reference in in_use.items() if reference == image]
    return found


def extensions_of(inventory: Inventory, member: str) -> tuple[list[str], extensions.Additions]:
    """Those that are asked for, and postgresql_extensions, as a member of PostgreSQL has them. Raises ImageError."""
    values = inventory.variables["hostvars"][member]
    apps = {name: inventory.application(name, ["uses"]) for name in inventory.applications()}
    try:
        stated = extensions.stated_in(plain(values.get(extensions.VARIABLE)))
    except Problem as refused:
        raise ImageError("\n".join(map(str, refused.each()))) from None
    return list(extensions.asked_in(apps, values.get("postgresql_accounts"))), stated


def arguments_of(inventory: Inventory) -> dict[str, t.Any]:
    """Those of the module image_lock that the ``inventory`` decides. It has the defaults of the role registry."""
    names = ("sources", "push_to", "architecture", "build_on", "build_memory")
    found = {name: plain(inventory.value(f"registry_{name}", "")) for name in names}
    found["registry"] = str(inventory.value("platform_registry", "")) if inventory.groups.get("registry") else ""
    return {**found, "inventory": str(inventory.value("inventory_dir", ""))}


def access_in(inventory: Inventory) -> Access:
    return access_of({name: plain(inventory.value(name, "")) for name in REGISTRY_VARIABLES})


def destination_of(inventory: Inventory, catalog: Catalog, args: t.Mapping[str, t.Any]) -> images.Destination:
    """``args`` are those of the module image_lock. Raises ImageError."""
    memory = re.fullmatch(r"([1-9][0-9]*)([MG])", str(args["build_memory"]).upper())
    if args["build_memory"] and not memory:
        accepted = "Accepted is a size such as 512M or 2G, or nothing."
        raise ImageError(f"registry_build_memory is {args['build_memory']!r}. {accepted}")
    place = os.environ.get(BUILD_ON) or args["build_on"]
    if place in hosts_off.names():
        place = "server"
    hostvars, reached, host = inventory.variables["hostvars"], [], None
    for name in hosts_off.present([*inventory.groups.get("registry", ()), *managed_hosts(catalog, inventory.groups)]):
        if hostvars[name].get("ansible_connection", "ssh").rpartition(".")[2] in ("ssh", "smart"):
            reached.append(str(name))
    if name := images.build_host_name(place, reached):
        limit = int(memory[1]) * {"M": 2**20, "G": 2**30}[memory[2]] if memory else 0
        host = images.BuildHost(name, tuple(ssh.command(hostvars[name])), place != "auto", limit)
    return images.Destination(args["registry"], args["push_to"], args["architecture"], host)


def lock_images(
    inventory: Inventory,
    args: t.Mapping[str, t.Any],
    dry: bool = False,
    show: images_fetch.Show = images_fetch.hide,
) -> dict[str, t.Any]:
    """``args`` and the result are those of the module image_lock. Raises ImageError and OSError."""
    described = source_builds(args["sources"])
    stated = {**args["sources"], **images.sources_of(described)} if described else args["sources"]
    if problems := images.source_problems(stated, "registry_sources"):
        raise ImageError("\n".join(problems))
    if args["push_to"] and not images.PUSH_TO.fullmatch(args["push_to"]):
        accepted = "Accepted is a registry and a path, such as ghcr.io/team."
        raise ImageError(f"registry_push_to is {args['push_to']!r}. {accepted}")
    # An application may name an image that is not locked yet. Validation reports its other problems.
    catalog, _problems = survey(inventory, all_images=True)
    destination, access = destination_of(inventory, catalog, args), access_in(inventory)
    in_use = plain(inventory.value("platform_images", {}))
    builds, only = {**described, **builds_of(inventory)}, words(args["application"])
    if only:
        apps = {name: outline_of(inventory, name) for name in records.data_names_of(catalog)}
        only += relatives.companions(only[0], apps)
    only = [image for name in only for image in images_run_by(inventory, catalog, name, in_use)]
    update = [image_name(name) if image_name(name) in builds else name for name in words(args["update"])]
    choices = images.choices_of(catalog, in_use, [*update, *stated])
    sources = images.wanted(choices, {**stated, **images.sources_of(builds)}, destination)
    again = [name for name in args.get("again", ()) if name in sources]
    extenders, members = {}, catalog.get("postgresql", {}).get("hosts")
    # An image from a registry is taken as it is.
    if members and images.is_local(sources.get("postgresql", "")):
        asked, additions = extensions_of(inventory, members[0])
        extenders["postgresql"] = Extender(asked, additions, args["inventory"], destination, show, access)
    given = (sources, destination, access, update, in_use, dry, builds, only, show, extenders, again)
    result = images_fetch.lock(args["inventory"], os.getcwd(), *given, args.get("stores", True))
    for app in () if dry else inventory.applications():
        if (name := image_name(app)) in builds and name in result.get("resolved", ()):
            new, old = result["images"][name], (in_use or {}).get(name, "")
            for warning in image_checks.warnings_on(inventory, args["inventory"], app, builds[name], new, old):
                show(f"Checking {name}", WARNING + warning)
    return result
