# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: alert_routing
  short_description: Routes, receivers and inhibitions of Alertmanager
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Makes the configuration of Alertmanager from channels and an on-call rotation. The result holds secrets.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    channels:
      description: Entries as in C(prometheus_channels).
      type: list
      elements: dict
      required: true
    oncall:
      description: The variables C(prometheus_oncall_*), without that prefix.
      type: dict
      required: true
    heartbeat:
      description: URL of the dead man's switch, or an empty text.
      type: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: >-
        {{ lookup('novacorrente.platform.catalog')
           | novacorrente.platform.alert_routing(channels=[{'name': 'team', 'email': ['team@example.org']}], oncall={'people': []}, heartbeat='') }}

RETURN:
  _value:
    description: The configuration without its section C(global).
    type: dict
