# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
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

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.tier_certificates(domain='example.org') }}"

RETURN:
  _value:
    description: By tier its C(names), C(addresses), C(usages) and C(ports).
    type: dict
