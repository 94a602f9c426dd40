# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the next step of a change of secrets into the vault, and returns its values.

The vault records the step, so that a rotation can be resumed. The task needs no_log.
"""

from __future__ import annotations

import base64
import json
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import read_file
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import catalog_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import CertificateError, encrypted_again
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.typed import words
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files as secret_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import rotation

ARGUMENTS = {
    "step": {"type": "str", "choices": ["begin", "next", "end"], "required": True},
    "inventory": {"type": "path", "required": True},
    "pki": {"type": "path"},
    "names": {"type": "raw", "default": []},
    "accepted": {"type": "list", "elements": "str", "default": []},
    "members_changed": {"type": "bool", "default": False},
}
# In the file of secrets while a rotation is not finished. Validation passes over names that begin with an underscore.
RECORD = "_secret_rotation"


class ActionModule(ActionBase):
    """Takes a rotation one step on, in the process of the controller."""

    _requires_connection = False
    _supports_check_mode = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(argument_spec=ARGUMENTS)[1])
        self._variables = task_vars or {}
        try:
            return {**result, **self._advance(args)}
        except (rotation.RotationError, AnsibleError, OSError) as error:
            # Returned and not raised: failed_when has no say about an exception, and no_log would hide its message.
            return {**result, "failed": True, "msg": str(error)}

    def _file(self, inventory: str) -> secret_files.VaultFile | secret_files.SopsFile:
        vault, sops = (os.path.join(inventory, name) for name in (secret_files.VAULT_FILE, secret_files.SOPS_FILE))
        if os.path.exists(vault) == os.path.exists(sops):
            raise rotation.RotationError(f"The inventory needs exactly one of {vault} and {sops}.")
        return secret_files.SopsFile(sops) if os.path.exists(sops) else secret_files.VaultFile(vault, self._loader)

    def _advance(self, args: dict[str, t.Any]) -> dict[str, t.Any]:
        """A step is stored before its run. So an interrupted rotation repeats that run, and any run of site.yml in between is safe."""
        file, names = self._file(args["inventory"]), sorted(set(words(args["names"])))
        stored = file.read()
        # The convention that keeps names searchable: `x: "{{ vault_x }}"`.
        keys = {name.removeprefix("vault_"): name for name in sorted(stored, key=lambda name: not name.startswith("vault_"))}
        values = {name: stored[key] for name, key in keys.items()}
        record = json.loads(base64.b64decode(stored[RECORD])) if RECORD in stored else None
        before = record and record["step"]
        if args["step"] != "begin" and record is None:
            raise rotation.RotationError(f"{file.path} was replaced during the rotation. Restore it from before that, and run this again.")
        if record is None:
            record = {"names": names, "step": 0, "steps": self._plan(names, args["accepted"], values, file.path)}
            record["passphrase"] = values.get(rotation.PASSPHRASE) if rotation.PASSPHRASE in names else None
            if record["passphrase"]:
                # Before anything is stored: all keys must open.
                self._encrypted_keys(args["pki"], record["passphrase"], record["passphrase"])
        elif args["step"] == "begin" and names not in ([], record["names"]):
            raise rotation.RotationError(f"The rotation of {', '.join(record['names'])} is not finished. Run this without rotate_secrets first.")
        elif args["step"] == "next":
            record["step"] = min(record["step"] + 1, rotation.STEPS - 1)
        current = record["steps"][record["step"]]
        if args["step"] == "end":
            if "platform_logins" in current and args["members_changed"]:
                raise rotation.RotationError("The last run has changed members, so the old logins still work. Run this again to remove them.")
            file.update({RECORD: None})
        elif record["step"] != before:
            file.update({**{keys.get(name, name): value for name, value in current.items()}, RECORD: base64.b64encode(json.dumps(record).encode()).decode()})
        if record.get("passphrase") and args["step"] == "begin":
            for path, content in self._encrypted_keys(args["pki"], record["passphrase"], current[rotation.PASSPHRASE]).items():
                secret_files.replace(path, content)
        variables = rotation.variables(current, record["step"])
        return {"changed": args["step"] == "end" or record["step"] != before, "names": record["names"], "file": file.path, "variables": variables}

    def _encrypted_keys(self, pki: str | None, old: str, new: str) -> dict[str, bytes]:
        """The files that change with the passphrase, and their new content."""
        found = {}
        if not pki or not os.path.isfile(os.path.join(pki, "ca.key")):
            raise rotation.RotationError(f"{pki} does not have the CA's key. Run this on a controller that has it.")
        for path in (os.path.join(folder, name) for folder, _folders, names in os.walk(pki) for name in names if not name.startswith(".")):
            before = read_file(path) or b""
            try:
                after = encrypted_again(before, old, new)
            except CertificateError:
                raise rotation.RotationError(f"{rotation.PASSPHRASE} does not open a key in {path}. Move that file away if it is not the platform's.") from None
            if after != before:
                found[path] = after
        return found

    def _plan(self, names: list[str], accepted: list[str], values: dict[str, t.Any], path: str) -> list[rotation.Values]:
        rotation.check_names(names, accepted)
        names = rotation.with_dependents(names, values)
        steps = rotation.steps(values, {name: secret_files.random_secret() for name in names}, self._redis_accounts)
        for name in [*steps[0], *([rotation.PASSPHRASE] if rotation.SEED in names and rotation.SEED not in values else [])]:
            for host in self._variables["groups"]["all"]:
                if (plain(self._variables["hostvars"][host].get(name)) or None) != (values.get(name) or None):
                    raise rotation.RotationError(f"{name} has another value for {host} than in {path}. Set it in that file only.")
        return steps

    def _redis_accounts(self, seed: str) -> rotation.Values:
        catalog = catalog_of(self._variables, self._templar)
        entry = services.providers_of(catalog).get("redis")
        names = [catalog[name]["backup"]["data_name"] for name in entry["clients"]] if entry else []
        apps = [name for name in names if name]
        accounts = [services.fields_of(app, None, entry["offers"], {"addresses": {}}, seed, "") for app in apps] if entry else []
        return {account["username"]: account["password"] for account in accounts}
