# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers our playbooks' questions about the controller's state. Most answers are patterns of a play's hosts.

- `begin` matches no host where the play that begins a run has run, or has nothing to do.
- `kept` is for the plays that load and save the state. It matches no host without `platform_state_hosts`.
- `missing` is for the play that finds what the inventory lacks. It needs `platform_make_missing`.
- `missing secrets` and `missing images` match no host unless that play has found work for them.
- `complete` matches all hosts, except in a dry run that lacks secrets or images.
- `archives` gives the CA's directory and the inventory for the escrow, each as a tar file in base64. They are secret.
"""

from __future__ import annotations

DOCUMENTATION = "{name: _state, short_description: Private, description: It may change.}"

import os
import typing as t

from ansible import constants
from ansible.errors import AnsibleLookupError
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.inventory import with_hostvars
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import escrow
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.local import job_reports


def has_fact_cache() -> bool:
    return str(vars(constants)["CACHE_PLUGIN"]).rpartition(".")[2] != "memory"


def archives(pki: str, inventory: str) -> dict[str, str]:
    try:
        return {"pki": escrow.pki_archive(pki), "inventory": escrow.inventory_archive(inventory)}
    except OSError as error:
        raise AnsibleLookupError(f"The escrow needs {error.filename}, which cannot be read: {error.strerror}.") from None


def place(inventory: Inventory, term: str) -> str:
    return places.place(str(inventory.value("inventory_dir", "")), term)


def inventory_directory(inventory: Inventory) -> str:
    """Returns the directory with the inventory's files. A job's platform_inventory_source may be a file."""
    source = os.path.abspath(inventory.value("platform_inventory_source", "") or inventory.value("inventory_dir", ""))
    return str(source if os.path.isdir(source) else os.path.dirname(source))


class LookupModule(LookupBase):
    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        variables = variables or {}
        match terms:
            case ["fact cache"]:
                return [has_fact_cache()]
            case ["validated"]:
                return [run.recall("validated")]
            case ["job reports"]:
                return [job_reports(place(Inventory(variables, self._templar), "reports"))]
            case ["missing" | "missing secrets" | "missing images" | "complete" as term]:
                return ["all" if self.has_work(term, variables) else "nobody"]
            case ["begin" | "kept" as term]:
                return ["all" if self.is_needed(term, variables) else "nobody"]
            case ["inventory"]:
                return [inventory_directory(Inventory(variables, self._templar))]
            case ["archives"]:
                inventory = Inventory(variables, self._templar)
                pki = inventory.value("platform_pki_dir", "") or place(inventory, "pki")
                return [archives(pki, inventory_directory(inventory))]
        raise AnsibleLookupError(f"The lookup _state has no question {terms!r}.")

    def has_work(self, term: str, variables: t.Mapping[str, t.Any]) -> bool:
        """For the plays of internal/make_missing.yml."""
        if not variables.get("groups", {}).get("all"):
            return term == "complete"
        if term == "missing":
            inventory = Inventory(with_hostvars(variables, self._loader), self._templar)
            return bool(boolean(inventory.value("platform_make_missing", False), strict=False))
        due = run.recall("missing") or {}
        if term == "complete":
            return not due.get("end")
        return bool(due.get(term.removeprefix("missing ")))

    def is_needed(self, term: str, variables: t.Mapping[str, t.Any]) -> bool:
        # There are no hosts yet while a playbook is read.
        if not variables.get("groups", {}).get("all") or (term == "begin" and run.recall("begun")):
            return False
        value = Inventory(with_hostvars(variables, self._loader), self._templar).value
        has_copies = value("platform_state_hosts", []) and variables.get("begin_loads", True)
        return bool(has_copies or (term == "begin" and (has_fact_cache() or value("platform_inventory_source", ""))))
