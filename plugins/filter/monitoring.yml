# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: monitoring
  short_description: What Prometheus scrapes and checks
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - Turns the monitored ports and the sections C(metrics) and C(alerts) of the tier descriptors into parts of the configuration of Prometheus.
  options:
    _input:
      description: The tiers, as P(novacorrente.platform.catalog#lookup) gives them.
      type: dict
      required: true
    groups:
      description: The magic variable C(groups).
      type: dict
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    variables:
      description: Values of the variables that ports of the descriptors name.
      type: dict

EXAMPLES: |
  - name: Show the result
    ansible.builtin.debug:
      msg: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.monitoring(groups=groups, hostvars=hostvars) }}"

RETURN:
  _value:
    description: >-
      C(checks) are targets of the blackbox exporter. C(jobs) have C(name), C(path), C(trust) and C(targets). C(scraped_only) names the tiers that have
      metrics and no monitored port. C(rule_groups) has a group of alerting rules for each tier that has some.
      C(on_demand) has the addresses and ports of servers that may sleep between requests.
    type: dict
