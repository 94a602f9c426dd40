# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: where runs write on the controller, and which plays keep that on the hosts."""

from __future__ import annotations

DOCUMENTATION = r"""
name: state
short_description: Where runs write on the controller
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - The paths are in C(.platform) in the inventory's directory, which Ansible does not parse.
  - A file or directory of the same name in the inventory's directory itself is used where it exists.
options:
  _terms:
    description:
      - V(pki), V(reports) and V(verified_backup) give the default of a path. V(inventory) gives the directory with the inventory's files.
      - V(begin) gives the pattern of the play that begins a run. It matches no host where that play has run, or has nothing to do.
      - V(kept) gives the pattern of the plays that load and save the state. It matches no host without C(platform_state_hosts).
      - V(missing) gives the pattern of the play that finds what the inventory lacks. It needs C(platform_make_missing).
      - V(missing secrets) and V(missing images) match no host unless that play has found work for them.
      - V(complete) matches all hosts, except in a dry run that lacks secrets or images. V(missing end) matches none.
      - V(validated) gives what the run's last validation has C(checked), and what it has C(asked) each host.
      - V(fact cache) says whether facts can be left from an earlier run.
      - V(job reports) gives the content of the reports in V(reports), for the artifacts of a job of AWX.
      - V(archives) gives the directories C(pki) and C(inventory) for the escrow, each as a tar file in base64. They are secret.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Show where the reports are
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.state', 'reports') }}"
"""

RETURN = r"""
_list:
  description: A path, a pattern, a boolean or a dictionary.
  type: list
  elements: raw
"""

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

MISSING = ("missing", "missing secrets", "missing images", "missing end", "complete")
TERMS = (*places.NAMES, "inventory", "archives", "job reports", "begin", "kept", "fact cache", "validated", *MISSING)


def has_fact_cache() -> bool:
    return str(vars(constants)["CACHE_PLUGIN"]).rpartition(".")[2] != "memory"


def archives(pki: str, inventory: str) -> dict[str, str]:
    try:
        return {"pki": escrow.pki_archive(pki), "inventory": escrow.inventory_archive(inventory)}
    except OSError as error:
        raise AnsibleLookupError(f"The escrow needs {error.filename}, which cannot be read: {error.strerror}.") from None


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        if len(terms) != 1 or terms[0] not in TERMS:
            raise AnsibleLookupError(f"state: the terms are {terms!r}; accepted is one of {', '.join(TERMS)}.")
        term, variables = terms[0], variables or {}
        if term == "fact cache":
            return [has_fact_cache()]
        if term == "validated":
            return [run.recall("validated")]
        if term == "job reports":
            return [job_reports(self.run(["reports"], variables)[0])]
        if term in MISSING:
            return ["all" if self.has_work(term, variables) else "nobody"]
        if term in ("begin", "kept"):
            return ["all" if self.is_needed(term, variables) else "nobody"]
        value = Inventory(variables, self._templar).value
        directory = str(value("inventory_dir", ""))
        if term in ("inventory", "archives"):
            source = os.path.abspath(value("platform_inventory_source", "") or directory)
            source = source if os.path.isdir(source) else os.path.dirname(source)
            if term == "inventory":
                return [source]
            return [archives(value("platform_pki_dir", "") or self.run(["pki"], variables)[0], source)]
        if not directory:
            raise AnsibleLookupError("The inventory has no directory. Give a file or a directory after -i.")
        return [places.place(directory, term)]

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
        return term != "missing end" and bool(due.get(term.removeprefix("missing ")))

    def is_needed(self, term: str, variables: t.Mapping[str, t.Any]) -> bool:
        # There are no hosts yet while a playbook is read.
        if not variables.get("groups", {}).get("all") or (term == "begin" and run.recall("begun")):
            return False
        value = Inventory(with_hostvars(variables, self._loader), self._templar).value
        has_copies = value("platform_state_hosts", []) and variables.get("begin_loads", True)
        return bool(has_copies or (term == "begin" and (has_fact_cache() or value("platform_inventory_source", ""))))
