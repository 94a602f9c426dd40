# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os
import shlex
import subprocess
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._tree import TreeFile, read_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils import _secret_files as secret_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import build, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.load import ROLES, own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._inputs.resolver import ipv4
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import controller, files, images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.answers import Answers, Refused, read
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.needs import all_roles, all_secrets, required_variables
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.values import plain

ARGUMENTS = {"directory": {"type": "path", "required": True}, "answers": {"type": "dict", "required": True}, "lock_images": {"type": "bool", "default": True}}
SHORTEST_PASSWORD = 20


def new_secrets() -> dict[str, str]:
    """Those of all tiers, so that adding a tier later needs no new secret."""
    catalog = unplaced(own_sources())
    roles = all_roles(catalog)
    names = all_secrets(roles) & required_variables(catalog, roles) | {"platform_app_secret"}
    return {name: secret_files.random_secret() for name in sorted(names)}


def password_file(answers: Answers) -> str:
    """The same as in the project's tools/vault-password. Outside the project, so that no commit and no image can have it."""
    return os.environ.get("PLATFORM_VAULT_PASSWORD_FILE") or os.path.expanduser(f"~/.config/novacorrente/{answers.name}/vault-password")


def known_hosts(answers: Answers) -> bytes:
    """The keys that the user has accepted for these hosts already. No host is contacted."""
    try:
        found = [subprocess.run(["ssh-keygen", "-F", host], capture_output=True, check=False).stdout for host in answers.hosts]
    except FileNotFoundError:
        return b""
    return b"".join(line for line in b"".join(found).splitlines(keepends=True) if not line.startswith(b"#"))


class ActionModule(ActionBase):
    """Writes a project on the controller."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        try:
            answers = read(plain(args["answers"]), [source.name for source in own_sources() if not source.descriptor.get("example")])
        except Refused as refused:
            return {**result, "failed": True, "msg": ["Nothing was written.", *refused.args]}
        self._root = os.path.abspath(args["directory"])
        inventory = f"inventories/{answers.environment}"
        catalog = build(own_sources(), files.layout_of(answers).groups, lambda _host, variable: variable in files.switches_of(answers) or None)
        needs = controller.needs_of([*(os.path.join(ROLES, name) for name in ("platform", "app")), *(entry["path"] for entry in catalog.values())])
        if answers.secret_store == "sops":
            needs = {**needs, "collections": [*needs["collections"], "community.sops"]}
        if missing := controller.commands(needs):
            return {**result, "failed": True, "msg": ["Nothing was written. The controller lacks packages. Install them, and run this again:", *missing]}
        # The lock file follows the inventory. One that was there before may differ from these answers.
        is_new = not os.path.lexists(os.path.join(self._root, inventory, "hosts.yml"))
        try:
            packages = controller.needs_of(os.path.join(ROLES, name) for name in os.listdir(ROLES))["python"]
            wanted = [
                *self._secrets(answers, inventory),
                *files.files_of(answers, packages),
                TreeFile(f"{inventory}/.known_hosts", known_hosts(answers), "0644"),
            ]
            new = [item for item in wanted if not os.path.lexists(os.path.join(self._root, item.path))]
            for item in () if self._task.check_mode else new:
                files.create(os.path.join(self._root, item.path), item)
        except OSError as error:
            raise AnsibleActionFail(f"{error.filename or self._root} cannot be written: {error.strerror}. Fix that, and run this again.") from None
        kept = [item.path for item in wanted if item not in new and read_file(os.path.join(self._root, item.path)) != item.content]
        result.update(changed=bool(new), written=[item.path for item in new], kept=[path for path in kept if not path.endswith(".known_hosts")])
        result.update(inventory=inventory, password_file=password_file(answers) if answers.secret_store == "vault" else "")
        if args["lock_images"] and is_new and not self._task.check_mode:
            try:
                self._lock(answers, inventory, [choice for entry in catalog.values() for choice in entry["images"]])
            except (ImageError, OSError) as error:
                again = f"cd {shlex.quote(self._root)} && ansible-playbook playbooks/images.yml -i {inventory}"
                result.update(failed=True, msg=["The project is written, but its images are not locked.", str(error), f"Fix that, then run: {again}"])
        result["locked"] = os.path.exists(os.path.join(self._root, inventory, images.LOCK_FILE))
        return result

    def _secrets(self, answers: Answers, inventory: str) -> list[TreeFile]:
        """The password comes before the vault, so that no interruption leaves a vault that nothing opens."""
        if any(os.path.lexists(os.path.join(self._root, inventory, name)) for name in (secret_files.VAULT_FILE, secret_files.SOPS_FILE)):
            return []
        if answers.secret_store == "sops":
            return [TreeFile(f"{inventory}/{secret_files.SOPS_FILE}", secret_files.new_sops(new_secrets(), answers.age_recipient), "0600")]
        path = os.path.abspath(password_file(answers))
        there = read_file(path)
        password = secret_files.random_secret().encode() if there is None else there.strip()
        if len(password) < SHORTEST_PASSWORD:
            raise AnsibleActionFail(f"Nothing was written. The password in {path} has {len(password)} characters. Accepted are {SHORTEST_PASSWORD} or more.")
        vault = TreeFile(f"{inventory}/{secret_files.VAULT_FILE}", secret_files.new_vault(new_secrets(), password), "0600")
        return [TreeFile(path, password + b"\n", "0600"), vault] if there is None else [vault]

    def _lock(self, answers: Answers, inventory: str, choices: list[str]) -> None:
        layout = files.layout_of(answers)
        registry = "".join(f"{ipv4(layout.hosts[host])}:5000" for host in layout.groups.get("registry", ()))
        destination = images.Destination(registry, answers.push_to, answers.architecture)
        sources = images.wanted(choices, files.sources_of(answers), destination)
        images_fetch.lock(os.path.join(self._root, inventory), self._root, sources, destination, Access())
