# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: rollout_members
  short_description: Collect what the members of tiers are
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Gathers the fact C(<tier>_release) of all members, for the filter that plans a rollout.
  positional: groups, hostvars, acts_on
  options:
    _input:
      description: Names of tiers, in the order of the rollout. One without hosts is left out.
      type: list
      elements: str
      required: true
    groups:
      description: The magic variable C(groups).
      type: dict
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    acts_on:
      description: States by tier that the rollout does something about. A member in another state counts as
        C(current). All of them for a tier that is not named.
      type: dict
      default: {}
  seealso:
    - plugin: novacorrente.platform.rollout_plan
      plugin_type: filter

EXAMPLES: |
  - name: Show what the members run
    ansible.builtin.debug:
      msg: "{{ ['api', 'worker'] | novacorrente.platform.rollout_members(groups, hostvars) }}"

RETURN:
  _value:
    description:
      - The result of M(novacorrente.platform.release) by tier and host, nothing for a host that has none.
      - Of a member that O(acts_on) leaves as it is, C(certificate_waits) tells whether it would have got a new certificate.
    type: dict
    sample: {api: {app1: {state: changed, release: 52fd4c0a1b7e8d90}, app2: null}}
