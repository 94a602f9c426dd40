#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: edge_exclusions
short_description: Propose exclusions of the web application firewall from the edge's log
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Finds the requests that an application accepted and that the mode C(block) would have refused. Runs on the controller, and changes nothing.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: It changes nothing.
options:
  logs:
    description: The log of nginx's container, one text for each edge host. Lines that are not its JSON are ignored.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Propose exclusions
  novacorrente.platform.edge_exclusions:
    logs: ["{{ edge_log.stdout }}"]
  register: edge_proposed
"""

RETURN = r"""
exclusions:
  description: Entries for C(edge_waf_exclusions), one for each application, path and target.
  returned: always
  type: list
  elements: dict
yaml:
  description: The same as the text of a variables file.
  returned: always
  type: str
"""
