# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a release, as the module release takes them.

Private to this collection.
"""

from __future__ import annotations

import dataclasses
import functools
import os
import typing as t

import yaml
from ansible.errors import AnsibleActionFail

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import MOUNTED
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.render import pack, render_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import LOADER

COMPOSE = "release/compose.yml"
# A role gives such a file the content `on` or `off`. That becomes its mode, which a server checks for each request.
SWITCHES = "live/switches/"
SWITCH_MODES = {b"on": "0555", b"off": "0444"}
SWITCH_TEXT = b"This switch is on while the file is executable.\n"


def mode_of(path: str) -> str:
    """Secrets and private keys can be read by their owner only, scripts can be run, the rest can be read."""
    if path.startswith("release/secrets/shared/"):
        return "0440"
    if path.startswith(f"release/{MOUNTED}/"):
        return "0555" if path.endswith(".sh") else "0444"
    if path.startswith("release/secrets/") or "/private/" in path or path.endswith(".key"):
        return "0400"
    return "0555" if path.endswith(".sh") else "0444"


def mode_below(top: str, path: str) -> str:
    return mode_of(f"{top}/{path}")


def compose_services(files: t.Iterable[TreeFile]) -> list[str]:
    """Names of the services that the rendered compose file defines. Raises AnsibleActionFail where there is none."""
    for item in files:
        if item.path == COMPOSE:
            try:
                document = yaml.load(item.content, Loader=LOADER)
                return sorted(document["services"])
            except (yaml.YAMLError, KeyError, TypeError) as exc:
                raise AnsibleActionFail(
                    f"templates/release/compose.yml.j2 did not render to a Compose file with services: {exc}",
                ) from exc
    raise AnsibleActionFail("The role has no templates/release/compose.yml.j2; a release needs one.")


def rendered(
    loader: t.Any,
    templar: t.Any,
    role: str,
    variables: dict[str, t.Any],
    more: t.Iterable[TreeFile],
) -> dict[str, t.Any]:
    """The options `services` and `payload`, from ``more`` files and the templates in the directory of a ``role``."""
    files = []
    for top in ("release", "live"):
        base = os.path.join(role, "templates", top)
        for item in render_files(loader, templar, base, lambda: variables, functools.partial(mode_below, top)):
            files.append(dataclasses.replace(item, path=f"{top}/{item.path}"))
    files += more
    for number, item in enumerate(files):
        if item.path.startswith("release/secrets/"):
            files[number] = dataclasses.replace(item, secret=True)
        elif item.path.startswith(SWITCHES) and item.content in SWITCH_MODES:
            files[number] = dataclasses.replace(item, content=SWITCH_TEXT, mode=SWITCH_MODES[item.content])
    return {"services": compose_services(files), "payload": pack(files)}
