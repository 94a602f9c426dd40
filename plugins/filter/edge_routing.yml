# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: edge_routing
  short_description: The backends and routes of the edge, from the tier descriptors
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - For the templates of the role C(edge). Reads C(backend) and C(routes) of each tier in the inventory.
  positional: hostvars, domain, overrides, unrouted
  options:
    _input:
      description: The result of the lookup P(novacorrente.platform.catalog#lookup).
      type: dict
      required: true
    hostvars:
      description: The magic variable C(hostvars).
      type: dict
      required: true
    domain:
      description: The platform's own host name.
      type: str
      required: true
    overrides:
      description: By the name of a backend, values for C(members), C(slots), C(health) and C(timeout_seconds) that replace what the catalog says.
      type: dict
      required: true
    unrouted:
      description: Tiers to leave out.
      type: list
      elements: str
      default: []

EXAMPLES: |
  - name: Show the host names that have routes of their own
    ansible.builtin.debug:
      msg: "{{ (lookup('novacorrente.platform.catalog') | novacorrente.platform.edge_routing(hostvars, 'example.org', {})).sites | select }}"

RETURN:
  _value:
    description: Has C(backends), each with its C(servers), and C(sites), the routes by host name and by location of nginx. C(routes) names them by tier.
    type: dict
