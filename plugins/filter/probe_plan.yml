# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: probe_plan
  short_description: What the probe asks during a rollout
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Turns the section C(probe) of the tier descriptors into the kinds of requests that the inventory has.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    rates:
      description: Requests a second by kind, instead of the defaults.
      type: dict
    budget:
      description: What may fail by kind. It is merged with the defaults.
      type: dict
    sessions:
      description: The key C(probe_session) by application. The result tells only which parts each has.
      type: dict
    planned:
      description: The C(tiers) of a rollout's plan. An application of which no member runs yet is not asked.
      type: dict
    reaches_tcp:
      description: Whether the probe reaches the edge's TCP backends, such as S3. If not, their tiers are not asked.
      type: bool
      default: true
      version_added: 0.6.0

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.probe_plan(rates={'shop': 20}) }}"

RETURN:
  _value:
    description:
      - C(rates) and C(budget) by kind, the GET requests of each kind in C(http), and the directories of the C(roles) that have settings for the others.
      - By kind, C(through) has the tiers that it depends on, and C(limits) the part of its budget that holds for announced outages too.
      - C(new) has the applications that are not asked.
    type: dict
