#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: restore_run
short_description: Check the options of a restore
version_added: 0.4.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the collection's playbooks, and may change.
attributes:
  check_mode:
    support: full
    description: It stops and restores nothing.
  diff_mode:
    support: none
    description: It shows no data.
options:
  do:
    description: The phase. Further options depend on it.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Demand the confirmation
  novacorrente.platform.restore_run: {do: confirm}
"""

RETURN = r"""
msg:
  description: Why the restore must not begin.
  returned: in that case
  type: str
"""
