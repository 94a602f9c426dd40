# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: addresses
  short_description: Addresses of inventory hosts
  version_added: 0.1.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Turns a list of inventory host names into the list of their addresses, in the same order.
    - The address of a host is its inventory variable C(platform_address), else C(ansible_host), else its name. A DNS name is resolved on the controller.
    - Needed because the defaults of a role are not visible in another host's C(hostvars).
  positional: hostvars
  options:
    _input:
      description: Inventory host names, usually a group.
      type: list
      elements: str
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true

EXAMPLES: |
  - name: Show the addresses of the Redis members
    ansible.builtin.debug:
      msg: "{{ groups['redis'] | novacorrente.platform.addresses(hostvars) }}"

RETURN:
  _value:
    description: The addresses, in the order of the host names.
    type: list
    elements: str
