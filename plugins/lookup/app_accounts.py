# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup: the accounts that applications need at a service."""

from __future__ import annotations

DOCUMENTATION = r"""
name: app_accounts
short_description: The accounts of the applications that use a service
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - For the role of a tier that offers a service. Each account has the form of C(offers.account) in the tier's descriptor.
  - Accounts of applications that are being removed, and logins that end, have the state V(absent).
  - The result has passwords. Use it in tasks with C(no_log), or in secret files.
options:
  _terms:
    description: Name of the service, as C(uses) has it.
    required: true
"""

EXAMPLES = r"""
- name: Show which accounts applications have in MongoDB
  ansible.builtin.debug:
    msg: "{{ query('novacorrente.platform.app_accounts', 'mongodb') | map(attribute='name') }}"
"""

RETURN = r"""
_list:
  description: The accounts.
  type: list
  elements: dict
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.inventory import Applications


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms: list[t.Any], variables: dict[str, t.Any] | None = None, **kwargs: t.Any) -> list[t.Any]:
        applications = Applications(variables or {}, self._templar)
        return [account for service in terms for account in applications.accounts(str(service))]
