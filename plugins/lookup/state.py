# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: where runs write on the controller."""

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
    description: V(pki), V(reports) or V(verified_backup), for the default of that path.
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
  description: The path.
  type: list
  elements: str
"""

import typing as t

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        if len(terms) != 1 or terms[0] not in places.NAMES:
            raise AnsibleLookupError(f"state: the terms are {terms!r}; accepted is one of {', '.join(places.NAMES)}.")
        term, directory = terms[0], str(Inventory(variables or {}, self._templar).value("inventory_dir", ""))
        if not directory:
            raise AnsibleLookupError("The inventory has no directory. Give a file or a directory after -i.")
        return [places.place(directory, term)]
