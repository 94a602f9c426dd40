# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: tier_certificates
short_description: Certificates that the tiers need
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Turns the section C(certificate) of the tier descriptors into a table in the form of C(tls_tiers).
options:
  _input:
    description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
    type: dict
    required: true
  domain:
    description: The platform's domain.
    type: str
    required: true
  vip:
    description: The virtual address.
    type: str
  internal:
    description: A second address that is named wherever the virtual one is.
    type: str
  variables:
    description: Values of the variables that ports of the descriptors name.
    type: dict
"""

EXAMPLES = r"""
- name: Show the result
  ansible.builtin.debug:
    msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.tier_certificates(domain='example.org') }}"
"""

RETURN = r"""
_value:
  description: By tier its C(names), C(addresses), C(usages) and C(ports).
  type: dict
"""

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.certificates import Table, certificate_table


def tier_certificates(catalog: t.Any, *, domain: str, vip: str = "", variables: t.Any = None, internal: str = "") -> Table:
    return certificate_table(catalog, domain, vip, variables or {}, internal)


class FilterModule:
    """See DOCUMENTATION."""

    def filters(self) -> dict[str, t.Callable[..., t.Any]]:
        return {"tier_certificates": tier_certificates}
