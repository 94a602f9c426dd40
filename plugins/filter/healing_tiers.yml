# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: healing_tiers
  short_description: The tiers that a host's healer watches
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Selects the tiers of a host and those that they use, with their voting members.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    host:
      description: The host's name in the inventory.
      type: str
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    excluded:
      description: Tiers that are never restarted.
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: >-
        {{ lookup('novacorrente.platform.catalog')
           | novacorrente.platform.healing_tiers(host=inventory_hostname, hostvars=hostvars, excluded=[]) }}

RETURN:
  _value:
    description: By tier, C(hosts), C(voters), C(uses), C(heals) and C(handshake).
    type: dict
