# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
---
DOCUMENTATION:
  name: edge_protection
  short_description: The web application firewall, limits and bans of the edge
  version_added: 0.3.0
  author:
    - Nova Corrente platform team (@novacorrente)
  description:
    - For the templates of the role C(edge). Fails where a setting names an application or a path that has no route.
  positional: settings
  options:
    _input:
      description: The result of the lookup P(novacorrente.platform.catalog#lookup).
      type: dict
      required: true
    settings:
      description:
        - The variables C(edge_waf_mode), C(edge_waf_applications), C(edge_waf_exclusions), C(edge_limits), C(edge_ban_after) and C(edge_max_body_mib), by name.
        - C(edge_waf_lenient) is optional.
      type: dict
      required: true

EXAMPLES: |
  - name: Show whether ModSecurity is loaded
    ansible.builtin.debug:
      msg: "{{ (lookup('novacorrente.platform.catalog') | novacorrente.platform.edge_protection(settings)).waf }}"

RETURN:
  _value:
    description: Tells by C(waf), C(bans) and C(on) what is in use. C(applications) has the directives of ModSecurity and the limits, by backend.
    type: dict
