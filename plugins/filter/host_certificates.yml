# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: host_certificates
  short_description: Leaf certificates of a host
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Selects the certificates that one host gets, and adds the names and addresses that every leaf has.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    table:
      description: Certificates by tier or group, in the form of C(tls_tiers).
      type: dict
      required: true
    groups:
      description: The magic variable C(groups).
      type: dict
      required: true
    host:
      description: Inventory name of the host.
      type: str
      required: true
    address:
      description: Address of the host.
      type: str
      required: true
    domain:
      description: The platform's domain.
      type: str
      required: true
    directory:
      description: Directory of the host's certificates on the controller.
      type: path
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.host_certificates(table=tls_tiers, groups=groups,
        host='app1', address='192.0.2.21', domain='example.org', directory='pki/hosts/app1') }}"

RETURN:
  _value:
    description: C(certificates), as M(novacorrente.platform.leaf_certificates) takes them, and the C(ports) on which the host shows them.
    type: dict
