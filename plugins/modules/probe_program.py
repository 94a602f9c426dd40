#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: probe_program
short_description: Run one of the probe's programs
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the role C(novacorrente.platform.probe), and may change. Other playbooks use M(ansible.builtin.command), which takes longer to start.
attributes:
  check_mode:
    support: none
    description: The task is skipped.
  diff_mode:
    support: none
    description: There is nothing to compare.
options:
  argv:
    description: The program and its arguments.
    type: list
    elements: str
    required: true
  stdin:
    description: Its standard input.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: End the client
  novacorrente.platform.probe_program:
    argv: [python3, stop.py, reports]
"""

RETURN = r"""
stdout:
  description: What the program has printed.
  returned: when it has run
  type: str
"""
