# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: app_leftovers
  short_description: Applications that hosts still have and the inventory no longer asks for
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Compares the catalog with the fact C(ansible_local.platform) of each host. A host whose facts were not gathered has nothing to remove.
  positional: hostvars
  options:
    _input:
      description: The result of the lookup P(novacorrente.platform.catalog#lookup).
      type: dict
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true

EXAMPLES: |
  - name: Show what site.yml would remove
    ansible.builtin.debug:
      msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.app_leftovers(hostvars) }}"

RETURN:
  _value:
    description: For each host that has any, the names of its C(members) and of the timers of its C(jobs).
    type: dict
    sample: {app1: {members: [nightly], jobs: [nightly]}}
