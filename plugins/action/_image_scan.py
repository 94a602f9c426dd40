# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the SBOMs of images, and checks their vulnerabilities and signatures on the controller.

An image that is refused, or could not be checked, is in `problems`. It does not fail the task.
"""

from __future__ import annotations

import pathlib
import tempfile
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError, image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import REGISTRY_VARIABLES, Applications, access_of, resolve
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory, catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import SHAPING
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import Image
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import run_directory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.roles import options_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan import programs
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.policy import SEVERITIES, Policy, matches, waivers_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.scanner import Scanner, repository_of

ARGUMENTS: dict[str, dict[str, t.Any]] = {
    "images": {"type": "list", "elements": "str"},
    "tier": {"type": "str", "default": ""},
    "known": {"type": "list", "elements": "str", "default": []},
    "ignored": {"type": "list", "elements": "str", "default": []},
    "severity": {"type": "str", "choices": list(SEVERITIES), "default": "high"},
    "unfixed": {"type": "bool", "default": False},
    "unrated": {"type": "bool", "default": True},
    "waivers": {"type": "list", "elements": "dict", "default": []},
    "signatures": {"type": "list", "elements": "dict", "default": []},
    "architecture": {"type": "str", "default": "amd64"},
    "reports": {"type": "path", "required": True},
    "database": {"type": "path", "required": True},
    "database_days": {"type": "int", "default": 7},
    "update_database": {"type": "bool", "default": True},
}


def pinned(reference: str, access: Access) -> Image:
    """A tag is resolved once per run, so the image that is scanned is the one that is deployed."""
    try:
        image = image_of(reference)
        return image if image.digest else image_of(resolve(reference, access).reference)
    except ImageError as error:
        raise AnsibleActionFail(f"The image {reference} cannot be scanned: {error}.") from None


def check_signatures(signatures: t.Sequence[t.Mapping[str, t.Any]]) -> None:
    for number, entry in enumerate(signatures):
        # The value is not shown: it may be the private key.
        if not entry.get("images") or not str(entry.get("key")).strip().startswith("-----BEGIN PUBLIC KEY-----"):
            raise ValueError(f"image_scan_signatures[{number}] is not accepted. Accepted is a pattern in images, and the text of cosign.pub in key.")


class ActionModule(ActionBase):
    """Scans on the controller; no module is executed."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        task_vars = task_vars or {}
        result = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(argument_spec=ARGUMENTS)[1])
        try:
            policy = Policy(args["severity"], args["unfixed"], args["unrated"], waivers_of(args["waivers"]))
            check_signatures(args["signatures"])
        except ValueError as error:
            raise AnsibleActionFail(str(error)) from None
        inventory = Inventory(task_vars, self._templar)
        access = access_of({name: inventory.value(name, "") for name in REGISTRY_VARIABLES})
        references = self._wanted(task_vars, args["tier"]) if args["images"] is None else args["images"]
        known = {(repository_of(image), image.digest) for image in map(image_of, args["known"])}
        images = {(repository_of(image), image.digest): image for image in (pinned(reference, access) for reference in references)}
        due = [image for key, image in images.items() if key not in known and not any(matches(key[0], pattern) for pattern in args["ignored"])]
        if due and (absent := programs.missing(bool(args["signatures"]))):
            raise AnsibleActionFail(f"The controller lacks {', '.join(absent)}, so images cannot be checked. See docs/guides/update-images.md#scan-images.")
        hosts = task_vars["groups"].get("registry") or ()
        listed = [entry for host in hosts for entry in plain(task_vars["hostvars"][host].get("registry_images") or [])]
        reports, database = (pathlib.Path(args[name]).absolute() for name in ("reports", "database"))
        with tempfile.TemporaryDirectory(dir=run_directory()) as folder:
            tools = programs.Programs(pathlib.Path(folder), access, args["architecture"])
            scanner = Scanner(tools, policy, args["signatures"], listed, reports, database, args["database_days"], args["update_database"])
            found = [scanner.check(image) for image in due]
        for failure in filter(None, scanner.updates.values()):
            self._display.warning(failure)
        return {**result, "changed": False, "images": found, "problems": [f"{each['image']}: {problem}" for each in found for problem in each["problems"]]}

    def _wanted(self, variables: dict[str, t.Any], tier: str) -> list[str]:
        """The images of the tiers: from platform_images, from the options `*_image` of their roles, and from platform_apps."""
        applications, found = Applications(variables, self._templar), []
        for name, entry in catalog_of(variables, self._templar).items():
            if tier and tier not in (name, entry["part_of"]):
                continue
            if entry["prefix"] != name:
                found.append(applications.read(name, {*SHAPING, "image", "build"})["image"])
            options = [option for option in options_of(entry["path"]) if option.endswith("_image")]
            for values in (variables["hostvars"][host] for host in entry["hosts"]):
                named = values.get("platform_images") or {}
                found += [next((named[key] for key in choice.split("|") if named.get(key)), "") for choice in entry["images"]]
                found += [values.get(option) for option in options]
        return [str(reference) for reference in dict.fromkeys(found) if reference]
