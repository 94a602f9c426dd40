# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: uptime_targets
  short_description: The requests that measure uptime
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Finds a request through the edge for each application that has routes.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    domain:
      description: Host name of routes that name none.
      type: str
      required: true
    objective:
      description: Uptime objective in percent.
      type: float
      required: true
    objectives:
      description: Other objectives by application.
      type: dict
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: >-
        {{ lookup('novacorrente.platform.catalog')
           | novacorrente.platform.uptime_targets(domain='example.org', objective=99.9, objectives={}) }}

RETURN:
  _value:
    description: By application, C(host), C(path), C(objective), and C(below), the first status that is a failure.
    type: dict
