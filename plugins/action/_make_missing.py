# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds what an inventory lacks, and creates its missing secrets. It replaces none, and returns no value."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import (
    ROLES,
    role_variables,
    shared_defaults,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import deployed_secrets, missing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets.password import Passwords
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import run, written_files
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import root_login
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.placeholders import refuse_placeholders

ARGUMENTS = {"step": {"type": "str", "choices": ["find", "ask", "secrets"], "required": True}}
Result = dict[str, t.Any]


class ActionModule(ActionBase):
    """Only the step `ask` reaches a host. The lookup `state` reads from the run's notes which plays follow."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: Result | None = None) -> Result:
        result = super().run(tmp, task_vars)
        step = self.validate_argument_spec(argument_spec=ARGUMENTS)[1]["step"]
        variables: Result = {}
        for role in ("platform", "registry"):
            variables.update(role_variables(self._loader, os.path.join(ROLES, role)))
        variables.update(task_vars or {})
        self._inventory = Inventory(variables, self._templar.copy_with_new_env(available_variables=variables))
        self._directory = str(self._inventory.value("inventory_dir", ""))
        steps = {"find": self._find, "ask": self._ask, "secrets": self._secrets}
        try:
            return {**result, "changed": False, **steps[step]()}
        except (AnsibleError, ImageError, OSError, Problem) as error:
            return {**result, "failed": True, "msg": f"{error}\nNothing was changed."}

    def _find(self) -> Result:
        if refused := refuse_placeholders(self._inventory.variables):
            return refused
        found, is_dry = missing.find_missing(self._inventory), self._task.check_mode
        if not found.work():
            run.note("missing", {})
            return {}
        missing.check_directory(self._directory)
        if not is_dry and (text := missing.job_refusal(found, os.environ)):
            raise AnsibleError(text)
        if found.secrets:
            missing.check_vault(self._directory, found.secrets, self._loader)
        if is_dry:
            rest = "uses the images that are locked" if found.is_complete else "ends here, since the rest needs them"
            self._display.display(f"A real run would {found.work()}. This dry run {rest}.")
        due = {
            "secrets": bool(found.secrets),
            "images": found.changes_lock and not is_dry,
            "end": is_dry and not found.is_complete,
        }
        run.note("missing", due)
        return {"changed": is_dry, "secrets": list(found.secrets), "hosts": missing.hosts_to_ask(self._inventory)}

    def _ask(self) -> Result:
        """A host that does not answer fails the next step, which names all of them."""
        own = self._inventory.variables["hostvars"][self._task.delegate_to]
        root = own.get("platform_root") or shared_defaults()["platform_root"]
        units = {name: entry["units"] for name, entry in missing.whole_catalog(self._inventory).items()}
        command = deployed_secrets.survey_command(str(root), units)
        try:
            answer = self._low_level_execute_command(command, executable="/bin/sh")
            state = deployed_secrets.state_in(answer["stdout"], answer["stderr"])
        except AnsibleError as error:
            state = deployed_secrets.HostState(error=" ".join(str(error).split()))
        state = dataclasses.replace(state, is_root_login=root_login.is_caused_by_root(state.error, self))
        run.note(f"host-{self._task.delegate_to}", dataclasses.asdict(state))
        return {}

    def _secrets(self) -> Result:
        path, names = os.path.join(self._directory, files.VAULT_FILE), missing.missing_secrets(self._inventory)
        hosts = {}
        for host in missing.hosts_to_ask(self._inventory):
            hosts[host] = deployed_secrets.HostState(**run.recall(f"host-{host}") or {"error": "it was not asked"})
        hostvars = self._inventory.variables["hostvars"]
        if as_root := {host: hostvars[host] for host, state in hosts.items() if state.is_root_login}:
            raise AnsibleError(root_login.refusal(as_root))
        catalog = missing.whole_catalog(self._inventory)
        if text := deployed_secrets.refusal(names, catalog, hosts, self._directory, os.path.lexists(path)):
            raise AnsibleError(text)
        if self._task.check_mode:
            return {"changed": True, "secrets": names}
        added = files.add_random(path, names, self._loader, Passwords.of_run(self._loader).for_new_vault)
        written_files.note_written(path)
        if added:
            self._display.display(f"Created {', '.join(added)} in {path}. Commit it, and keep its password safe.")
        return {"changed": bool(added), "secrets": added}
