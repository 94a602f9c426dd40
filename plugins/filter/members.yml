# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: members
  short_description: Members of a cluster as the gates want them
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Turns a list of inventory host names into a list of dictionaries with C(name) and C(address), the latter as C(host:port).
    - Where a member may answer on one of several ports, the further ones are given too, and are in its C(others).
  positional: hostvars, port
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
    port:
      description: The port that the members listen on.
      type: int
      required: true
  seealso:
    - plugin: novacorrente.platform.addresses
      plugin_type: filter

EXAMPLES: |
  - name: Look at the API
    novacorrente.platform.http_gate:
      members: "{{ groups['api'] | novacorrente.platform.members(hostvars, 8001) }}"
      wait: false

RETURN:
  _value:
    description: The members, in the order of the host names.
    type: list
    elements: dict
    sample: [{name: app1, address: "192.0.2.21:8001"}]
