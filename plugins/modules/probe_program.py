#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: probe_program
short_description: Start or stop the probe
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the role C(novacorrente.platform.probe), and may change.
extends_documentation_fragment:
  - novacorrente.platform.attributes
attributes:
  check_mode:
    support: none
    description: The task is skipped.
options:
  do:
    description: V(start) or V(stop). Further options depend on it.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Start the probe
  novacorrente.platform.probe_program: {do: start, directory: reports, baseline: 0}
"""

RETURN = r"""
ok:
  description: Whether the requests stayed within their budget.
  returned: for V(stop)
  type: bool
"""
