# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: grafana_dashboards
  short_description: Dashboards for Grafana
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Makes the shared dashboards, and one for each tier whose role has C(meta/dashboard.yml).
    - An application has one if its entry has C(dashboard).
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    switches:
      description: Names of the switches that are on, such as V(platform_uptime). Panels that need another one are left out.
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: >-
        {{ lookup('novacorrente.platform.catalog')
           | novacorrente.platform.grafana_dashboards(switches=['platform_uptime']) }}

RETURN:
  _value:
    description: Grafana's JSON model of each dashboard, by name.
    type: dict
