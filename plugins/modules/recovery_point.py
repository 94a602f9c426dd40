#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: recovery_point
short_description: Choose a recovery point, and return data to it
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the collection's playbooks, and may change.
attributes:
  check_mode:
    support: full
    description: It chooses the point, and refuses the rollback.
  diff_mode:
    support: none
    description: It shows no data.
options:
  do:
    description: The step. Further options depend on it.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Find out where a rollback of rollback_app would lead
  novacorrente.platform.recovery_point: {do: choose, file: choice.json}
"""

RETURN = r"""
refusal:
  description: Why no recovery point can be used.
  returned: in that case
  type: str
"""
