# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: ipv4
  short_description: Resolve a DNS name, once a run
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Returns the IPv4 address of a DNS name, as the controller sees it. An address, and a name with no address or with several, are returned as they are.
  options:
    _input:
      description: An address or a DNS name.
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ ansible_host | novacorrente.platform.ipv4 }}"

RETURN:
  _value:
    description: The address.
    type: str
