# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: audit_targets
  short_description: The addresses and ports that a host tries in an audit
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - For the role C(host). These are the ports of the other hosts that a rule names, or on which something listens.
  positional: source
  options:
    _input:
      description: By host, what the audit knows of it.
      type: dict
      required: true
    source:
      description: The host that connects.
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ audited | novacorrente.platform.audit_targets(inventory_hostname) }}"

RETURN:
  _value:
    description: Each is C(address:port).
    type: list
