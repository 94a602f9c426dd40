#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: alert_test
short_description: Send a test alert through each channel
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - A step of C(playbooks/alert_test.yml). It runs on the controller, and reads the variables of the role C(prometheus).
  - It fails if Alertmanager cannot deliver the alert to a channel or to a person of the on-call rotation.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: full
    description: Lists the destinations, and sends nothing.
  diff_mode:
    support: none
    description: Nothing is changed.
  idempotent:
    support: none
    description: Each run sends new messages.
options:
  url:
    description: Address of Alertmanager, without a path.
    type: str
    required: true
  only:
    description: The name of one channel or person. Empty tests all.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Send the test alerts
  novacorrente.platform.alert_test:
    url: https://ops1.example.org:9093
"""

RETURN = r"""
outcomes:
  description: The outcome by destination.
  returned: if Alertmanager knows the destinations
  type: dict
  sample: {channel/team: delivered, person/ana: failed by email}
"""
