# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: rollback_set
  short_description: Find the release set to roll back to
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - A release set is what the members ran when a rollout passed its final gate. This finds the newest one that differs from what runs now.
    - A member that was not there then keeps what it has.
  positional: tiers
  options:
    _input:
      description:
        - The result of M(novacorrente.platform.release) with C(state=reported) by tier and host. A host that did not answer has none.
        - The names of sets sort by time, as those of runs do.
      type: dict
      required: true
    tiers:
      description: Tiers that are to be rolled back. All of them where it is left out.
      type: list
      elements: str
  seealso:
    - plugin: novacorrente.platform.rollout_plan
      plugin_type: filter

EXAMPLES: |
  - name: Show what a rollback would bring back
    ansible.builtin.debug:
      msg: "{{ reported | novacorrente.platform.rollback_set }}"

RETURN:
  _value:
    description: Name of the C(set), and by tier and host the release of each member that has to change. Empty where there is no such set.
    type: dict
    sample: {set: 20261217T060000-a1b2, tiers: {api: {app1: 52fd4c0a1b7e8d90}}}
