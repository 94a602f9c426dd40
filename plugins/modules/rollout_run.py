#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
---
module: rollout_run
short_description: Open, plan or close a rollout
version_added: 0.3.0
author:
  - Nova Corrente platform team (@novacorrente)
description:
  - Private to the collection's playbooks, and may change.
attributes:
  check_mode:
    support: full
    description: The modules that it calls run in check mode.
  diff_mode:
    support: none
    description: Staging shows the differences.
options:
  do:
    description: The step. Further options depend on it.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Renew the platform's lock
  novacorrente.platform.rollout_run: {do: renew}
  delegate_to: "{{ rollout.keeper }}"
"""

RETURN = r"""
lost:
  description: The step has failed because the host cannot be reached.
  returned: in that case
  type: bool
"""
