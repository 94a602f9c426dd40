# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a new project, from the templates in roles/init/files.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile, write_temporary
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build, image_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import extras, layout, templates
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import Answers
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password_places import Place

# The template of each path. Files that begin with a dot would be left out of the collection's archive.
PROJECT = {
    "ansible.cfg": "ansible.cfg.j2",
    ".dockerignore": "dockerignore",
    # An application's repository has a .gitignore of its own.
    "inventories/.gitignore": "gitignore",
}
INVENTORY = {"hosts.yml": "hosts.j2", "group_vars/all/main.yml": "main.j2", "group_vars/all/apps.yml": "apps.j2"}


def builds_of(answers: Answers) -> dict[str, Build]:
    if not answers.image.startswith("build:"):
        return {}
    return {image_name(answers.app): Build(answers.image.removeprefix("build:") or ".")}


def sources_of(answers: Answers) -> dict[str, str]:
    """registry_sources. An application in an OCI layout is locked like the platform's own images."""
    own = {answers.app: answers.image} if answers.image.startswith("oci:") else {}
    return {**answers.sources, **own}


def layout_of(answers: Answers) -> layout.Layout:
    found = layout.lay_out(answers.profile, [login.host for login in answers.hosts], answers.services, not answers.push_to, bool(answers.vip))
    if not answers.with_backups:
        del found.groups["backup"]
    if not answers.with_monitoring:
        del found.groups["prometheus"]
    return found


def optional_images(answers: Answers) -> list[str]:
    """Those that turn a tier on. On several hosts the project sets platform_observability, whose tiers wait for them."""
    if answers.profile == "one_host":
        return []
    found = []
    for source in own_sources():
        if source.descriptor.get("enabled", {}).get("with_images") and not source.descriptor.get("example"):
            found += source.descriptor["images"]
    return found


def password_script(place: Place) -> list[TreeFile]:
    """Returns the script that prints a vault's password for Ansible."""
    return templates.rendered({place.script: "vault-password.j2"}, {"password_folder": place.folder})


def files_of(answers: Answers, packages: t.Sequence[str], entries: t.Sequence[t.Mapping[str, str | int]]) -> list[TreeFile]:
    """All but the secrets, their script and the lock file. ``packages`` are the controller's Python packages, and ``entries`` the variables of each host."""
    values = {
        **dataclasses.asdict(answers),
        "layout": layout_of(answers),
        "entries": dict(zip(layout_of(answers).hosts, entries, strict=True)),
        "uses": dict(layout.SERVICES[name] for name in answers.services),
        "sources": sources_of(answers),
        "build": builds_of(answers).get(image_name(answers.app)),
        "packages": packages,
    }
    named = dict(PROJECT)
    for path, name in INVENTORY.items():
        named[f"inventories/{answers.environment}/{path}"] = name
    site = TreeFile("site.yml", templates.wrapper("site.yml"), "0644")
    return [*templates.rendered(named, values), site, *extras.files_of(answers.extras, values)]


def create(path: str, item: TreeFile) -> None:
    """The file appears whole or not at all, and never replaces one: a link fails where the name is taken."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    temporary = write_temporary(path, item, None)
    try:
        os.link(temporary, path)
    finally:
        os.unlink(temporary)
